package audit

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// group has three members. Their requests cross, and their digests arrive in any order.
type group struct {
	audits [3]*Audit
	states [3]Digest
	now    time.Duration
	rounds int
}

func newGroup() *group {
	g := new(group)
	for i := range g.audits {
		g.audits[i] = New(replica.Member{Node: uint32(i + 1)}, 0)
	}
	return g
}

// run returns the nodes that each member finds different.
func (g *group) run(d time.Duration) string {
	for end := g.now + d; g.now < end; g.now += time.Second {
		var requests, digests [3][]byte
		for i, a := range g.audits {
			requests[i] = a.Request(g.now, g.states[i].Position)
		}
		for _, messages := range []*[3][]byte{&requests, &digests} {
			for _, from := range rand.New(rand.NewPCG(uint64(g.now), 0)).Perm(3) {
				for i, a := range g.audits {
					if take, thorough := a.Deliver(g.now, g.audits[from].self, messages[from]); take {
						g.states[i].Thorough = thorough
						if digests[i] = g.states[i].Message(); i == 0 {
							g.rounds++
						}
					}
				}
			}
		}
	}
	return fmt.Sprint(g.audits[0].Differing(), g.audits[1].Differing(), g.audits[2].Differing())
}

const none, third = "[] [] []", "[3] [3] [1 2]"

func TestVerdicts(t *testing.T) {
	for _, c := range []struct {
		state  Digest
		want   string
		rounds int
	}{
		{Digest{}, none, 1},
		{Digest{Checksum: 1}, third, 2},
		{Digest{Bytes: 1}, third, 2},
		{Digest{Checksum: 1, Version: 1}, none, 1},
		{Digest{Checksum: 1, Abstains: true}, none, 1},
		{Digest{Checksum: 1, Position: replica.Stamp{Digest: 1}}, none, 1},
	} {
		g := newGroup()
		g.states[2] = c.state
		if got := g.run(time.Hour); got != c.want || g.rounds != c.rounds {
			t.Errorf("%+v: %s after %d rounds", c.state, got, g.rounds)
		}
	}
}

func TestOneMismatchIsNotReported(t *testing.T) {
	g := newGroup()
	g.states[2].Checksum = 1
	first := g.run(Interval + time.Second)
	g.states[2].Abstains = true
	if last := g.run(time.Hour); first != none || last != none || g.rounds != 2 {
		t.Errorf("%s, then %s after %d rounds", first, last, g.rounds)
	}
}

func TestRestartedMemberIsComparedAgain(t *testing.T) {
	for checksum, want := range []string{none, third} {
		g := newGroup()
		g.states[2].Checksum = 1
		g.run(time.Hour)
		for _, a := range g.audits {
			a.View([]replica.Member{{Node: 3}})
		}
		g.audits[2], g.states[2].Checksum = New(replica.Member{Node: 3, Process: 1}, g.now), uint32(checksum)
		if got := g.run(2 * Interval); got != want || g.audits[2].Comparisons() < 2 {
			t.Errorf("%s after %d comparisons, want %s", got, g.audits[2].Comparisons(), want)
		}
	}
}

func TestSlowestMemberSetsThePace(t *testing.T) {
	g := newGroup()
	g.states[2].Cost = 2 * time.Second
	for range 60 {
		for i := range g.states {
			g.states[i].Position.Events++
		}
		g.run(time.Minute)
	}
	if g.rounds != 4 {
		t.Errorf("%d rounds in an hour", g.rounds)
	}
}

func TestWireFormat(t *testing.T) {
	d := Digest{replica.Stamp{Events: 1, Digest: 2}, 3, 4, 5, 6, true, false}
	for want, msg := range map[string][]byte{
		"80070000000000000001": encode(kindRequest, request{7, true}),
		"81010000000000000002000000000000000300000004000000050000000000000006000000000000000100": d.Message(),
	} {
		if hex.EncodeToString(msg) != want || !IsMessage(msg) {
			t.Errorf("got %x, want %s", msg, want)
		}
		for n := range msg {
			a := New(replica.Member{}, 0)
			if take, _ := a.Deliver(0, replica.Member{}, msg[:n]); take || len(a.digests) > 0 {
				t.Errorf("%x is accepted", msg[:n])
			}
		}
	}
}
