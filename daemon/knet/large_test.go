package knet

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"
)

// quiet drops the log of a world.
type quiet struct{ testing.TB }

func (quiet) Logf(string, ...any) {}

// largeWorld has two links, and the ping timers that a token timeout gives them. Its nodes have started at different times.
func largeWorld(tb testing.TB, size int, token time.Duration) *world {
	w := newWorld(quiet{tb}, size, 2, func(s *Settings) {
		for i := range s.Links[:2] {
			s.Links[i].Timers.Interval, s.Links[i].Timers.Timeout = token/4, token/2
		}
	})
	random := rand.New(rand.NewPCG(1, 2))
	for _, n := range w.nodes {
		n.stop()
	}
	for _, n := range w.nodes {
		w.RunFor(time.Duration(random.Int64N(int64(10 * time.Second / time.Duration(size)))))
		w.start(n.set).SetRelay(true)
	}
	w.RunFor(5 * time.Second)
	return w
}

// lightLoad runs for a second. Every second node sends a message of several fragments, and a token makes ten rotations.
func (w *world) lightLoad(second int) {
	message, size := make([]byte, 3000), len(w.nodes)
	for i, n := range w.nodes {
		if n.loop.Alive() && (i+second)%2 == 0 {
			n.Send([]Message{{Data: message}})
		}
		for k := range 10 {
			if at := (10*i + k) % size; w.nodes[at].loop.Alive() {
				w.nodes[at].Send([]Message{{To: NodeID((at+1)%size + 1), Data: message[:100]}})
			}
		}
		w.RunFor(time.Second / time.Duration(size))
		n.got = nil
	}
}

// onTick calls fn before each tick that the node's alarm causes.
func (n *node) onTick(fn func()) {
	n.alarm.Stop()
	n.alarm = n.loop.NewAlarm(func() { fn(); n.tick() })
	n.alarm.Set(n.alarmAt)
}

// faultyRun returns a digest of all datagrams with their times, and of the logs, under random faults.
func faultyRun(t *testing.T, seed uint64, prepare func(*node)) uint64 {
	const size = 6
	random, digest := rand.New(rand.NewPCG(seed, 0)), fnv.New64()
	w := newWorld(quiet{t}, size, 2, func(s *Settings) { s.Policy = Policy(seed % 3) })
	for _, n := range w.nodes {
		n.SetRelay(true)
		prepare(n)
	}
	var cut [2][size + 1][size + 1]bool
	loss, longest := 0, w.mtu
	w.pass = func(from, to netip.AddrPort, frame []byte) bool {
		_, _ = fmt.Fprintln(digest, w.Now(), from, to, len(frame))
		a, b := from.Addr().As4(), to.Addr().As4()
		return !cut[a[1]][a[3]][b[3]] && len(frame) <= longest && random.IntN(100) >= loss
	}
	for second := range 60 {
		n, peer, link := w.nodes[random.IntN(size)], 1+random.IntN(size), random.IntN(2)
		switch id := n.set.Node; random.IntN(16) {
		case 0:
			cut[link][id][peer] = true
		case 1:
			cut[0][id][peer], cut[1][id][peer] = true, true
		case 2, 3:
			cut, loss, longest, w.mtu = [2][size + 1][size + 1]bool{}, 0, 1500, 1500
		case 4:
			loss = 10
		case 5:
			longest = 1200
		case 6:
			w.mtu = 1400
		case 7:
			n.Send([]Message{{To: NodeID(peer * link), Data: []byte("again"), Again: true}})
		case 8:
			n.SetRelay(link == 0)
		case 9:
			n.stop()
			w.RunFor(time.Duration(peer) * 300 * time.Millisecond)
			prepare(w.start(n.set))
		case 10:
			n.set.Links[link].Timers.Interval = time.Duration(peer) * 100 * time.Millisecond
			if err := n.Apply(n.set); err != nil {
				t.Fatal(err)
			}
		}
		w.lightLoad(second)
		for _, n := range w.nodes {
			_, _ = fmt.Fprintln(digest, n.log)
			n.log = nil
		}
	}
	return digest.Sum64()
}

// A difference means that something changes a host without touching it.
func TestSkippingIdleHostsChangesNothing(t *testing.T) {
	for seed := range uint64(12) {
		examineAll := func(n *node) {
			n.onTick(func() {
				for _, peer := range n.hosts {
					peer.touch()
				}
			})
		}
		if faultyRun(t, seed, examineAll) != faultyRun(t, seed, func(n *node) { n.onTick(func() {}) }) {
			t.Errorf("seed %d: the runs differ", seed)
		}
	}
}

// BenchmarkLargeStart has all links of a node come up, and find their MTU.
func BenchmarkLargeStart(b *testing.B) {
	for _, size := range []int{64, 128} {
		b.Run(fmt.Sprint("nodes=", size), func(b *testing.B) {
			for b.Loop() {
				largeWorld(b, size, 10*time.Second)
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*size), "µs/node")
		})
	}
}

// BenchmarkUnicast sends a token.
func BenchmarkUnicast(b *testing.B) {
	for _, size := range []int{4, 64, 128} {
		b.Run(fmt.Sprint("nodes=", size), func(b *testing.B) {
			w := largeWorld(b, size, 10*time.Second)
			w.pass = func(_, _ netip.AddrPort, _ []byte) bool { return false }
			token := []Message{{To: NodeID(size/2 + 1), Data: make([]byte, 100)}}
			for b.Loop() {
				w.nodes[size/2-1].Send(token)
			}
		})
	}
}

// BenchmarkLargeCluster reports what a second costs one node, without encryption and system calls.
func BenchmarkLargeCluster(b *testing.B) {
	for _, size := range []int{16, 64, 128} {
		for _, dead := range []int{0, size / 4} {
			b.Run(fmt.Sprintf("nodes=%d/dead=%d", size, dead), func(b *testing.B) {
				w := largeWorld(b, size, 3*time.Second+time.Duration(size-2)*125*time.Millisecond)
				w.pass = func(_, to netip.AddrPort, _ []byte) bool { return int(to.Addr().As4()[3]) <= size-dead }
				for _, n := range w.nodes[size-dead:] {
					n.stop()
				}
				w.RunFor(15 * time.Second)
				ticks := 0
				for _, n := range w.nodes[:size-dead] {
					n.onTick(func() { ticks++ })
				}
				w.sent = 0
				for second := 0; b.Loop(); second++ {
					w.lightLoad(second)
				}
				seconds := float64(b.N * (size - dead))
				b.ReportMetric(float64(b.Elapsed().Microseconds())/seconds, "µs/node")
				b.ReportMetric(float64(ticks)/seconds, "ticks/node")
				b.ReportMetric(float64(w.sent)/seconds, "packets/node")
			})
		}
	}
}
