package srp

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
)

// A topology gives the one-way delay between two nodes, without the hop that each frame takes.
type topology struct {
	name     string
	nodes    int
	distance func(a, b totem.NodeID) time.Duration
}

const hop = 50 * time.Microsecond

func uniform(nodes int, d time.Duration) topology {
	return topology{fmt.Sprintf("%d nodes %v apart", nodes, d), nodes, func(_, _ totem.NodeID) time.Duration { return d }}
}

// sites has a letter for the site of each node.
func sites(of string, d time.Duration) topology {
	return topology{fmt.Sprintf("sites %s %v apart", of, d), len(of), func(a, b totem.NodeID) time.Duration {
		if of[a-1] == of[b-1] {
			return 0
		}
		return d
	}}
}

func withShortcuts(c *Config) {
	c.Adapt, c.Shortcuts, c.WindowSize, c.MaxMessages = true, true, 0, 0
}

func shortcutsOff(c *Config) { c.ShortcutsOff = true }

// form returns an idle ring.
func (p topology) form(t *testing.T, changes ...func(*Config)) *world {
	w := newWorld(t, 1, p.nodes)
	w.distance, w.delay = p.distance, func() time.Duration { return hop }
	w.config = func(c *Config) {
		withShortcuts(c)
		c.Check, c.SendJoin, c.Join = p.nodes <= 8, 10*time.Millisecond, 500*time.Millisecond
		for _, change := range changes {
			change(c)
		}
	}
	for _, n := range w.nodes {
		n.boot()
		for _, other := range w.nodes { // saves most JOINs
			n.m.members.consider(other.id)
		}
	}
	w.runUntilFormed(time.Minute)
	w.runFor(8 * time.Second)
	return w
}

// await runs the world until a condition holds.
func (w *world) await(what string, done func() bool) {
	w.t.Helper()
	for end := w.now.Add(10 * time.Second); !done(); w.run(w.next()) {
		if w.now > end {
			w.t.Fatalf("%s: timed out waiting for %s: %s", w.stamp(), what, w.states())
		}
	}
}

// transfer sends a message, and waits until a node has delivered it and its client has reacted.
func (w *world) transfer(from, to totem.NodeID) {
	w.t.Helper()
	h := w.node(to).hist
	before := len(h.events)
	id := w.node(from).send(250)
	w.await("a delivery", func() bool { return slices.ContainsFunc(h.events[before:], func(e event) bool { return e.msg == id }) })
	w.runFor(hop / 2)
}

type latencies []time.Duration

func (l latencies) percentile(p int) time.Duration {
	return slices.Sorted(slices.Values(l))[(len(l)-1)*p/100]
}

// converse times requests and their responses.
func (w *world) converse(client, server totem.NodeID, count int, pause time.Duration) (l latencies) {
	w.t.Helper()
	for range count {
		w.runFor(pause/2 + time.Duration(w.rnd.Int63n(int64(pause)+1)))
		start := w.now
		w.transfer(client, server)
		w.transfer(server, client)
		l = append(l, w.now.Sub(start))
	}
	return l
}

// toMajority is the round trip from a node to the nearest majority. Of three nodes, the sender and the receiver are one.
func (p topology) toMajority(from totem.NodeID) time.Duration {
	if p.nodes <= 3 {
		return 0
	}
	var others []time.Duration
	for id := range totem.NodeID(p.nodes) {
		if id+1 != from {
			others = append(others, 2*(p.distance(from, id+1)+hop))
		}
	}
	slices.Sort(others)
	return others[p.nodes/2-1]
}

func TestConversationTakesFourHopsAndTheReceipts(t *testing.T) {
	const ms = time.Millisecond
	for _, p := range []topology{uniform(3, ms), uniform(16, ms), sites("abababab", 5*ms), sites("aaaab", 20*ms), sites("abbbb", 20*ms), sites("aab", 5*ms)} {
		for _, pause := range []time.Duration{0, 200 * ms, 3 * time.Second} {
			t.Run(fmt.Sprint(p.name, ", pause ", pause), func(t *testing.T) {
				w := p.form(t)
				w.transfer(totem.NodeID(p.nodes), 1) // makes another node the sequencer
				for _, server := range []totem.NodeID{1, 2} {
					w.converse(3, server, 18, pause) // four samples of the traffic
					want := 4*(p.distance(3, server)+hop) + hop + p.toMajority(3) + p.toMajority(server)
					if got := w.converse(3, server, 20, pause).percentile(100); got > want {
						t.Errorf("the slowest exchange with node %d takes %v, want %v", server, got, want)
					}
				}
			})
		}
	}
}

