package replica

import (
	"io"
	"slices"
	"testing"
)

// These make a recorded member a Store.
func (r *recorded) Load()                  { r.queue = append(r.queue, func() { r.machine.Completed(r.record) }) }
func (r *recorded) Save(record Record)     { r.record = record; r.Load() }
func (r *recorded) SaveSnapshot(io.Reader) { r.Load() }
func (r *recorded) SaveChanges(io.Reader)  { r.Load() }

// deliver gives a message to a member. With a Store, it is safe at once.
func deliver(m *Machine, from Member, msg []byte) error {
	if m.options.Store == nil {
		return m.Deliver(from, 0, msg)
	}
	defer m.Safe(m.safe + 1)
	return m.Deliver(from, m.safe+1, msg)
}

// The transcript pins protocol 3 and its notes: a first start, an image, and a catch-up. Never edit it.
func TestProtocol3Format(t *testing.T) {
	g := &recorder{t: t, third: true}
	first := g.join(Member{Node: 7, Process: 300})
	first.Propose(701, 5, []byte("a"))
	g.run()
	second := g.join(Member{Node: 8, Process: 400})
	second.View(g.members[:1], g.members[1:])
	first.View(g.members[:1], g.members[1:])
	first.Propose(701, 6, []byte("b"))
	g.run()
	for _, m := range g.machines {
		m.View(g.members, nil)
	}
	first.Leave(701)
	first.Resign()
	g.run()
	g.requireText("ab.")
	golden := g.requireTranscript("testdata/protocol3.txt") // also as release 1bd4f04 reads it
	at := func(m *Machine) position { return protocol3{m}.position() }
	for i, node := range []string{"7", "8"} {
		m := NewWith(Member{}, &appended{}, nil, Options{Store: &recorded{}})
		g.replay(m, golden, node)
		m.Recovered()
		if live := g.machines[i]; at(m) != at(live) || !slices.Equal(m.lineage, live.lineage) {
			t.Errorf("node %s recovers %+v and %v, want %+v and %v", node, at(m), m.lineage, at(live), live.lineage)
		}
	}
}
