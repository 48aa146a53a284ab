package lck

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/tests/seed"
)

// waitsFor is the definition of a deadlock that circle optimizes.
func waitsFor(s *State, w *lock, target replica.Client, seen map[replica.Client]bool) bool {
	for _, x := range inTheWay(w, w.resource.locks) {
		if x.open == nil || seen[x.open.owner] {
			continue
		}
		if seen[x.open.owner] = true; x.open.owner == target {
			return true
		}
		for _, other := range s.locks {
			if !other.granted && other.open.owner == x.open.owner && waitsFor(s, other, target, seen) {
				return true
			}
		}
	}
	return false
}

// randomRequest returns a request that is likely to be valid, with its client.
func randomRequest(r *rand.Rand, s *State) (replica.Client, Request) {
	opens, locks := slices.Sorted(maps.Keys(s.opens)), slices.Sorted(maps.Keys(s.locks))
	switch n := r.IntN(20); {
	case len(opens) == 0 || n < 3:
		return client(1 + r.Uint32N(5)), Request{Op: Open, Name: fmt.Append(nil, r.IntN(3)), Create: true}
	case len(locks) > 0 && n < 9:
		if l := s.locks[locks[r.IntN(len(locks))]]; l.open != nil {
			return l.open.owner, Request{Op: []Op{Unlock, Unlock, Expire}[r.IntN(3)], ID: l.id}
		}
	}
	o := s.opens[opens[r.IntN(len(opens))]]
	op := []Op{Close, Close, Purge, Lock, Lock, Lock, Lock, Lock, Lock, Lock}[r.IntN(10)]
	return o.owner, Request{Op: op, ID: o.id, Mode: Mode(1 + r.IntN(2)), Flags: []Flags{0, 0, 0, Orphan, NoQueue}[r.IntN(5)]}
}

func TestSinglePassFollowsTheRule(t *testing.T) {
	seed.Each(t, 0, 100, func(t *testing.T, seed uint64) {
		r, s := rand.New(rand.NewPCG(seed, 0)), New(nil)
		for step := range 300 {
			if by, request := randomRequest(r, s); step%40 == 39 {
				s.Gone(by)
			} else {
				s.apply(by, request)
			}
			if err := s.invariants(); err != nil {
				t.Fatalf("seed %d, step %d: %v", seed, step, err)
			}
			for _, l := range s.locks {
				if l.granted {
					continue
				}
				if way := inTheWay(l, l.resource.locks); len(way) == 0 || orphaned(l, way) {
					t.Fatalf("seed %d, step %d: lock %d still waits", seed, step, l.id)
				}
				if want := waitsFor(s, l, l.open.owner, map[replica.Client]bool{}); s.circle(l) != want {
					t.Fatalf("seed %d, step %d: deadlock of lock %d is not %v", seed, step, l.id, want)
				}
			}
		}
	})
}

// BenchmarkAtTheLimits has MaxLocks clients queue for one resource, with MaxOpens opens in all.
func BenchmarkAtTheLimits(b *testing.B) {
	full := New(nil)
	for i := range MaxOpens {
		by := client(uint32(1 + i%MaxLocks))
		if a := full.apply(by, Request{Op: Open, Name: fmt.Append(nil, i/MaxLocks*i), Create: true}); i < MaxLocks {
			full.apply(by, Request{Op: Lock, ID: a.ID, Mode: Exclusive})
		}
	}
	saved, err := full.Save()
	if err != nil {
		b.Fatal(err)
	}
	b.Run("deadlock search", func(b *testing.B) {
		for b.Loop() {
			full.circle(full.resources["0"].locks[MaxLocks-1])
		}
	})
	b.Run("load and all clients leave", func(b *testing.B) {
		for b.Loop() {
			s := New(nil)
			if err := s.Load(saved); err != nil {
				b.Fatal(err)
			}
			for i := range MaxLocks {
				s.Gone(client(uint32(1 + i)))
			}
		}
	})
}
