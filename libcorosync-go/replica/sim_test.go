package replica_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// history is a state that keeps all that was done, in order.
type history struct {
	world *world
	done  []string // CLIENT: WHAT
	live  map[string]bool
	last  map[string]uint64 // number of each client's last change
	loads int
}

const gone = "is gone"

func (h *history) add(c, what string) {
	h.done = append(h.done, c+": "+what)
	if what != gone {
		h.live[c] = true
		h.inOrder(c, what)
	} else if !h.live[c] {
		h.world.Failf("client %s goes twice, or has never been there", c)
	} else {
		delete(h.live, c)
	}
}

// inOrder checks that the changes of a client are made once, and in its order.
func (h *history) inOrder(c, change string) {
	var client, number uint64
	if _, err := fmt.Sscanf(change[:min(len(change), 40)], "%d.%d", &client, &number); err != nil || number <= h.last[c] {
		h.world.Failf("client %s makes %.40q after its change %d", c, change, h.last[c])
	}
	if h.last == nil {
		h.last = make(map[string]uint64)
	}
	h.last[c] = number
}

func (h *history) Change(by replica.Client, change []byte) []byte {
	h.add(fmt.Sprint(by), string(change))
	return append([]byte("did "), change...)
}

func (h *history) Gone(c replica.Client) { h.add(fmt.Sprint(c), gone) }

func (h *history) Save() ([]byte, error) { return []byte(strings.Join(h.done, "\n")), nil }

func (h *history) Load(b []byte) error {
	h.done, h.live, h.last = nil, make(map[string]bool), nil
	h.loads++
	for line := range strings.Lines(string(b)) {
		c, what, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		h.add(c, what)
	}
	return nil
}

// client is the one of a node.
type client struct {
	number uint64
	asked  uint64
	open   map[uint64]string // changes without an answer
}

type world struct {
	*replicatest.Cluster
	clients map[*replicatest.Node]*client
	number  uint64
	large   int      // bytes of the occasional large change
	core    []string // what a majority has agreed on
	// answered are the changes since then that were answered, and who had them.
	answered map[string]replicatest.Copies
}

func (w *world) fresh(n *replicatest.Node) {
	w.number++
	w.clients[n] = &client{number: w.number, open: make(map[uint64]string)}
}

func (w *world) answer(n *replicatest.Node, c replica.Client, number uint64, answer []byte) {
	p := w.clients[n]
	if c.Number != p.number {
		return
	}
	change, ok := p.open[number]
	if !ok {
		return // an adoption
	}
	if string(answer) != "did "+change {
		w.Failf("node %d: the answer is %q, not that to %q", n.ID, answer, change)
	}
	delete(p.open, number)
	w.answered[fmt.Sprintf("%v: %s", c, change)] = w.Copies(n)
}

// act lets a client do something.
func (w *world) act() {
	n := w.Nodes[w.R.Intn(len(w.Nodes))]
	p := w.clients[n]
	switch x := w.R.Intn(40); {
	case n.Machine == nil:
	case x == 0:
		n.Machine.Adopt(p.number)
	case x == 1:
		n.Machine.Leave(p.number)
		w.fresh(n)
	case len(p.open) < 5 && n.Machine.Serving():
		p.asked++
		change := fmt.Sprintf("%d.%d", p.number, p.asked)
		if x == 2 {
			change += strings.Repeat("x", w.large)
		}
		p.open[p.asked] = change
		n.Machine.Propose(p.number, p.asked, []byte(change))
	}
}

// look compares what is there when nothing is on its way.
func (w *world) look() {
	safe := w.Rest()
	for _, n := range w.Nodes {
		if open := w.clients[n].open; n.Machine != nil && w.Quorate(n) && len(open) > 0 {
			w.Failf("node %d: no answers to %v", n.ID, open)
		}
	}
	if len(safe) == 0 {
		return
	}
	done := safe[0].State.(*history).done
	if len(done) < len(w.core) || !slices.Equal(done[:len(w.core)], w.core) {
		w.Failf("lost is what a majority had:\n%q\n%q", done, w.core)
	}
	for change, copies := range w.answered {
		if !slices.Contains(done[len(w.core):], change) && w.Live(copies) {
			w.Failf("%q was answered, and is lost", change)
		}
	}
	clear(w.answered)
	w.core = slices.Clone(done)
}

func newWorld(t *testing.T, seed int64) *world {
	w := &world{clients: make(map[*replicatest.Node]*client), answered: make(map[string]replicatest.Copies)}
	w.Cluster = replicatest.New(t, seed)
	w.Answer, w.Leader, w.large = w.answer, seed%4 == 0, 3*replica.PartSize
	number := func(n *replicatest.Node) uint64 { return w.clients[n].number }
	w.OneClient(w.fresh, number, func(n *replicatest.Node) replica.State {
		return &history{world: w, live: make(map[string]bool)}
	})
	return w
}

func simulate(t *testing.T, seed int64) {
	w := newWorld(t, seed)
	w.Start(1 + w.R.Intn(6))
	w.Run(600, 4, w.act, w.look)
}

// TestSimulation lets clients make changes in clusters that break: SEEDS of them, or the one with SEED.
func TestSimulation(t *testing.T) { replicatest.Seeds(t, 50, simulate) }
