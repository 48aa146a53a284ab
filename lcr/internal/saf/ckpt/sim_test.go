package ckpt

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// writer is a program that counts in a section of its own.
type writer struct {
	node    *replicatest.Node
	number  uint64 // of the client
	id      uint32 // of the checkpoint; 0 before it is open
	opening bool
	next    uint64 // number of a change
	sent    int
	done    int // the last count that was answered
}

func (p *writer) section() string { return fmt.Sprint(p.number) }

type world struct {
	*replicatest.Cluster
	writers map[*replicatest.Node]*writer
	next    uint64
	// settled is what each section had when the cluster was last at rest.
	settled map[string]int
	// answered are the writes since then.
	answered []write
}

// write is one that was answered.
type write struct {
	section string
	count   int
	copies  replicatest.Copies
}

func (w *world) fresh(n *replicatest.Node) {
	w.next++
	w.writers[n] = &writer{node: n, number: w.next}
}

var shared = Attributes{Flags: AllReplicas, Retention: Forever, MaxSections: 1 << 20, MaxSectionSize: 100, MaxSectionID: 8}

func (w *world) act() {
	n := w.Nodes[w.R.Intn(len(w.Nodes))]
	p := w.writers[n]
	if n.Machine == nil || !n.Machine.Serving() {
		return
	}
	ask := func(r Request) {
		p.next++
		n.Machine.Propose(p.number, p.next, r.Append())
	}
	switch {
	case p.id == 0:
		if !p.opening {
			p.opening = true
			ask(Request{Op: Open, Name: []byte("shared"), Attributes: &shared})
			return
		}
	case w.R.Intn(40) == 0:
		n.Machine.Leave(p.number)
		w.fresh(n)
	case p.sent-p.done < 4:
		op := Overwrite
		if p.sent == 0 {
			op = Create
		}
		p.sent++
		ask(Request{Op: op, ID: p.id, Section: []byte(p.section()), Time: Forever, Data: []byte(strconv.Itoa(p.sent))})
	}
}

func (w *world) answer(n *replicatest.Node, c replica.Client, _ uint64, answer []byte) {
	p := w.writers[n]
	if p.number != c.Number {
		return
	}
	a, err := ParseAnswer(answer)
	switch {
	case err != nil || a.Error != cserr.OK:
		w.Failf("client %d: %v %v", c.Number, err, a.Error)
	case p.id == 0:
		p.id = a.ID
	default:
		p.done++
		w.answered = append(w.answered, write{p.section(), p.done, w.Copies(n)})
	}
}

// look compares what is there with what was answered.
func (w *world) look() {
	for _, n := range w.Rest() {
		s := n.State.(*State)
		if text := s.check(); text != "" {
			w.Failf("%s", text)
		}
		now := map[string]int{}
		if c := s.names["shared"]; c != nil {
			for name, x := range c.Sections {
				now[name], _ = strconv.Atoi(string(x.Data))
			}
		}
		for name, count := range w.settled {
			if now[name] < count {
				w.Failf("node %d: section %s had %d and has %d", n.ID, name, count, now[name])
			}
		}
		for _, x := range w.answered {
			if now[x.section] < x.count && w.Live(x.copies) {
				w.Failf("node %d: section %s has %d; the answer was %d", n.ID, x.section, now[x.section], x.count)
			}
		}
		if p := w.writers[n]; now[p.section()] != p.done || p.sent != p.done {
			w.Failf("node %d: section %s has %d; %d were sent, %d answered", n.ID, p.section(), now[p.section()], p.sent, p.done)
		}
		w.settled = now
	}
	w.answered = slices.DeleteFunc(w.answered, func(x write) bool { return w.settled[x.section] >= x.count })
}

func simulate(t *testing.T, seed int64) {
	w := &world{writers: make(map[*replicatest.Node]*writer)}
	w.Cluster = replicatest.New(t, seed)
	w.Answer, w.Leader = w.answer, seed%4 == 0
	number := func(n *replicatest.Node) uint64 { return w.writers[n].number }
	w.OneClient(w.fresh, number, func(n *replicatest.Node) replica.State {
		return New()
	})
	w.Start(3 + 2*w.R.Intn(2))
	w.Run(1500, 3, w.act, w.look)
	sections += len(w.settled)
}

// sections counts those of all seeds. In a few nothing is written, for want of quorum.
var sections int

// TestSimulation lets programs write in clusters that break: SEEDS of them, or the one with SEED. No answered write is lost
// while enough nodes stay that have it.
func TestSimulation(t *testing.T) {
	replicatest.Seeds(t, 100, simulate)
	if sections == 0 && os.Getenv("SEED") == "" {
		t.Error("nothing was written")
	}
}
