package kv

import (
	"context"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/kvstore"
)

// Session owns keys that are deleted when it ends: when it is closed, its process exits, its node leaves the cluster or loses
// quorum, or the service on its node exits. It survives a live upgrade.
//
// The other nodes may delete the keys before the owner learns of that. Use package election or lck for mutual exclusion.
type Session struct{ conn *component.Conn }

// NewSession starts a session, on a connection of its own. ctx bounds only this call.
func (c *Client) NewSession(ctx context.Context) (*Session, error) {
	conn, err := c.dial(ctx, component.Options{})
	if err != nil {
		return nil, err
	}
	s := &Session{conn}
	if err := s.check(ctx); err != nil {
		return nil, err
	}
	go func() {
		for poll := time.Tick(pollInterval); ; {
			select {
			case <-poll:
				_ = s.check(c.life)
			case <-s.Done():
				return
			}
		}
	}()
	return s, nil
}

// check ends the session unless the service is available.
func (s *Session) check(ctx context.Context) error {
	_, err := call(ctx, s.conn, (*component.Conn).Ask, &kvstore.Request{Op: kvstore.Count, Selector: Prefix("")})
	if err != nil {
		_ = s.Close()
	}
	return err
}

// Put is [Client.Put] for a key that belongs to this session until it is next written.
func (s *Session) Put(ctx context.Context, key string, value []byte, conditions ...Condition) (revision uint64, err error) {
	r, err := conditional(&kvstore.Request{Op: kvstore.Put, Flags: kvstore.InSession, Selector: Key(key), Value: value}, conditions)
	if err != nil {
		return 0, err
	}
	res, err := call(ctx, s.conn, (*component.Conn).Change, r)
	return res.Revision, err
}

// Done is closed when the session has ended.
func (s *Session) Done() <-chan struct{} { return s.conn.Done() }

// Close ends the session. Its keys are deleted shortly afterwards.
func (s *Session) Close() error {
	_ = s.conn.Close() // fails only if the session has already ended
	return nil
}
