package replica

import (
	"strings"
	"testing"
)

// A restarted node has not applied its last change. It needs no image, even if the source has not kept that change.
func TestIdleRestartNeedsNoImage(t *testing.T) {
	g := &recorder{t: t, third: true}
	first := g.join(Member{Node: 7, Process: 300})
	g.join(Member{Node: 8, Process: 400})
	first.Propose(701, 1, []byte("a"))
	first.Propose(701, 2, []byte("b"))
	g.run()
	first.recent.shrink(0)

	gone := g.members[1]
	r := &recorded{recorder: g, self: Member{Node: 8, Process: 401}, record: g.machines[1].voting.record}
	r.machine = NewWith(r.self, &appended{}, r, Options{Env: r, Log: r, Store: r})
	g.replay(r.machine, g.lines.String(), "8")
	r.machine.Recovered()
	r.machine.Nodes(first.ringNodes, first.configured)
	r.machine.Formed(first.ring)
	g.members[1], g.machines[1] = r.self, r.machine
	g.lines.Reset()
	for _, m := range g.machines {
		m.View(g.members, []Member{gone})
		m.Thaw()
	}
	g.run()
	if g.requireText("ab"); strings.Contains(g.lines.String(), " image ") {
		t.Errorf("the log was replaced:\n%s", &g.lines)
	}
}
