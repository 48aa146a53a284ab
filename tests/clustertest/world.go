package clustertest

import (
	"context"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
)

const (
	// maxSleep bounds how far the virtual clock is behind when a request arrives.
	maxSleep = 10 * time.Millisecond
	// maxStep bounds the virtual time between two polls of the clients. The rest of a longer stall is skipped.
	maxStep = 100 * time.Millisecond
	// hangTimeout bounds each wait.
	hangTimeout = time.Minute
)

// world paces a simulation by a real event loop, which also serves the IPC of all daemons. One goroutine owns both.
type world struct {
	sim      *simloop.World
	loop     *loop.Loop
	daemons  map[int]*daemon // those that run, by node ID
	advanced clock.Instant   // the real time that corresponds to sim.Now
	closing  bool
	closed   chan struct{}
}

func newWorld() (*world, error) {
	l, err := loop.New()
	if err != nil {
		return nil, err
	}
	w := &world{sim: simloop.New(), loop: l, daemons: map[int]*daemon{}, advanced: l.Now(), closed: make(chan struct{})}
	l.OnTurnEnd(w.advance) // before the hooks of the IPC servers, which wake the clients
	go w.run()
	return w, nil
}

func (w *world) run() {
	defer close(w.closed)
	defer w.loop.Close()
	for wake := w.loop.NewAlarm(func() {}); !w.closing; {
		wake.Set(w.advanced.Add(min(w.sim.NextAt().Sub(w.sim.Now()), maxSleep)))
		if err := w.loop.RunOnce(true); err != nil {
			panic(err) // somebody has closed its descriptor
		}
	}
}

func (w *world) advance() {
	for _, d := range w.daemons {
		d.turns.Input(func() {}) // requests are served outside its iterations, but need the hooks that end one
	}
	w.sim.RunFor(min(w.loop.Now().Sub(w.advanced), maxStep))
	w.advanced = w.loop.Now()
}

// do calls f on the world's goroutine, and waits for it.
func (w *world) do(f func()) {
	done := make(chan struct{})
	if w.loop.Post(func() { f(); close(done) }) != nil {
		panic("clustertest: the cluster is used after the end of its test")
	}
	<-done
}

// withHangTimeout counts virtual time, so the timeout grows on a starved machine.
func (w *world) withHangTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	w.do(func() { w.sim.Do(hangTimeout, cancel) })
	return ctx, cancel
}

func (w *world) close() {
	w.do(func() { w.closing = true })
	<-w.closed
}
