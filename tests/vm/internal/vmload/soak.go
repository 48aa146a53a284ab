package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cpg"
)

// stallLimit is the default token timeout, after which peers declare a stalled node failed.
const stallLimit = 3 * time.Second

type soakClient struct {
	group *cpg.Client
	keys  *cmap.Client
	node  uint32

	sent      uint64
	delivered map[uint32]uint64 // last sequence number by sender
	gap       error
}

func soak(prefix string) error {
	s := &soakClient{delivered: map[uint32]uint64{}}
	if err := s.connect(context.Background()); err != nil {
		return err
	}
	progress, err := openAppend(prefix+".progress", 0)
	if err != nil {
		return err
	}
	// Intervals include the pause, because a spinning daemon also delays the client's wake-up.
	last, longest := time.Now(), time.Duration(0)
	return repeat(prefix, 100*time.Millisecond, func() error {
		ctx, cancel := context.WithTimeout(context.Background(), stallLimit)
		defer cancel()
		if err := s.useCPG(ctx); err != nil {
			return err
		}
		if err := s.useCmap(ctx); err != nil {
			return err
		}
		last, longest = time.Now(), max(longest, time.Since(last).Round(time.Millisecond))
		if longest > stallLimit {
			return fmt.Errorf("stalled for %v after %d messages", longest, s.sent)
		}
		_, err := fmt.Fprintf(progress, "%d messages sent, longest round %v\n", s.sent, longest)
		return err
	})
}

func (s *soakClient) connect(ctx context.Context) (err error) {
	if s.keys, err = cmap.Dial(ctx, cmap.Options{}); err != nil {
		return err
	}
	if s.group, err = cpg.Dial(ctx, cpg.Options{Callbacks: cpg.Callbacks{Deliver: s.deliver}}); err != nil {
		return err
	}
	if s.node, err = s.group.LocalNode(ctx); err != nil {
		return err
	}
	return s.group.Join(ctx, []byte("soak"))
}

func (s *soakClient) deliver(_ []byte, node, _ uint32, payload []byte) {
	number := binary.BigEndian.Uint64(payload)
	if last, known := s.delivered[node]; known && number != last+1 {
		s.gap = fmt.Errorf("message %d of node %d follows message %d", number, node, last)
	}
	s.delivered[node] = number
}

// useCPG sends a few messages, one of them fragmented, and waits for their delivery.
func (s *soakClient) useCPG(ctx context.Context) error {
	for _, size := range []int{0, 300, 3000} {
		s.sent++
		if err := s.group.Send(ctx, binary.BigEndian.AppendUint64(nil, s.sent), make([]byte, size)); err != nil {
			return err
		}
	}
	for s.delivered[s.node] < s.sent {
		if err := s.group.Dispatch(ctx, conn.One); err != nil {
			return fmt.Errorf("waiting for message %d: %w", s.sent, err)
		}
	}
	return s.gap
}

// useCmap overwrites a large key repeatedly to leave garbage in the daemon. The message path hardly
// allocates, and even with GOGC=1 the runtime lets the heap grow by about 1 MB between collections.
func (s *soakClient) useCmap(ctx context.Context) error {
	const key = "soak.value"
	var want string
	for i := range uint64(24) {
		want = fmt.Sprintf("%16000d", s.sent+i)
		if err := cmap.Set(ctx, s.keys, key, want); err != nil {
			return err
		}
	}
	got, err := cmap.Get[string](ctx, s.keys, key)
	if err != nil {
		return err
	}
	if got != want {
		return fmt.Errorf("%s does not have the value that was just set", key)
	}
	return s.keys.Delete(ctx, key)
}