func TestLatencyDoesNotGrowWithTheRing(t *testing.T) {
	small, large := uniform(8, time.Millisecond).form(t), uniform(128, time.Millisecond).form(t)
	for _, pause := range []time.Duration{0, 200 * time.Millisecond} {
		a, b := small.converse(3, 1, 40, pause).percentile(50), large.converse(3, 1, 40, pause).percentile(50)
		if t.Logf("pause %v: median %v with 8 nodes, %v with 128", pause, a, b); b > a*3/2 {
			t.Error("more than 1.5 times as long")
		}
	}
}

func TestLatencyUnderLoss(t *testing.T) {
	for _, nodes := range []int{2, 3, 5, 8, 16} {
		for _, pause := range []time.Duration{0, 200 * time.Millisecond} {
			w := uniform(nodes, 500*time.Microsecond).form(t, func(c *Config) { c.Check = false })
			w.loss = 0.01
			got := w.converse(2, 1, 1000, pause).percentile(99)
			if t.Logf("%d nodes, pause %v: p99 is %v", nodes, pause, got); got >= 20*time.Millisecond {
				t.Error("too slow")
			}
		}
	}
}

// allSend lets each node send at random times. It returns the times until each delivery, by sender.
func (w *world) allSend(perSecond, total int) []latencies {
	sent, result := map[uint64]clock.Instant{}, make([]latencies, len(w.nodes))
	for range total {
		w.runFor(time.Duration(w.rnd.ExpFloat64() * float64(time.Second) / float64(perSecond*len(w.nodes))))
		sent[w.nodes[w.rnd.Intn(len(w.nodes))].send(100)] = w.now
	}
	w.runFor(time.Second)
	for _, n := range w.nodes {
		for _, e := range n.hist.events {
			if at, ok := sent[e.msg]; ok {
				result[e.from-1] = append(result[e.from-1], e.at.Sub(at))
			}
		}
	}
	expect(w.t, "deliveries", len(slices.Concat(result...)), total*len(w.nodes))
	return result
}

// lockInTurn times rounds in which the first and the last node each send a lock and an unlock, and wait for their own deliveries.
func (w *world) lockInTurn(rounds int) (l latencies) {
	last := totem.NodeID(len(w.nodes))
	for range rounds {
		start := w.now
		for _, id := range []totem.NodeID{1, 1, last, last} {
			w.transfer(id, id)
		}
		l = append(l, w.now.Sub(start))
	}
	return l
}

func TestShortcutsSlowNothingDown(t *testing.T) {
	const ms = time.Millisecond
	for _, p := range []topology{uniform(2, ms), uniform(3, ms), uniform(5, ms), uniform(8, ms), uniform(16, ms), sites("aaaabbbb", 5*ms), sites("aab", 5*ms), sites("aaaab", 20*ms)} {
		for load, run := range map[string]func(*world) []latencies{
			"10 a second":       func(w *world) []latencies { return w.allSend(10, 1000) },
			"1000 a second":     func(w *world) []latencies { return w.allSend(1000, 4000) },
			"alternating locks": func(w *world) []latencies { return []latencies{w.lockInTurn(100)[20:]} }, // after the first samples
			"safe": func(w *world) []latencies {
				w.node(1).src.guarantee, w.node(2).src.guarantee = totem.Safe, totem.Safe
				return []latencies{w.converse(2, 1, 100, 0)}
			},
			"rarely safe": func(w *world) []latencies {
				w.node(1).src.guarantee, w.node(2).src.guarantee = totem.Safe, totem.Safe
				return []latencies{w.converse(2, 1, 50, 2*time.Second)}
			},
		} {
			t.Run(p.name+", "+load, func(t *testing.T) {
				unchecked := func(c *Config) { c.Check = false }
				figures := func(by []latencies) (f [3]time.Duration) {
					all := slices.Concat(by...)
					f[0], f[1] = all.percentile(50), all.percentile(99)
					for _, l := range by {
						f[2] = max(f[2], l.percentile(50))
					}
					return f
				}
				with, without := figures(run(p.form(t, unchecked))), figures(run(p.form(t, unchecked, shortcutsOff)))
				for i, what := range []string{"median", "p99", "median of the slowest sender"} {
					if with[i] > without[i]*11/10 { // the two runs draw different times
						t.Errorf("%s is %v, and %v without shortcuts", what, with[i], without[i])
					}
				}
				t.Log(with, without)
			})
		}
	}
}
