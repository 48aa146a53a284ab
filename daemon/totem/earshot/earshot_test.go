package earshot

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/tests/seed"
)

const every = 200 * time.Millisecond

// world are nodes without a ring that call at the interval every.
type world struct {
	now    clock.Instant
	tables []*Table
	cut    func(from, to int) bool
	silent int // a node that does not run, from 1
	rings  map[totem.NodeID]totem.RingID
}

func newWorld(nodes int) *world {
	w := &world{now: clock.Instant(time.Hour)}
	for i := range nodes {
		t := &Table{Self: totem.NodeID(i + 1)}
		t.Listen(every, time.Second)
		for k := range nodes {
			t.Know(totem.NodeID(k + 1))
		}
		t.Call(w.now, true)
		w.tables = append(w.tables, t)
	}
	return w
}

// run lets every node call for a while, over real frames.
func (w *world) run(d time.Duration) {
	for end := w.now.Add(d); w.now < end; w.now = w.now.Add(every / 2) {
		for i, from := range w.tables {
			if i+1 == w.silent {
				continue
			}
			frame := wire.AppendHearings(nil, 4096, from.Report(w.now, nil, w.rings[from.Self], nil))
			for k, to := range w.tables {
				if i == k || k+1 == w.silent || w.cut != nil && w.cut(i+1, k+1) {
					continue
				}
				to.Heard(w.now, from.Self)
				wire.ParseHearings(frame, 0, false, func(h *wire.Hearing) { to.Take(w.now, h) })
			}
		}
	}
}

// sets is what each node would form a ring with; all is everybody.
func (w *world) sets() (list []string) {
	for _, t := range w.tables {
		a := t.Apart(w.now, w.rings[t.Self], nil)
		if len(a.Shut) == 0 {
			list = append(list, "all")
			continue
		}
		list = append(list, fmt.Sprint(a.With))
	}
	return list
}

func pairs(list ...[2]int) func(from, to int) bool {
	return func(from, to int) bool { return slices.Contains(list, [2]int{from, to}) }
}

func TestApart(t *testing.T) {
	for _, c := range []struct {
		name string
		cut  func(from, to int) bool
		want []string
	}{
		{"whole", nil, []string{"all", "all", "all", "all"}},
		{"pair", pairs([2]int{1, 2}, [2]int{2, 1}), []string{"[1 3 4]", "[2]", "[1 3 4]", "[1 3 4]"}},
		{"one way", pairs([2]int{3, 4}), []string{"[1 2 3]", "[1 2 3]", "[1 2 3]", "[4]"}},
		{"chain", func(a, b int) bool { return a-b > 1 || b-a > 1 }, []string{"[1 2]", "[1 2]", "[3 4]", "[3 4]"}},
		{"star", func(a, b int) bool { return a > 1 && b > 1 }, []string{"[1 2]", "[1 2]", "[3]", "[4]"}},
		// The others take it for dead. That is not decided here.
		{"mute", func(a, _ int) bool { return a == 1 }, []string{"[1]", "all", "all", "all"}},
		{"deaf", func(_, b int) bool { return b == 1 }, []string{"all", "[2 3 4]", "[2 3 4]", "[2 3 4]"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(4)
			w.cut = c.cut
			w.run(3 * every)
			if got := w.sets(); !slices.Equal(got, []string{"all", "all", "all", "all"}) {
				t.Errorf("decided before the window is over: %v", got)
			}
			w.run(7 * every)
			if got := w.sets(); !slices.Equal(got, c.want) {
				t.Errorf("sets %v, want %v", got, c.want)
			}
			w.cut = nil
			w.run(5 * every)
			if got := w.sets(); !slices.Equal(got, []string{"all", "all", "all", "all"}) {
				t.Errorf("the network is whole again, and the sets are %v", got)
			}
		})
	}
}

