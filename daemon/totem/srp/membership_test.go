package srp

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

func TestMembershipFormsARingWithoutDissenters(t *testing.T) {
	s := gatheringOf(1, 2, 3, 4)
	s.noteRingSeq(20)
	s.noteRingSeq(12)
	expect(t, "same lists", s.countAgreement(&proposal{from: 2, proc: s.proc}, false), true)
	expect(t, "other lists", s.countAgreement(&proposal{from: 3, proc: nodeSet{3}}, false), false)
	expect(t, "LEAVE", s.countAgreement(&proposal{from: 4, proc: s.proc}, true), true)
	_, members := s.conclude(1)
	expectList(t, "without consensus", members)
	s.failDissenters()
	_, members = s.conclude(2)
	expectList(t, "not the lowest", members)
	id, members := s.conclude(1)
	expectList(t, "members", members, 1, 2)
	expect(t, "ring", id, totem.RingID{Rep: 1, Seq: 24})

	c := wire.CommitToken{Ring: id, Addrs: nodeSet{1, 2}, MembIndex: 1}
	expect(t, "old ring", s.expects(&wire.CommitToken{Ring: firstRing, Addrs: c.Addrs}), false)
	expect(t, "other members", s.expects(&wire.CommitToken{Ring: id, Addrs: s.proc}), false)
	expect(t, "agreed ring", s.expects(&c), true)
	s.commitTo(c)
	expect(t, "successor", s.target, 2)
	expect(t, "first rotation", s.confirmedBy(&c), false)
	c.MembIndex++
	expect(t, "second rotation", s.confirmedBy(&c), true)
	s.install(0)
	s.check(1, assertionOf(t))
}

func TestMembershipAdoptsFailuresOnlyFromMembers(t *testing.T) {
	for name, c := range map[string]struct {
		from, accused totem.NodeID
		want          nodeSet
	}{
		"member":            {2, 3, nodeSet{1, 2, 9}},
		"other ring":        {9, 3, nodeSet{1, 2, 3, 9}},
		"accuses this node": {2, 1, nodeSet{1, 3, 9}},
	} {
		s, p := gatheringOf(1, 2, 3), &proposal{c.from, nodeSet{1, 2, 3, 9}, nodeSet{c.accused}}
		expectList(t, name+" grows", []bool{s.merge(1, p), s.merge(1, p)}, true, false)
		expectList(t, name, s.candidates(), c.want...)
	}
}

func TestMembershipHeedsJoins(t *testing.T) {
	cfg := testConfig(1)
	for name, c := range map[string]struct {
		p       proposal
		ringSeq uint64
		want    []State
	}{
		"member":            {proposal{from: 2}, 4, []State{Operational, Gather, Commit, Recovery}},
		"old":               {proposal{from: 2}, 3, []State{Gather}},
		"old with news":     {proposal{from: 2, proc: nodeSet{9}}, 3, []State{Gather, Commit}},
		"other ring":        {proposal{from: 9}, 3, []State{Operational, Gather}},
		"accuses this node": {proposal{from: 2, failed: nodeSet{1}}, 4, []State{Gather, Commit, Recovery}},
	} {
		var got []State
		for s := membershipOf(1, 2); s.state <= Recovery; s.state++ {
			if s.heeds(&cfg, &c.p, c.ringSeq, func(totem.NodeID) bool { return true }) {
				got = append(got, s.state)
			}
		}
		expectList(t, name, got, c.want...)
	}
}

func TestMembershipIgnoresFailuresInCommitBesideC(t *testing.T) {
	cfg, s := testConfig(1), membershipOf(1, 2)
	s.state = Commit
	none := func(totem.NodeID) bool { return false }
	expect(t, "further node", s.heeds(&cfg, &proposal{from: 2, proc: nodeSet{9}}, 3, none), true)
	expect(t, "further failure", s.heeds(&cfg, &proposal{from: 2, failed: nodeSet{9}}, 3, none), false)
}

func TestMembershipIgnoresRejectionForOneJoinInterval(t *testing.T) {
	s, c, p := gatheringOf(1, 2), testConfig(1), &proposal{from: 9, failed: nodeSet{1}}
	end := s.gatherSince.Add(c.Join)
	s.propose(&c, end-1, nil) // does not extend the interval
	expectList(t, "early", []bool{s.isEarlyRejection(&c, end-1, p), s.isEarlyRejection(&c, end, p)}, true, false)
}

func TestMembershipRecognizesAccusationsOfMembers(t *testing.T) {
	s := gatheringOf(1, 2, 3)
	expect(t, "another member", s.accusesMembers(1, &proposal{from: 2, failed: nodeSet{3}}), true)
	expect(t, "this node", s.accusesMembers(1, &proposal{from: 2, failed: nodeSet{1}}), true)
	expect(t, "an outsider", s.accusesMembers(1, &proposal{from: 2, failed: nodeSet{9}}), false)
	expect(t, "by an outsider", s.accusesMembers(1, &proposal{from: 9, failed: nodeSet{1}}), false)
}

func TestMembershipFormsARingAloneAfterFailingToReceive(t *testing.T) {
	s := gatheringOf(1, 2)
	s.failToReceive(1)
	s.countAgreement(&proposal{2, nodeSet{1, 2}, nodeSet{1}}, false)
	_, members := s.conclude(1)
	expectList(t, "members", members, 1)
}

// poorNode is the health of a cluster in which one node responds poorly.
type poorNode totem.NodeID

func (p poorNode) Healthier(a, b totem.NodeID) bool { return a != b && b == totem.NodeID(p) }

func TestMembershipPrefersHealthyNodes(t *testing.T) {
	s := gatheringOf(1, 2, 3)
	anyTwo := func(ids []totem.NodeID) bool { return len(ids) >= 2 }
	withThird := func(ids []totem.NodeID) bool { return nodeSet(ids).has(3) }
	expect(t, "healthy accuser", s.failAccuser(&proposal{from: 2, failed: nodeSet{3}}, poorNode(3).Healthier, anyTwo), false)
	expect(t, "accuser with most votes", s.failAccuser(&proposal{from: 3, failed: nodeSet{2}}, poorNode(3).Healthier, withThird), false)
	expect(t, "poor accuser", s.failAccuser(&proposal{from: 3, failed: nodeSet{2}}, poorNode(3).Healthier, anyTwo), true)
	expectList(t, "failed after the accusations", s.failed, 3)
}

func TestMembershipRecallsAndWithdrawsOnce(t *testing.T) {
	s := gatheringOf(1, 2)
	expectList(t, "recall", []bool{s.recall(0, nodeSet{2, 3}), s.recall(0, nodeSet{3})}, true, false)
	expectList(t, "recalled", s.recalled, 3)
	expectList(t, "withdraw", []bool{s.withdraw(1), s.withdraw(1)}, true, false)
	expectList(t, "candidates", s.candidates(), 1)
}
