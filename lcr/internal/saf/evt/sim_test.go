package evt

import (
	"fmt"
	"math"
	"strconv"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// program publishes and subscribes on one channel.
type program struct {
	node    *replicatest.Node
	number  uint64
	channel uint64
	opening bool
	next    uint64
	sent    int
	box     *Mailbox
	had     map[string]bool // events
	last    map[string]int  // latest of each publisher
}

type world struct {
	*replicatest.Cluster
	programs map[*replicatest.Node]*program
	next     uint64
	answered map[string]bool // events that were kept when the cluster was at rest
}

func (w *world) fresh(n *replicatest.Node) {
	w.next++
	w.programs[n] = &program{node: n, number: w.next, had: make(map[string]bool), last: make(map[string]int),
		box: NewMailbox(func(id uint64) []*Event { return n.State.(*State).Kept(id) })}
}

func (w *world) act() {
	n := w.Nodes[w.R.Intn(len(w.Nodes))]
	p := w.programs[n]
	if n.Machine == nil || !n.Machine.Serving() || p.opening {
		return
	}
	p.next++
	if p.channel == 0 {
		p.opening = true
		n.Machine.Propose(p.number, p.next, Request{Op: Open, Name: []byte("c"), Create: true}.Append())
		return
	}
	p.sent++
	e := &Event{Retention: math.MaxInt64, Data: fmt.Appendf(nil, "%d.%d", p.number, p.sent)}
	n.Machine.Propose(p.number, p.next, Request{Op: Publish, ID: p.channel, Event: e, Now: 1}.Append())
}

func (w *world) answer(n *replicatest.Node, c replica.Client, _ uint64, answer []byte) {
	p := w.programs[n]
	if p.number != c.Number {
		return
	}
	a, err := ParseAnswer(answer)
	if err != nil || a.Error != cserr.OK {
		w.Failf("client %d: %v %v", c.Number, err, a.Error)
	}
	if p.channel == 0 {
		p.channel, p.opening = a.ID, false
		p.box.Open(1, a.ID)
		p.box.Subscribe(1, 1, nil)
	}
}

// read takes events: none twice, and those of one publisher in their order.
func (w *world) read(p *program) {
	for {
		d, ok := p.box.Take()
		if !ok {
			return
		}
		if d.Event == Lost {
			w.Failf("node %d has lost events", p.node.ID)
		}
		text := string(d.Event.Data)
		var from string
		var count int
		for i := range text {
			if text[i] == '.' {
				from = text[:i]
				count, _ = strconv.Atoi(text[i+1:])
			}
		}
		if p.had[text] || count <= p.last[from] {
			w.Failf("node %d gets %s after %s.%d", p.node.ID, text, from, p.last[from])
		}
		p.had[text], p.last[from] = true, count
	}
}

// look wants that all programs have had all events.
func (w *world) look() {
	for _, n := range w.Rest() {
		p := w.programs[n]
		if p.channel == 0 {
			continue
		}
		p.box.Renew()
		w.read(p)
		now := map[string]bool{}
		for _, e := range n.State.(*State).Kept(p.channel) {
			now[string(e.Data)] = true
			if !p.had[string(e.Data)] {
				w.Failf("node %d has never got %s", n.ID, e.Data)
			}
		}
		for text := range w.answered {
			if !now[text] {
				w.Failf("node %d: %s is not kept any longer", n.ID, text)
			}
		}
		w.answered = now
	}
}

func simulate(t *testing.T, seed int64) {
	w := &world{programs: make(map[*replicatest.Node]*program)}
	w.Cluster = replicatest.New(t, seed)
	w.Answer, w.Leader = w.answer, seed%4 == 0
	number := func(n *replicatest.Node) uint64 { return w.programs[n].number }
	w.OneClient(w.fresh, number, func(n *replicatest.Node) replica.State {
		return New(func(channel uint64, e *Event) { w.programs[n].box.Deliver(channel, e) })
	})
	w.Start(3)
	for i := range 1000 {
		if w.R.Intn(5) == 0 {
			w.act()
		} else {
			w.Step()
		}
		if w.R.Intn(10) == 0 {
			w.read(w.programs[w.Nodes[w.R.Intn(len(w.Nodes))]])
		}
		if i%100 == 0 {
			w.look()
		}
	}
	w.Heal()
	w.look()
	if len(w.answered) == 0 {
		w.Failf("nothing was published")
	}
}

// TestSimulation lets programs publish in clusters that break: SEEDS of them, or the one with SEED.
func TestSimulation(t *testing.T) { replicatest.Seeds(t, 100, simulate) }
