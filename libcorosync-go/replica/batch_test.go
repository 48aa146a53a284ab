package replica

import (
	"strings"
	"testing"
)

// pair returns a durable group of two members, and the first of them.
func pair(t *testing.T) (*recorder, *Machine) {
	g := &recorder{t: t}
	first := g.join(Member{Node: 7, Process: 300})
	g.join(Member{Node: 8, Process: 400})
	g.lines.Reset()
	return g, first
}

func (g *recorder) requireText(want string) {
	g.t.Helper()
	for _, m := range g.machines {
		if got := string(m.state.(*appended).text); got != want || m.under != 0 {
			g.t.Errorf("node %d has %.40q and %d messages in flight, want %.40q", m.self.Node, got, m.under, want)
		}
	}
}

func TestQueuedEventsShareOneMessage(t *testing.T) {
	g, m := pair(t)
	m.Propose(1, 1, []byte("a"))
	m.Propose(1, 2, []byte("b"))
	m.Leave(1)
	g.run()
	g.requireText("ab.")
	// These bytes are part of protocol 2.
	const batch = "7 message 10" + "2a23000000000000" +
		"1a00000000000000" + "04" + "0100000000000000" + "0200000000000000" + "0100000000000000" + "62" +
		"0900000000000000" + "05" + "0100000000000000" + "\n"
	if !strings.Contains(g.lines.String(), batch) {
		t.Errorf("no batch in:\n%s", &g.lines)
	}
}

func TestLargeChangeDoesNotWait(t *testing.T) {
	g, m := pair(t)
	large := strings.Repeat("x", maxBatch)
	m.Propose(1, 1, []byte("a"))
	m.Propose(1, 2, []byte("b"))
	if m.Propose(1, 3, []byte(large)); len(g.queue) != 3 {
		t.Errorf("%d messages were sent, want 3", len(g.queue))
	}
	g.run()
	g.requireText("ab" + large)
}

func TestBatchOfAnEndedSessionIsSentAgainInOrder(t *testing.T) {
	g, m := pair(t)
	for i, change := range []string{"a", "b", "c"} {
		m.Propose(1, uint64(i+1), []byte(change))
	}
	for ; m.batch == nil; g.queue = g.queue[1:] {
		g.queue[0]()
	}
	m.Propose(1, 4, []byte("d"))
	m.Leave(1)
	old := &recorded{recorder: g, self: Member{Node: 9, Process: 500}}
	old.machine = New(old.self, &appended{}, old)
	old.machine.Formed(44)
	g.members, g.machines = append(g.members, old.self), append(g.machines, old.machine)
	for _, member := range g.machines {
		member.View(g.members, nil)
		member.Thaw()
	}
	g.run()
	g.requireText("abcd.")
}
