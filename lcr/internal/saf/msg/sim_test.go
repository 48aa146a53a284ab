package msg

import (
	"fmt"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// program sends to one queue, and takes from it while it has it open.
type program struct {
	node   *replicatest.Node
	number uint64
	last   uint64 // number of a change
	asked  map[uint64]Request
	queue  uint64 // 0: it is not open here
	sent   int
	// fresh are the messages that were sent or taken since the cluster was last at rest. If this node is cut off now, nobody knows
	// whether the others have heard of that.
	fresh []string
}

type world struct {
	*replicatest.Cluster
	programs map[*replicatest.Node]*program
	next     uint64

	sent    map[string]bool // and answered
	taken   map[string]int
	unknown map[string]bool
	lost    int // requests for a message that have no answer, and never will
}

// doubt notes that nobody knows whether the others have heard of what a program has done last.
func (w *world) doubt(p *program) {
	for _, text := range p.fresh {
		w.unknown[text] = true
	}
}

// waiting is how many requests for a message have no answer.
func (p *program) waiting() (n int) {
	for _, r := range p.asked {
		if r.Op == Get {
			n++
		}
	}
	return n
}

func (w *world) fresh(n *replicatest.Node) {
	if p := w.programs[n]; p != nil {
		w.doubt(p)
		w.lost += p.waiting()
	}
	w.next++
	w.programs[n] = &program{node: n, number: w.next, asked: make(map[uint64]Request)}
}

func (w *world) act() {
	n := w.Nodes[w.R.Intn(len(w.Nodes))]
	p := w.programs[n]
	if n.Machine == nil || !n.Machine.Serving() || len(p.asked) > 2 {
		return
	}
	var r Request
	switch x := w.R.Intn(20); {
	case x < 8:
		p.sent++
		r = Request{Op: Send, Name: []byte("q"), Message: &Message{Data: fmt.Appendf(nil, "%d.%d", p.number, p.sent), Priority: uint8(w.R.Intn(Priorities))}}
	case x == 8:
		n.Machine.Leave(p.number)
		w.fresh(n)
		return
	case p.queue == 0:
		r = Request{Op: Open, Name: []byte("q"), Attributes: &Attributes{Persistent: true, Sizes: [Priorities]uint64{MaxArea, MaxArea, MaxArea, MaxArea}}}
	case x == 9:
		r = Request{Op: Close, ID: p.queue}
		p.queue = 0
	default:
		r = Request{Op: Get, ID: p.queue}
	}
	p.last++
	p.asked[p.last] = r
	n.Machine.Propose(p.number, p.last, r.Append())
}

func (w *world) answer(n *replicatest.Node, c replica.Client, number uint64, answer []byte) {
	p := w.programs[n]
	if p.number != c.Number {
		return
	}
	r := p.asked[number]
	delete(p.asked, number)
	a, err := ParseAnswer(answer)
	switch {
	case err != nil:
		w.Failf("client %d: %v", c.Number, err)
	case r.Op == Open && a.Error == cserr.OK:
		p.queue = a.ID
	case r.Op == Send && a.Error == cserr.OK:
		text := string(r.Message.Data)
		w.sent[text] = true
		p.fresh = append(p.fresh, text)
	case r.Op == Get && a.Error == cserr.OK && a.Message != nil:
		text := string(a.Message.Data)
		w.taken[text]++
		p.fresh = append(p.fresh, text)
	}
}

// look wants each message that was answered in the queue, or with one program.
func (w *world) look() {
	safe := w.Rest()
	if len(safe) == 0 {
		return
	}
	open := w.lost
	for n, p := range w.programs {
		if slices.Contains(safe, n) {
			continue
		}
		w.doubt(p)
		open += p.waiting()
	}
	for text, n := range w.taken {
		if n > 1 && !w.unknown[text] {
			w.Failf("message %s has come %d times", text, n)
		}
	}
	there := map[string]bool{}
	if q := safe[0].State.(*State).Find("q"); q != nil {
		for _, list := range q.Messages {
			for _, m := range list {
				text := string(m.Data)
				if there[text] || w.taken[text] > 0 && !w.unknown[text] {
					w.Failf("message %s is in the queue, and was there or taken before", text)
				}
				there[text] = true
			}
		}
	}
	missing := 0
	for text := range w.sent {
		if !there[text] && w.taken[text] == 0 && !w.unknown[text] {
			missing++
		}
	}
	if missing > open {
		w.Failf("%d messages are lost, and %d requests for one have no answer", missing, open)
	}
	for _, n := range safe {
		w.programs[n].fresh = nil
	}
}

// simulate returns how many messages were taken.
func simulate(t *testing.T, seed int64) int {
	w := &world{programs: make(map[*replicatest.Node]*program), sent: make(map[string]bool), taken: make(map[string]int), unknown: make(map[string]bool)}
	w.Cluster = replicatest.New(t, seed)
	w.Answer, w.Leader = w.answer, seed%4 == 0
	number := func(n *replicatest.Node) uint64 { return w.programs[n].number }
	w.OneClient(w.fresh, number, func(n *replicatest.Node) replica.State {
		return New(nil, nil)
	})
	w.Start(3 + 2*w.R.Intn(2))
	w.Run(1500, 3, w.act, w.look)
	return len(w.taken)
}

// TestSimulation lets programs send and take messages in clusters that break: SEEDS of them, or the one with SEED. No answered message
// is lost, and none comes twice.
func TestSimulation(t *testing.T) {
	taken := 0
	replicatest.Seeds(t, 100, func(t *testing.T, seed int64) { taken += simulate(t, seed) })
	if taken == 0 {
		t.Error("nothing was taken")
	}
}
