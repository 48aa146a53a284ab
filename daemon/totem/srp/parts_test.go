package srp

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Helpers for the tests of single parts, which use no Machine. Messages are numbered from 1.

var (
	firstRing  = totem.RingID{Rep: 1, Seq: 4}
	secondRing = totem.RingID{Rep: 1, Seq: 8}
)

func instant(d time.Duration) clock.Instant { return clock.Instant(0).Add(d) }

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func expectList[T comparable](t *testing.T, what string, got []T, want ...T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func assertionOf(t *testing.T) assertion {
	return func(ok bool, what string) { expect(t, what, ok, true) }
}

func mcastOf(from totem.NodeID, n uint32) *wire.Mcast {
	return &wire.Mcast{Header: wire.Header{NodeID: from}, SystemFrom: from, Ring: firstRing, Seq: seq.New(n)}
}

func parseMcast(t *testing.T, frame []byte) (in wire.Mcast) {
	t.Helper()
	if err := in.Parse(frame); err != nil {
		t.Fatal(err)
	}
	return in
}

func receiveIn(o *ordering, state State, in *wire.Mcast) bool {
	stored := o.store(state, in, in.Append(nil))
	if stored {
		o.received(state, in.Seq)
	}
	return stored
}

// orderingWith has received these messages from node 2.
func orderingWith(numbers ...uint32) *ordering {
	o := newOrdering(new(bufferPool), seq.New(0))
	for _, n := range numbers {
		receiveIn(&o, Operational, mcastOf(2, n))
	}
	return &o
}

// membershipOf is that of node 1, which installed firstRing at time 0.
func membershipOf(members ...totem.NodeID) *membership {
	s := newMembership()
	s.commitTo(wire.CommitToken{Ring: firstRing, Addrs: members, MembIndex: 1})
	s.install(0)
	return &s
}

// gatheringOf has given that ring up after a second.
func gatheringOf(members ...totem.NodeID) *membership {
	s, c := membershipOf(members...), testConfig(1)
	s.propose(&c, instant(time.Second), nil)
	s.awaitConsensus(1)
	return s
}
