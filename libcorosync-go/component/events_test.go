package component

import (
	"context"
	"encoding/json"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/corosync-go/corosync/tests/await"
)

// ticker counts changes, and tells the count to every client that has made one.
type ticker struct {
	Count   int      `json:"count"`
	Clients []Client `json:"clients"`
	tell    func(Client, []byte)
}

func (s *ticker) Change(by Client, _ []byte) []byte {
	if s.Count++; !slices.Contains(s.Clients, by) {
		s.Clients = append(s.Clients, by)
	}
	for _, c := range s.Clients {
		s.tell(c, []byte(strconv.Itoa(s.Count)))
	}
	return []byte(strconv.Itoa(s.Count))
}

func (s *ticker) Gone(c Client) {
	s.Clients = slices.DeleteFunc(s.Clients, func(o Client) bool { return o == c })
}

func (s *ticker) Ask([]byte) []byte     { return nil }
func (s *ticker) Save() ([]byte, error) { return json.Marshal(s) }
func (s *ticker) Load(b []byte) error   { return json.Unmarshal(b, s) }

// runTicker returns once the member has the state.
func runTicker(t *testing.T, process uint32, l net.Listener) (stop func()) {
	service, ready, ended := new(ticker), make(chan struct{}), make(chan error, 1)
	s := &Server{Name: "ticker", Service: service, Ready: func() { close(ready) }, process: process, listener: l}
	service.tell = s.Tell
	ctx, cancel := context.WithCancel(context.Background())
	go func() { ended <- s.Run(ctx) }()
	select {
	case <-ready:
	case err := <-ended:
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}

// Busy and idle clients get each event once and in order while the service is replaced several times.
func TestEventsAcrossReplacements(t *testing.T) {
	skipWithoutDaemon(t)
	l := listener(t, "ticker")
	defer func() { _ = l.Close() }()
	stop := runTicker(t, 900, again(t, l))
	var (
		latest  [4]atomic.Int64
		conns   [len(latest)]*Conn
		writers sync.WaitGroup
		done    atomic.Bool
	)
	change := func(c *Conn) int64 {
		ctx, cancel := context.WithTimeout(t.Context(), scriptTimeout)
		defer cancel()
		b, err := c.Change(ctx, nil)
		if err != nil {
			t.Error(err)
			done.Store(true)
		}
		count, _ := strconv.ParseInt(string(b), 10, 64)
		return count
	}
	for i := range conns {
		conns[i] = dial(t, "ticker", Options{Event: func(b []byte) {
			count, _ := strconv.ParseInt(string(b), 10, 64)
			if before := latest[i].Swap(count); before != 0 && count != before+1 {
				t.Errorf("client %d: event %d after %d", i, count, before)
			}
		}})
		change(conns[i])
	}
	for _, c := range []*Conn{conns[0], conns[0], conns[1]} {
		writers.Go(func() {
			for !done.Load() {
				change(c)
			}
		})
	}
	for process := uint32(901); process <= 905; process++ {
		next := runTicker(t, process, again(t, l))
		stop()
		stop = next
	}
	done.Store(true)
	writers.Wait()
	last := change(conns[0])
	for i := range latest {
		if await.Poll(scriptTimeout, await.True("", func() bool { return latest[i].Load() == last })) != nil {
			t.Fatalf("client %d has stopped at event %d of %d", i, latest[i].Load(), last)
		}
	}
}
