package register

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"sync"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// Service is the name of the default service under test.
const Service = "openais_ckpt"

// Serve announces itself with an empty response, and then performs requests on this node until the input ends.
func Serve(in io.Reader, out io.Writer) error {
	var mu sync.Mutex
	requests, responses := json.NewDecoder(in), json.NewEncoder(out)
	if err := responses.Encode(Response{}); err != nil {
		return err
	}
	sessions := map[int]*session{}
	for {
		var r Request
		if err := requests.Decode(&r); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		s := sessions[r.Client]
		if s == nil {
			s = &session{}
			sessions[r.Client] = s
		}
		go func() {
			response := s.perform(r)
			mu.Lock()
			defer mu.Unlock()
			_ = responses.Encode(response) // if the workload has gone, the input ends too
		}()
	}
}

// session is the connection of one client. It stays open after a refusal, so that old handles are tested too.
type session struct {
	client     *ckpt.Client
	checkpoint *ckpt.Checkpoint
	store      *kv.Client
}

func (s *session) perform(r Request) Response {
	ctx, cancel := context.WithTimeout(context.Background(), r.Timeout)
	defer cancel()
	if r.Service == kv.Name {
		return s.performKV(ctx, r)
	}
	if r.Kind != Status {
		if err := s.open(ctx); err != nil {
			return Response{Client: r.Client, Outcome: Refused, Error: err.Error()}
		}
	}
	value, err := s.call(ctx, r)
	switch {
	case err == nil:
		return Response{Client: r.Client, Outcome: OK, Value: value}
	case errors.Is(err, ckpt.ErrChanged):
		return Response{Client: r.Client, Outcome: Mismatch}
	case errors.Is(err, cserr.TryAgain):
		return Response{Client: r.Client, Outcome: Refused, Error: err.Error()}
	}
	s.close()
	return Response{Client: r.Client, Outcome: Unknown, Error: err.Error()}
}

func (s *session) call(ctx context.Context, r Request) (string, error) {
	section := strconv.Itoa(r.Key)
	switch r.Kind {
	case Status:
		return ServiceStatus(ctx, Service)
	case Write:
		return "", s.checkpoint.Write(ctx, section, []byte(r.New))
	case Swap:
		return "", s.checkpoint.Swap(ctx, section, []byte(r.Old), []byte(r.New))
	}
	value, err := s.checkpoint.Read(ctx, section)
	if errors.Is(err, cserr.NotExist) {
		return "", nil
	}
	return string(value), err
}

func (s *session) open(ctx context.Context) (err error) {
	if s.client != nil {
		return nil
	}
	if s.client, err = ckpt.Dial(ctx); err != nil {
		return err
	}
	s.checkpoint, err = s.client.Create(ctx, "registers", ckpt.Attributes{Retention: ckpt.Forever, Sections: 1 << 20, SectionBytes: 64})
	if err != nil {
		s.close()
	}
	return err
}

func (s *session) close() {
	if s.client != nil {
		_ = s.client.Close() // the connection has already failed
	}
	*s = session{}
}

// ServiceStatus returns the status lines of a service on this node.
func ServiceStatus(ctx context.Context, name string) (string, error) {
	conn, err := component.Dial(ctx, name, component.Options{})
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	return conn.Status(ctx)
}
