package register

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"
	"sync"
	"time"
)

const (
	activeKeys     = 3
	clientsPerNode = 3
	// A key is replaced after this many operations, or this many indeterminate ones.
	maxOperations    = 100
	maxIndeterminate = 3

	// probeClient is the client of the calls that the test makes itself.
	probeClient = 0
	retryPause  = 50 * time.Millisecond
)

// Options configures a Workload.
type Options struct {
	// Service is that of the checkpoints, unless it names the key-value service.
	Service string
	Seed    uint64
	Nodes   []int // those that run the service
	// Timeout bounds a call, and Pause is the mean time between two calls of a client.
	Timeout, Pause time.Duration
}

// Workload runs clients on all nodes and records their history. Call its methods from one goroutine.
type Workload struct {
	opt     Options
	start   time.Time
	stop    func()
	stopped chan struct{}
	clients sync.WaitGroup

	mu      sync.Mutex
	links   map[int]*link
	keys    []keyState
	active  [activeKeys]int
	values  int
	history []Operation
	hangs   error
}

type keyState struct {
	latest                    string // the value last seen, which the next swap expects
	operations, indeterminate int
}

// Start starts the clients. Those of a node are idle while it has no agent.
func Start(opt Options) *Workload {
	w := &Workload{opt: opt, start: time.Now(), stopped: make(chan struct{}), links: map[int]*link{}}
	w.stop = sync.OnceFunc(func() { close(w.stopped) })
	for i := range w.active {
		w.replaceKey(i)
	}
	for i := range len(opt.Nodes) * clientsPerNode {
		w.clients.Go(func() { w.runClient(opt.Nodes[i/clientsPerNode], i+1) })
	}
	return w
}

// Attach connects to a new agent on a node, and waits until it runs. The agent's output must end when it exits.
func (w *Workload) Attach(node int, from io.Reader, to io.Writer) error {
	l, err := newLink(from, to)
	if err != nil {
		return fmt.Errorf("node %d: %w", node, err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.links[node] = l
	return nil
}

// Stop waits for the clients' last calls. It may be called more than once.
func (w *Workload) Stop() {
	w.stop()
	w.clients.Wait()
}

// Elapsed returns the present time on the clock of the history.
func (w *Workload) Elapsed() time.Duration { return time.Since(w.start) }

func (w *Workload) runClient(node, client int) {
	random := rand.New(rand.NewPCG(w.opt.Seed, uint64(client)))
	for {
		pause := time.Duration(random.Int64N(2*int64(w.opt.Pause) + 1))
		if w.perform(node, w.next(client, random)).Error != "" {
			pause += retryPause
		}
		select {
		case <-w.stopped:
			return
		case <-time.After(pause):
		}
	}
}

// next prefers reads and swaps, because a plain write can hide the loss of the previous one.
func (w *Workload) next(client int, random *rand.Rand) Request {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := Request{Client: client, Kind: Read, Key: w.active[random.IntN(activeKeys)], Timeout: w.opt.Timeout}
	switch n := random.IntN(10); {
	case n < 4:
		r.Kind, r.Old, r.New = Swap, w.keys[r.Key].latest, w.newValue()
	case n < 6:
		r.Kind, r.New = Write, w.newValue()
	case n < 7:
		r.Key = random.IntN(len(w.keys))
	}
	return r
}

func (w *Workload) newValue() string {
	w.values++
	return strconv.Itoa(w.values)
}

func (w *Workload) newKey() int {
	w.keys = append(w.keys, keyState{})
	return len(w.keys) - 1
}

func (w *Workload) replaceKey(slot int) { w.active[slot] = w.newKey() }

func (w *Workload) perform(node int, r Request) Response {
	w.mu.Lock()
	l := w.links[node]
	w.mu.Unlock()
	if l == nil {
		return Response{Outcome: Refused, Error: "the agent has not started"}
	}
	r.Service = w.opt.Service
	o := Operation{Node: node, Request: r, Call: w.Elapsed()}
	response, err := l.call(r)
	o.Response, o.Return = response, w.Elapsed()

	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.hangs = errors.Join(w.hangs, fmt.Errorf("node %d at %v: %w", node, o.Call, err))
	}
	// A refused write needs no entry: its value is unique, so the checker rejects any read of it.
	if r.Kind != Status && (response.Outcome == OK || response.Outcome == Mismatch || o.indeterminate()) {
		w.record(o)
	}
	return response
}

func (w *Workload) record(o Operation) {
	w.history = append(w.history, o)
	key := &w.keys[o.Request.Key]
	key.operations++
	switch {
	case o.indeterminate():
		key.indeterminate++
	case o.Request.Kind == Read:
		key.latest = o.Response.Value
	case o.Response.Outcome == OK:
		key.latest = o.Request.New
	}
	if key.operations < maxOperations && key.indeterminate < maxIndeterminate {
		return
	}
	for slot, active := range w.active {
		if active == o.Request.Key {
			w.replaceKey(slot)
		}
	}
}