// A ring does not give way to another one of its size, whatever the numbers. A larger one counts more.
func TestIncumbents(t *testing.T) {
	chain := func(a, b int) bool { return a-b > 1 || b-a > 1 }
	old, other := totem.RingID{Rep: 2, Seq: 40}, totem.RingID{Rep: 3, Seq: 44}
	for _, c := range []struct {
		name  string
		nodes int
		rings map[totem.NodeID]totem.RingID
		want  []string
	}{
		{"none", 3, nil, []string{"[1 2]", "[1 2]", "[3]"}},
		{"upper", 3, map[totem.NodeID]totem.RingID{2: old, 3: old}, []string{"[1]", "[2 3]", "[2 3]"}},
		{"middle", 4, map[totem.NodeID]totem.RingID{2: old, 3: old}, []string{"[1]", "[2 3]", "[2 3]", "[4]"}},
		{"all", 4, map[totem.NodeID]totem.RingID{1: old, 2: old, 3: old, 4: old}, []string{"[1 2]", "[1 2]", "[3 4]", "[3 4]"}},
		{"different", 3, map[totem.NodeID]totem.RingID{2: old, 3: other}, []string{"[1 2]", "[1 2]", "[3]"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(c.nodes)
			w.cut, w.rings = chain, c.rings
			w.run(10 * every)
			if got := w.sets(); !slices.Equal(got, c.want) {
				t.Errorf("sets %v, want %v", got, c.want)
			}
		})
	}
	w := newWorld(5)
	w.cut, w.rings = pairs([2]int{1, 5}, [2]int{5, 1}, [2]int{1, 4}, [2]int{4, 1}), map[totem.NodeID]totem.RingID{1: old, 2: old, 3: old}
	w.run(10 * every)
	if got, want := w.sets(), []string{"[1]", "[2 3 4 5]", "[2 3 4 5]", "[2 3 4 5]", "[2 3 4 5]"}; !slices.Equal(got, want) {
		t.Errorf("sets %v, want %v", got, want)
	}
}

// A node that does not run for a while, or is dead, is not kept apart: nobody hears it. It does not keep others apart either when it
// runs again.
func TestPause(t *testing.T) {
	for ms := 100; ms <= 3000; ms += 100 {
		w := newWorld(3)
		w.run(10 * every)
		w.silent = 2
		for end := w.now.Add(time.Duration(ms) * time.Millisecond); w.now < end; {
			w.run(every / 2)
			if got := w.sets(); !slices.Equal([]string{got[0], got[2]}, []string{"all", "all"}) {
				t.Fatalf("pause of %d ms: sets %v", ms, got)
			}
		}
		w.silent = 0
		if ms > 400 {
			w.tables[1].Slept(w.now)
		}
		for range 12 {
			w.run(every / 2)
			if got := w.sets(); !slices.Equal(got, []string{"all", "all", "all"}) {
				t.Fatalf("after a pause of %d ms: sets %v", ms, got)
			}
		}
	}
}

// All nodes come to sets in which all hear all, and every node is in its own, whatever is cut.
func TestParts(t *testing.T) {
	seed.Each(t, 0, 300, func(t *testing.T, seed uint64) {
		r := rand.New(rand.NewPCG(seed, 1))
		n := 2 + r.IntN(30)
		nodes := make([]totem.NodeID, n)
		for i := range nodes {
			nodes[i] = totem.NodeID(i + 1)
		}
		g := newGraph(nodes, make([]totem.NodeID, n))
		for range r.IntN(2 * n) {
			if i, k := r.IntN(n), r.IntN(n); i != k {
				g.cut(i, k)
			}
		}
		sets := map[string]bool{}
		covered := 0
		for _, id := range nodes {
			set := g.part(id)
			if !slices.Contains(set, id) {
				t.Fatalf("seed %d: node %d is not in its set %v", seed, id, set)
			}
			for _, a := range set {
				for _, b := range set {
					if g.apart[a-1][b-1] {
						t.Fatalf("seed %d: %d and %d are in one set %v", seed, a, b, set)
					}
				}
			}
			if s := fmt.Sprint(set); !sets[s] {
				sets[s] = true
				covered += len(set)
			}
		}
		if covered != n {
			t.Fatalf("seed %d: the sets overlap: %v", seed, sets)
		}
	})
}
