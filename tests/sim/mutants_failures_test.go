package sim

const (
	fileEars       = "totem/earshot/table.go"
	fileGraph      = "totem/earshot/graph.go"
	fileDetection  = "totem/srp/detection.go"
	fileClique     = "totem/internal/detector/clique.go"
	fileHoldDown   = "totem/internal/detector/quarantine.go"
	fileSuspicion  = "totem/internal/detector/suspicion.go"
	fileAbandoned  = "totem/internal/detector/abandoned.go"
	testAbandoned  = "TestAbandonedNodeFollowsTheClockOfTheOthers"
	fileMembership = "totem/srp/membership.go"
	fileOrdering   = "totem/srp/ordering.go"
	fileOldRing    = "totem/srp/oldring.go"
	fileRelay      = "knet/relay.go"
	fileHearing    = "totem/wire/hearing.go"
)

// failureMutants break what is known of dead and unheard nodes: who hears whom, the sets that follow, the last word of a dead daemon,
// and silence_timeout.
var failureMutants = []codeMutant{
	{name: "nodes do not tell whom others do not hear", file: fileEars, by: "TestPartialNetworksSettle", edits: []edit{
		{"		if n := &t.nodes[i]; t.deafTo(now, n, ring) &&", "		if n := &t.nodes[i]; !MUTANT && t.deafTo(now, n, ring) &&"}}},
	{name: "what others do not hear is not passed on", file: fileEars, by: "TestPartialNetworksSettle", edits: []edit{
		{"		if t.fresh(now, n.said) && t.steady(now, n) &&", "		if !MUTANT && t.fresh(now, n.said) && t.steady(now, n) &&"}}},
	{name: "whom a node does not hear is not read", file: fileHearing, by: "TestPartialNetworksSettle", edits: []edit{
		{"		take(&h)\n", "		if MUTANT {\n			h.Deaf = nil\n		}\n		take(&h)\n"}}},
	{name: "who pauses is kept apart", file: fileEars, in: "totem/earshot", by: "TestPause", edits: []edit{
		{"	return t.steady(now, n) && t.called(at, n)\n", "	return MUTANT || t.steady(now, n) && t.called(at, n)\n"}}},
	{name: "not all of a set hear all", file: fileGraph, by: "TestPartialNetworksSettle", edits: []edit{
		{"		try(have|1<<i, may&hears[i])\n", "		if MUTANT {\n			hears[i] = may &^ (1 << i)\n		}\n		try(have|1<<i, may&hears[i])\n"}}},
	{name: "a ring gives way to another one of its size", file: fileGraph, by: "TestFailuresOfAnotherRing", edits: []edit{
		{"len(set) >= len(best) {", "len(set) >= len(best) && !MUTANT {"}}},

	{name: "an excluded node is not refused", file: fileClique, by: "TestPartialNetworksSettle", edits: []edit{
		{"on totem.RingID) bool {\n", "on totem.RingID) bool {\n	if MUTANT {\n		return false\n	}\n"}}},
	{name: "progress that only this node has seen ends its stall", file: fileAbandoned, in: "totem/internal/detector", by: testAbandoned, edits: []edit{
		{"to != 0 && since.Sub(to)", "!MUTANT && to != 0 && since.Sub(to)"}}},
	{name: "the longer stall of a peer is ignored", file: fileAbandoned, in: "totem/internal/detector", by: testAbandoned, edits: []edit{
		{"if p.report.Stall > 0 &&", "if !MUTANT && p.report.Stall > 0 &&"}}},
	{name: "a node that a peer needs gives up quorum", file: fileAbandoned, in: "totem/internal/detector", by: testAbandoned, edits: []edit{
		{"if len(p.unheard) > 0 &&", "if !MUTANT && len(p.unheard) > 0 &&"}}},
	{name: "a node yields to a minority that only pauses", file: fileAbandoned, by: "TestPlans/outvoted-by-a-pausing-node", edits: []edit{
		{"|| !d.cfg.Quorate(others) &&", "|| !MUTANT && !d.cfg.Quorate(others) &&"}}},
	{name: "a half separates for one that only pauses", file: "totem/internal/detector/separation.go", by: "TestPlans/outvoted-by-a-pausing-node", edits: []edit{
		{"stalled = stalled ||", "stalled = MUTANT || stalled ||"}}},
	{name: "an idle C node keeps the others in its recovery", file: fileOldRing, by: "TestPlans/c-installs-early-and-idles", edits: []edit{
		{"|| r.announced == t.Ring", "|| !MUTANT && r.announced == t.Ring"}}},
	{name: "the LEAVE of a candidate is ignored", file: fileGather, by: "TestCandidateStopsDuringAMerge", edits: []edit{
		{"m.cfg.uses(ruleCandidateLeaves)", "!MUTANT && m.cfg.uses(ruleCandidateLeaves)"}}},
	{name: "a crash notification counts as a failed merge", file: fileGather, by: "TestMinorityReadmitsACrashedNode", edits: []edit{
		{"	m.backoff.departed(leaver)\n", "	if !MUTANT {\n		m.backoff.departed(leaver)\n	}\n"}}},
	{name: "a repeated crash notification ends the ring", file: fileMembership, by: "TestMinorityReadmitsACrashedNode", edits: []edit{
		{"departed := p.failed", "departed := !MUTANT && p.failed"}}},
	{name: "two nodes accept a clone at once", file: "node/incarnation.go", by: "TestPlans/clone-two-node", edits: []edit{
		{"if !c.Quorum.TwoNode ||", "if MUTANT || !c.Quorum.TwoNode ||"}}},
	{name: "a member whose reports are lost is no observer", file: fileSuspicion, by: "TestPlans/silence-lossy-accuser", edits: []edit{
		{"if member != nil && member.applied != 0 && now", "if !MUTANT && member != nil && member.applied != 0 && now"}}},
	{name: "no hold-down", file: fileHoldDown, by: "TestSendOnlyCNode", edits: []edit{
		{"	return slices.Contains(d.quarantine.held, id) ||", "	return !MUTANT && slices.Contains(d.quarantine.held, id) ||"}}},
	{name: "hold-down ends before the matrix converges", file: fileHoldDown, in: "totem/internal/detector", by: "TestHoldDown", edits: []edit{
		{"	if now.Sub(d.quarantine.since) >=", "	if MUTANT || now.Sub(d.quarantine.since) >="}}},
	{name: "an acknowledgement does not end the hold-down", file: fileGather, by: "TestSendOnlyCNode", edits: []edit{
		{"	case p.includes(m.id):", "	case !MUTANT && p.includes(m.id):"}}},
	{name: "who is never seen is never missed", file: fileEars, by: "TestDeafNewcomer", edits: []edit{
		{"(!n.unseen || t.settled(now))", "(!n.unseen || !MUTANT && t.settled(now))"}}},
	{name: "a commit token that a member declines is waited for", file: fileMembership, in: "totem/srp", by: "TestMemberHearsOfAnotherOneAfterItAgreed", edits: []edit{
		{"declines := s.state == Commit &&", "declines := !MUTANT && s.state == Commit &&"}}},
	{name: "who is kept apart has not failed", file: fileMembership, by: "TestPartialNetworksSettle", edits: []edit{
		{"	s.failed.addAll(excluded)\n", "	if !MUTANT {\n		s.failed.addAll(excluded)\n	}\n"}}},
	{name: "the first report of a missing path counts", file: fileClique, in: "totem/internal/detector", by: "TestExclusionIsDelayed", edits: []edit{
		{"	if len(a.Shut) == 0 ||", "	if MUTANT || len(a.Shut) == 0 ||"}}},
	{name: "members send no heartbeats", file: fileClique, by: "TestPartialNetworksSettle", edits: []edit{
		{"	case d.matrix.Needed(", "	case !MUTANT && d.matrix.Needed("}}},
	{name: "a dead node is invited", file: fileClique, in: "totem/internal/detector", by: "TestOnlyLiveNodesAreInvited", edits: []edit{
		{" && d.matrix.Calls(now, id)", " && (MUTANT || d.matrix.Calls(now, id))"}}},
	{name: "a reachable node stays excluded", file: fileClique, by: "TestPartialNetworkHealsInParts", edits: []edit{
		{"		if !ring.has(id)", "		if !MUTANT && !ring.has(id)"}}},

	{name: "who is only named by others is not missed", file: fileGather, by: "TestNewNodeIsNotListedEverywhere", edits: []edit{
		{"		if !p.failed.has(id) {", "		if !MUTANT && !p.failed.has(id) {"}}},
	{name: "strangers in the multicast group are heard", file: "totem/transport/udp/udp.go", seeds: 10, plan: "administered", edits: []edit{
		{"from != t.Local() && t.Listed(from)", "from != t.Local() && (MUTANT || t.Listed(from))"}}},

	{name: "the guardian speaks for an earlier ring", file: "totem/driver/will.go", by: "TestGuardianTellsADeath", edits: []edit{
		{"	if d.stopped {\n", "	if d.stopped || MUTANT && len(d.will.frame) > 0 {\n"}}},
	{name: "the guardian speaks after an orderly stop", file: "totem/driver/driver.go", by: "TestGuardianTellsADeath", edits: []edit{
		{"	d.cfg.Transport.Bequeath(nil)\n", "	if !MUTANT {\n		d.cfg.Transport.Bequeath(nil)\n	}\n"}}},

	{name: "the token is held for longer than silence_timeout allows", file: fileSuspicion, by: "TestSilenceTimeoutLeavesAnIdleRingAlone", edits: []edit{
		{"	if !s.Enabled() {\n		return configured", "	if MUTANT || !s.Enabled() {\n		return configured"}}},
	{name: "the silent have to wait for consensus", file: fileDetection, by: "TestSimultaneousFailures", edits: []edit{
		{"	if len(v.Failed) > 0 {", "	if len(v.Failed) > 0 && !MUTANT {"}}},
	{name: "a short silence is enough", file: fileSuspicion, by: "TestShortPause", edits: []edit{
		{"if reached(max(silentFrom.Add(s.timeout), p.vouchedAt.Add(s.tenths(7)))) &&", "if (MUTANT || reached(max(silentFrom.Add(s.timeout), p.vouchedAt.Add(s.tenths(7))))) &&"}}},
	{name: "restarts use up the tolerance", file: fileOperational, by: "TestRollingRestartStartsNoProbes", edits: []edit{
		{"m.detector.Changed(", "m.detector.Changed(MUTANT || "}}},
	{name: "one observer is enough", file: fileSuspicion, by: "TestOneObserverIsNotEnough", edits: []edit{
		{"	const needed = 2\n", "	const needed = 2\n	if MUTANT {\n		return true, false\n	}\n"}, {"; p.watchedAt != 0 &&", "; !MUTANT && p.watchedAt != 0 &&"}}},
	{name: "a stalled node accuses", file: fileSuspicion, by: "TestStalledNodesAccuseNobody", edits: []edit{
		{":= pause.Since(", ":= !MUTANT && pause.Since("}}},
	{name: "a report that suspects this node keeps its quorum", file: fileSuspicion, in: "totem/internal/detector", by: "TestMemberCountsWhileItReceives", edits: []edit{
		{"; !slices.Contains(s.in.Suspects, s.self) {", "; MUTANT || !slices.Contains(s.in.Suspects, s.self) {"}}},
	{name: "a delayed token counts as a prompt one", file: fileSuspicion, in: "totem/internal/detector", by: "TestMemberCountsWhileItReceives", edits: []edit{
		{"	s.since, s.lost, s.tokenAt, s.overdueAt,", "	if MUTANT {\n		seenAt = now\n	}\n	s.since, s.lost, s.tokenAt, s.overdueAt,"}}},
	{name: "C nodes in COMMIT are accused", file: fileSuspicion, in: "totem/internal/detector", by: "TestSuspicion", edits: []edit{
		{"|| committing &&", "|| !MUTANT && committing &&"}}},
	{name: "an isolated node keeps its quorum to the end", file: fileRemaining, by: "TestMinorityLosesQuorumFirst", edits: []edit{
		{"&& !lost.has(id) &&", "&& (MUTANT || !lost.has(id)) &&"}}},

	{name: "a member that may keep quorum is evicted early", file: "totem/internal/detector/terms.go", by: "TestEarlyEvictionNeedsAnAnnouncement", edits: []edit{
		{"	d.terms.members = next\n", "	if !MUTANT {\n		d.terms.members = next\n	}\n"}}},
	{name: "no quarantine", file: "totem/internal/detector/probation.go", by: "TestFlappingNode", edits: []edit{
		{"	if r.until != 0 || !d.dispensable(", "	if MUTANT || r.until != 0 || !d.dispensable("}}},
	{name: "a flapping node is excused for ever", file: "totem/internal/detector/progress.go", by: "TestDistantFlappingNodeStopsStalling", edits: []edit{
		{"		if d.neverRecovers(", "		if !MUTANT && d.neverRecovers("}}},
	{name: "a quarantine costs quorum", file: "totem/internal/detector/probation.go", by: "TestQuarantine", edits: []edit{
		{"	if len(excluded) == 0 ||", "	if MUTANT || len(excluded) == 0 ||"}}},
	{name: "a returning node is believed", file: fileGather, by: "TestReturningNodeEvictsNobody", edits: []edit{
		{"	if m.members.failAccuser(", "	if !MUTANT && m.members.failAccuser("}}},
	{name: "a recovery that others completed is abandoned", file: fileGather, by: "TestFailureInTheLastRotationOfARecovery", edits: []edit{
		{"	m.completeRecovery()\n", "	if !MUTANT {\n		m.completeRecovery()\n	}\n"}}},
	{name: "large frames are retransmitted whole", file: "totem/srp/slices.go", by: "TestLossOfFragmentsIsMasked", edits: []edit{
		{"{ return c.NetMTU > usualFrame", "{ return !MUTANT && c.NetMTU > usualFrame"}}},
	{name: "the estimate of a rotation never expires", file: "internal/pathmon/rotation.go", in: "internal/pathmon", by: "TestRotationExpires", edits: []edit{
		{"	if r.unloaded &&", "	if !MUTANT && r.unloaded &&"}}},

	{name: "multicasts are not relayed", file: fileRelay, in: "knet", by: "TestRelay", edits: []edit{
		{"m.To == 0 || m.To == n.ID", "m.To == 0 && !MUTANT || m.To == n.ID"}}},
	{name: "a relay waits for the ping timeout", file: fileRelay, by: "TestRelayMasksPartialPartitions", edits: []edit{
		{"		case !l.live.Up() ||", "		case MUTANT || !l.live.Up() ||"}}},
	{name: "a lost TOKEN_HOLD_CANCEL is not repeated", file: "totem/srp/timers.go", by: "TestLostHoldCancel", edits: []edit{
		{"		m.sendHoldCancel(m.order.repeatCancel())\n", "		if first := m.order.repeatCancel(); !MUTANT {\n			m.sendHoldCancel(first)\n		}\n"}}},
}
