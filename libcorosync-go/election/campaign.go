package election

import (
	"context"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

// Term is one period of leadership. Its methods may be called from any goroutine.
type Term struct {
	election           *Election
	client             *lck.Client
	lock, announcement *lck.Lock
}

// Campaign waits until the caller is the leader, and publishes a value, such as its address. ctx bounds only the wait. After an
// error the caller is no longer a candidate: [ErrUnavailable], [ErrNoLeases], or [cserr.TooBig] for a value above [MaxValue].
func (e *Election) Campaign(ctx context.Context, value string) (*Term, error) {
	if len(value) > MaxValue {
		return nil, e.failed(fmt.Errorf("the value has more than %d bytes: %w", MaxValue, cserr.TooBig))
	}
	t := &Term{election: e, client: lck.New()}
	if err := t.win(ctx, value); err != nil {
		_ = t.client.Close()
		return nil, e.failed(err)
	}
	return t, nil
}

func (t *Term) win(ctx context.Context, value string) (err error) {
	name := t.election.lockName()
	if t.lock, err = t.client.Lock(ctx, name, lck.Exclusive); err != nil {
		return err
	}
	if t.Token() == 0 {
		return ErrNoLeases
	}
	t.announcement, err = t.client.TryLock(ctx, fmt.Sprintf("%s%x/%s", name, t.Token(), value), lck.Exclusive)
	if err == nil && !t.Valid() { // the client may have reconnected in between
		return lck.ErrLost
	}
	return err
}

// Token returns the fencing token, which is greater than that of every earlier term.
func (t *Term) Token() uint64 { return t.lock.Token() }

// Done is closed when the term has ended, for any reason.
func (t *Term) Done() <-chan struct{} { return t.lock.Lost() }

// Valid reports whether the term continues. Unlike [Term.Done], it is up to date right after the process was paused.
func (t *Term) Valid() bool { return t.lock.Valid() }

// Resign ends the term, even if ctx has ended. An error only means that the service has not confirmed it, so that others may
// still see this leader for a while. Resign does nothing if the term has already ended.
func (t *Term) Resign(ctx context.Context) error {
	defer func() { _ = t.client.Close() }() // closes Done, and then releases the lock
	if !t.announcement.Valid() {
		return nil
	}
	return t.election.failed(t.announcement.Unlock(ctx))
}
