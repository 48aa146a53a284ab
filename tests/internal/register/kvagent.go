package register

import (
	"context"
	"errors"
	"strconv"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// performKV is perform for the key-value service. The client is kept after errors, because it reconnects by itself.
func (s *session) performKV(ctx context.Context, r Request) Response {
	var err error
	if s.store == nil {
		if s.store, err = kv.Dial(ctx); err != nil {
			return Response{Client: r.Client, Outcome: Refused, Error: err.Error()}
		}
	}
	switch value, err := s.callKV(ctx, r); {
	case err == nil, errors.Is(err, kv.ErrNotFound):
		return Response{Client: r.Client, Outcome: OK, Value: value}
	case errors.Is(err, kv.ErrConflict):
		return Response{Client: r.Client, Outcome: Mismatch}
	case errors.Is(err, kv.ErrNoQuorum), errors.Is(err, kv.ErrNotRunning):
		return Response{Client: r.Client, Outcome: Refused, Error: err.Error()}
	default:
		return Response{Client: r.Client, Outcome: Unknown, Error: err.Error()}
	}
}

func (s *session) callKV(ctx context.Context, r Request) (string, error) {
	var conditions []kv.Condition
	switch {
	case r.Kind == Status:
		return ServiceStatus(ctx, kv.Name)
	case r.Kind == Read:
		e, err := s.store.Get(ctx, strconv.Itoa(r.Key))
		return string(e.Value), err
	case r.Kind == Swap && r.Old == "":
		conditions = append(conditions, kv.IfAbsent())
	case r.Kind == Swap:
		conditions = append(conditions, kv.IfValue([]byte(r.Old)))
	}
	_, err := s.store.Put(ctx, strconv.Itoa(r.Key), []byte(r.New), conditions...)
	return "", err
}
