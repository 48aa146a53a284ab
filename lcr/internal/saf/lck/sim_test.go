package lck

import (
	"math/rand"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// program is a client of one node that takes locks, and knows what it believes to have.
type program struct {
	node   *replicatest.Node
	number uint64 // of the client
	asked  map[uint64]Request
	last   uint64
	opened map[uint64]string // by id
	held   map[uint64]belief // by id of the lock
	waits  map[uint64]belief
}

type belief struct {
	open uint64
	mode Mode
}

type world struct {
	*replicatest.Cluster
	programs map[*replicatest.Node][]*program
	next     uint64
}

func (w *world) fresh(p *program) {
	w.next++
	p.number, p.asked = w.next, make(map[uint64]Request)
	p.opened, p.held, p.waits = make(map[uint64]string), make(map[uint64]belief), make(map[uint64]belief)
}

func (w *world) ask(p *program, r Request) {
	p.last++
	p.asked[p.last] = r
	p.node.Machine.Propose(p.number, p.last, r.Append())
}

func pick[V any](r *rand.Rand, m map[uint64]V) (id uint64, ok bool) {
	// The lowest of those above a random one, so that the order of the map has no say.
	from := r.Uint64() % 64
	for k := range m {
		if !ok || (k%64 >= from) == (id%64 >= from) && k < id || k%64 >= from && id%64 < from {
			id, ok = k, true
		}
	}
	return id, ok
}

// act lets one program do something.
func (w *world) act() {
	n := w.Nodes[w.R.Intn(len(w.Nodes))]
	if n.Machine == nil || !n.Machine.Serving() {
		return
	}
	p := w.programs[n][w.R.Intn(2)]
	if len(p.asked) > 2 {
		return
	}
	switch x := w.R.Intn(20); {
	case x < 4:
		w.ask(p, Request{Op: Open, Name: []byte{'a' + byte(w.R.Intn(2))}, Create: true})
	case x < 12:
		if o, ok := pick(w.R, p.opened); ok {
			w.ask(p, Request{Op: Lock, ID: o, Mode: Mode(1 + w.R.Intn(2)), Flags: Flags(w.R.Intn(2))})
		}
	case x < 17:
		if l, ok := pick(w.R, p.held); ok {
			delete(p.held, l)
			w.ask(p, Request{Op: Unlock, ID: l})
		}
	case x < 18:
		if l, ok := pick(w.R, p.waits); ok {
			w.ask(p, Request{Op: Expire, ID: l})
		}
	case x < 19:
		if o, ok := pick(w.R, p.opened); ok {
			delete(p.opened, o)
			for l, b := range p.held {
				if b.open == o {
					delete(p.held, l)
				}
			}
			w.ask(p, Request{Op: Close, ID: o})
		}
	default:
		w.Say("client %d ends", p.number)
		n.Machine.Leave(p.number)
		w.fresh(p)
	}
}

func (w *world) find(n *replicatest.Node, number uint64) *program {
	for _, p := range w.programs[n] {
		if p.number == number {
			return p
		}
	}
	return nil
}

func (w *world) answer(n *replicatest.Node, c replica.Client, number uint64, answer []byte) {
	p := w.find(n, c.Number)
	if p == nil {
		return
	}
	r := p.asked[number]
	delete(p.asked, number)
	a, err := ParseAnswer(answer)
	if err != nil {
		w.Failf("%v", err)
	}
	switch {
	case a.Error != cserr.OK:
	case r.Op == Open:
		p.opened[a.ID] = string(r.Name)
	case r.Op == Lock && p.opened[r.ID] == "": // closed meanwhile
	case r.Op == Lock && a.Status == Granted:
		p.held[a.ID] = belief{r.ID, r.Mode}
	case r.Op == Lock && a.Status == Waiting:
		p.waits[a.ID] = belief{r.ID, r.Mode}
	}
}

func (w *world) event(n *replicatest.Node, to replica.Client, b []byte) {
	p := w.find(n, to.Number)
	if p == nil || to.Node != n.ID {
		return
	}
	e, err := ParseEvent(b)
	if err != nil {
		w.Failf("%v", err)
	}
	if e.InTheWay {
		return
	}
	was, ok := p.waits[e.Lock]
	if delete(p.waits, e.Lock); ok && e.Status == Granted && p.opened[was.open] != "" {
		p.held[e.Lock] = was
	}
}

// exclusion is what locks are for: no program on a node that may act has a lock that excludes another one's.
func (w *world) exclusion() {
	held, exclusive := map[string]int{}, map[string]int{}
	for _, n := range w.Nodes {
		if n.Machine == nil || !n.Machine.Serving() {
			continue
		}
		for _, p := range w.programs[n] {
			for _, b := range p.held {
				name := p.opened[b.open]
				if held[name]++; b.mode == Exclusive {
					exclusive[name]++
				}
			}
		}
	}
	for name := range exclusive {
		if held[name] > 1 {
			w.Failf("%s has %d locks, %d of them exclusive", name, held[name], exclusive[name])
		}
	}
}

func simulate(t *testing.T, seed int64) {
	w := &world{programs: make(map[*replicatest.Node][]*program)}
	w.Cluster = replicatest.New(t, seed)
	w.Answer, w.Leader = w.answer, seed%4 == 0
	reset := func(n *replicatest.Node) {
		for _, p := range w.programs[n] {
			w.fresh(p)
		}
	}
	w.Died = reset
	w.Lost = func(n *replicatest.Node) {
		for _, p := range w.programs[n] {
			n.Machine.Leave(p.number) // its last requests may still be on their way
		}
		reset(n)
	}
	w.New = func(n *replicatest.Node) replica.State {
		if w.programs[n] == nil {
			w.programs[n] = []*program{{node: n}, {node: n}}
		}
		reset(n)
		return New(func(to replica.Client, e []byte) { w.event(n, to, e) })
	}
	w.Start(3 + 2*w.R.Intn(2))
	for range 1500 {
		if w.R.Intn(3) == 0 {
			w.act()
		} else {
			w.Step()
		}
		w.exclusion()
	}
	w.Heal()
	w.exclusion()
	// All that a program has is in the state, and nothing else is.
	s := w.Nodes[0].State.(*State)
	if text := s.check(); text != "" {
		w.Failf("%s", text)
	}
	opens, locks := 0, 0
	for _, n := range w.Nodes {
		for _, p := range w.programs[n] {
			opens += len(p.opened)
			locks += len(p.held) + len(p.waits)
			for l, b := range p.held {
				if x := s.locks[l]; x == nil || !x.granted || x.mode != b.mode {
					w.Failf("client %d of node %d has lock %d, and the state has not", p.number, n.ID, l)
				}
			}
		}
	}
	if opens != len(s.opens) || locks != len(s.locks) {
		w.Failf("programs have %d resources open, and %d locks; the state has %d and %d", opens, locks, len(s.opens), len(s.locks))
	}
}

// TestSimulation lets programs take locks in clusters that break: SEEDS of them, or the one with SEED.
func TestSimulation(t *testing.T) { replicatest.Seeds(t, 100, simulate) }
