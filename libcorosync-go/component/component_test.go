package component

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestMain(m *testing.M) { onenode.Main(m.Run) }

// journal is a service that remembers who said what.
type journal struct {
	Lines   []string
	Present map[string]bool
	tell    func(Client, []byte)
}

func (j *journal) Change(by Client, change []byte) []byte {
	j.Lines = append(j.Lines, string(change))
	j.Present[fmt.Sprint(by)] = true
	if j.tell != nil {
		j.tell(by, append([]byte("event "), change...))
	}
	return fmt.Appendf(nil, "%d", len(j.Lines))
}

func (j *journal) Ask([]byte) []byte {
	b, _ := json.Marshal(j)
	return b
}

func (j *journal) Gone(c Client) { delete(j.Present, fmt.Sprint(c)) }

func (j *journal) Save() ([]byte, error) { return json.Marshal(j) }

func (j *journal) Load(b []byte) error {
	clear(j.Present)
	return json.Unmarshal(b, j)
}

// startMember runs a server until the returned function is called, which returns what Run has returned.
func startMember(t *testing.T, name, version string, process uint32, l net.Listener) (stop func() error) {
	t.Helper()
	j := &journal{Present: map[string]bool{}}
	s := &Server{Name: name, Version: version, Service: j, process: process, listener: l, ready: make(chan struct{})}
	j.tell = s.Tell
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	stop = sync.OnceValue(func() error {
		cancel()
		return <-ended
	})
	t.Cleanup(func() { _ = stop() })
	return stop
}

func listener(t *testing.T, name string) *net.UnixListener {
	t.Helper()
	l, err := net.ListenUnix("unix", address(name))
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// again is another descriptor of a listener, as another process would have it.
func again(t *testing.T, l *net.UnixListener) net.Listener {
	t.Helper()
	f, err := l.File()
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	c, err := net.FileListener(f)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func dial(t *testing.T, name string, o Options) *Conn {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	c, err := Dial(ctx, name, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func (c *Conn) mustChange(t *testing.T, change, want string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if got, err := c.Change(ctx, []byte(change)); err != nil || string(got) != want {
		t.Errorf("%s: %q %v, want %q", change, got, err, want)
	}
}

func (c *Conn) journal(t *testing.T) (j journal) {
	t.Helper()
	b, err := c.Ask(context.Background(), nil)
	if err == nil {
		err = json.Unmarshal(b, &j)
	}
	if err != nil {
		t.Fatal(err)
	}
	return j
}

// A client changes and asks. It gets events. Others learn when it is gone.
func TestClient(t *testing.T) {
	skipWithoutDaemon(t)
	l := listener(t, "one")
	startMember(t, "one", "7", 101, l)
	events := make(chan string, 1)
	c := dial(t, "one", Options{Event: func(b []byte) { events <- string(b) }})
	if c.Version() != "7" {
		t.Errorf("version %q", c.Version())
	}
	c.mustChange(t, "a", "1")
	if e := <-events; e != "event a" {
		t.Errorf("event %q", e)
	}
	d := dial(t, "one", Options{})
	d.mustChange(t, string(make([]byte, 2<<20)), "2") // longer than a message of the ring
	if j := d.journal(t); len(j.Present) != 2 || len(j.Lines) != 2 {
		t.Errorf("%d clients, %d lines", len(j.Present), len(j.Lines))
	}
	c.Close()
	await.Eventually(t, time.Minute, await.True("the client has left", func() bool { return len(d.journal(t).Present) <= 1 }))
	if _, err := c.Change(context.Background(), nil); !errors.Is(err, net.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
	if _, err := Dial(context.Background(), "absent", Options{}); !errors.Is(err, ErrNotRunning) {
		t.Errorf("no service: %v", err)
	}
}

// Two members have the same state. When one is stopped its clients go on with the other one. No change
// is lost or made twice, and no client counts as gone.
func TestReplace(t *testing.T) {
	skipWithoutDaemon(t)
	l := listener(t, "two")
	defer l.Close()
	stop := startMember(t, "two", "1", 201, again(t, l))
	const clients, changes = 8, 400
	conns := make([]*Conn, clients)
	for i := range conns {
		conns[i] = dial(t, "two", Options{})
		conns[i].mustChange(t, "hello", fmt.Sprint(i+1))
	}
	var done sync.WaitGroup
	begun := make(chan struct{}, clients)
	for i, c := range conns {
		done.Add(1)
		go func() {
			defer done.Done()
			for n := range changes {
				if _, err := c.Change(context.Background(), fmt.Appendf(nil, "%d %d", i, n)); err != nil {
					t.Errorf("client %d, change %d: %v", i, n, err)
					return
				}
				if n == changes/4 {
					begun <- struct{}{}
				}
			}
		}()
	}
	<-begun
	startMember(t, "two", "2", 202, again(t, l))
	// The second member has the state when it lets clients in.
	for version := ""; version != "2"; {
		probe := dial(t, "two", Options{})
		version = probe.Version()
		probe.Close()
	}
	if err := stop(); err != nil {
		t.Error(err)
	}
	done.Wait()
	j := conns[0].journal(t)
	if conns[0].Version() != "2" || len(j.Present) != clients || len(j.Lines) != clients*(changes+1) {
		t.Errorf("version %s, %d clients, %d changes", conns[0].Version(), len(j.Present), len(j.Lines))
	}
	next := make(map[int]int)
	for _, line := range j.Lines[clients:] {
		var i, n int
		if _, err := fmt.Sscan(line, &i, &n); err != nil || next[i] != n {
			t.Fatalf("%q, expected %d %d", line, i, next[i])
		}
		next[i]++
	}
}

// A service that ends without a successor tells its clients.
func TestEnd(t *testing.T) {
	skipWithoutDaemon(t)
	stop := startMember(t, "three", "1", 301, listener(t, "three"))
	c := dial(t, "three", Options{})
	c.mustChange(t, "a", "1")
	if err := stop(); err != nil {
		t.Error(err)
	}
	if _, err := c.Change(context.Background(), nil); !errors.Is(err, ErrLost) {
		t.Errorf("%v", err)
	}
	if err := c.Wait(context.Background()); !errors.Is(err, ErrLost) {
		t.Errorf("%v", err)
	}
}

func skipWithoutDaemon(t *testing.T) {
	t.Helper()
	if ok, why := netns.Supported(); !ok {
		t.Skip(why)
	}
}
