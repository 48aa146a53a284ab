package srp

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func isMcast(frame []byte) bool {
	h, err := wire.ParseHeader(frame)
	return err == nil && h.Type == wire.TypeMcast
}

func TestLostMessageIsRepairedInRoundTrips(t *testing.T) {
	const distance = 15 * time.Millisecond
	for _, size := range []int{100, 5000} {
		w := uniform(12, distance).form(t, shortcutsOff, func(c *Config) { c.NetMTU = 60000 })
		var lostAt time.Duration
		w.drop = func(from, to *node, frame []byte) bool {
			if lostAt != 0 || to.id != 5 || !isMcast(frame) {
				return false
			}
			lostAt = w.now.Sub(w.start)
			return true
		}
		id := w.node(4).send(size)
		w.await("the repair", func() bool {
			return slices.ContainsFunc(w.node(5).hist.events, func(e event) bool { return e.msg == id })
		})
		if took := w.now.Sub(w.start) - lostAt; lostAt == 0 || took > 5*distance {
			t.Errorf("%d bytes: delivered %v after the loss", size, took)
		}
	}
}

func TestLossEverywhereCostsFewRotations(t *testing.T) {
	const nodes, distance = 12, 15 * time.Millisecond
	w := uniform(nodes, distance).form(t, shortcutsOff, func(c *Config) { c.Token, c.Consensus = 4*time.Second, 5*time.Second })
	w.loss = 0.05
	var l latencies
	for i := range 200 {
		for _, n := range w.nodes {
			n.send(100)
		}
		start := w.now
		w.transfer(totem.NodeID(i%nodes+1), totem.NodeID((i+5)%nodes+1))
		l = append(l, w.now.Sub(start))
	}
	if p95 := l.percentile(95); p95 > 3*nodes*distance {
		t.Errorf("one message in twenty takes %v or more", p95)
	}
}

// All nodes but the last have a backlog.
func TestNoSenderStarves(t *testing.T) {
	for name, c := range map[string]struct {
		window, visit int
		loss          float64
	}{
		"max_messages: 1 under loss":       {0, 1, 0.3},
		"a window below the ring's size":   {3, 17, 0},
		"a window that the others fill":    {12, 17, 0},
		"a window of one message":          {1, 1, 0},
		"a small window, and loss as well": {4, 1, 0.1},
	} {
		w := uniform(8, 0).form(t, func(cfg *Config) { cfg.WindowSize, cfg.MaxMessages, cfg.Check = c.window, c.visit, false })
		w.drop = func(_, _ *node, frame []byte) bool { return isMcast(frame) && w.rnd.Float64() < c.loss }
		for _, n := range w.nodes[:7] {
			for range 3000 {
				n.send(100)
			}
		}
		w.runFor(20 * time.Millisecond)
		w.node(8).send(100)
		before := make([]int, len(w.nodes))
		for i, n := range w.nodes {
			before[i] = len(n.hist.sent)
		}
		w.runFor(40 * time.Millisecond)
		for i, n := range w.nodes {
			if len(n.hist.sent) == before[i] {
				t.Errorf("%s: node %d sends nothing in 100 rotations", name, n.id)
			}
		}
	}
}
