package sim

const (
	fileEars    = "totem/earshot/table.go"
	fileGraph   = "totem/earshot/graph.go"
	fileSettle  = "totem/srp/settle.go"
	fileSilence = "totem/srp/silence.go"
	fileHearing = "totem/wire/hearing.go"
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

	{name: "who is kept apart is not refused", file: fileSettle, by: "TestPartialNetworksSettle", edits: []edit{
		{"ring totem.RingID) bool {\n", "ring totem.RingID) bool {\n	if MUTANT {\n		return false\n	}\n"}}},
	{name: "who comes back refuses nobody", file: fileSettle, by: "TestPauseInAPartialNetwork", edits: []edit{
		{"	return m.follows(from)\n", "	return !MUTANT && m.follows(from)\n"}}},
	{name: "a ring gives way in vain each time", file: fileSettle, by: "TestRestartInAPartialNetwork", edits: []edit{
		{"	return !m.cfg.CRules && m.vain > 0 &&", "	return !MUTANT && !m.cfg.CRules && m.vain > 0 &&"}}},
	{name: "who is never seen is never missed", file: fileEars, by: "TestDeafNewcomer", edits: []edit{
		{"(!n.unseen || t.settled(now))", "(!n.unseen || !MUTANT && t.settled(now))"}}},
	{name: "a commit token that a member declines is waited for", file: fileGather, in: "totem/srp", by: "TestMemberHearsOfAnotherOneAfterItAgreed", edits: []edit{
		{"	return m.state == Commit &&", "	return !MUTANT && m.state == Commit &&"}}},
	{name: "who is kept apart has not failed", file: fileGather, by: "TestPartialNetworksSettle", edits: []edit{
		{"	m.failed.addAll(m.apart.Shut)\n", "	if !MUTANT {\n		m.failed.addAll(m.apart.Shut)\n	}\n"}}},
	{name: "the first word of a missing path counts", file: fileSettle, by: "TestShortPauseWhileANodeComes", edits: []edit{
		{"	if len(a.Shut) > 0 && m.now", "	if !MUTANT && len(a.Shut) > 0 && m.now"}}},
	{name: "nodes on a ring do not call", file: fileSettle, by: "TestPartialNetworksSettle", edits: []edit{
		{"	case m.ears.Needed(m.now, m.memb):", "	case !MUTANT && m.ears.Needed(m.now, m.memb):"}}},
	{name: "who has died is let in", file: fileSettle, in: "totem/srp", by: "TestOnlyLiveNodesAreInvited", edits: []edit{
		{" && m.ears.Calls(m.now, id) && !m.keeps() {", " && (MUTANT || m.ears.Calls(m.now, id) && !m.keeps()) {"}}},
	{name: "who is heard again stays apart", file: fileSettle, by: "TestPartialNetworkHealsInParts", edits: []edit{
		{"		if !m.memb.has(id)", "		if !MUTANT && !m.memb.has(id)"}}},

	{name: "who is only named by others is not missed", file: "totem/srp/gather.go", by: "TestNewNodeIsNotListedEverywhere", edits: []edit{
		{"			m.ears.Learn(id)", "			if MUTANT {\n				continue\n			}\n			m.ears.Learn(id)"}}},
	{name: "strangers in the multicast group are heard", file: "totem/transport/udp/udp.go", seeds: 10, plan: "administered", edits: []edit{
		{"from != t.Local() && t.Listed(from)", "from != t.Local() && (MUTANT || t.Listed(from))"}}},

	{name: "the guardian speaks for an earlier ring", file: "totem/driver/will.go", by: "TestGuardianTellsADeath", edits: []edit{
		{"	if d.stopped {\n", "	if d.stopped || MUTANT && len(d.will.frame) > 0 {\n"}}},
	{name: "the guardian speaks after an orderly stop", file: "totem/driver/driver.go", by: "TestGuardianTellsADeath", edits: []edit{
		{"	d.cfg.Transport.Bequeath(nil)\n", "	if !MUTANT {\n		d.cfg.Transport.Bequeath(nil)\n	}\n"}}},

	{name: "silence is not looked for before the token is lost", file: fileSilence, by: "TestPowerCut", edits: []edit{
		{"	if m.state != Operational || m.cfg.CRules {", "	if MUTANT || m.state != Operational || m.cfg.CRules {"}}},
	{name: "the silent have to wait for consensus", file: fileSilence, by: "TestPowerCut", edits: []edit{
		{"	if len(dead) == 0 {", "	if len(dead) == 0 || MUTANT {"}}},
	{name: "a short silence is enough", file: fileSilence, by: "TestShortPauseWhileANodeComes", edits: []edit{
		{"	if m.tokenAt.Add(m.cfg.Hold) > since {", "	if m.tokenAt.Add(m.cfg.Hold) > since && !MUTANT {"}}},
	{name: "the time that the token may be held is silence", file: fileSilence, by: "TestShortPauseWhileANodeComes", edits: []edit{
		{"	since := m.now.Add(-m.cfg.Silence)\n", "	since := m.now.Add(-m.cfg.Silence)\n	if MUTANT {\n		since = since.Add(m.cfg.Hold)\n	}\n"}}},
	{name: "silence for one node is enough", file: fileEars, by: "TestPartialNetworksSettle", edits: []edit{
		{"t.fresh(now, o.said) && !slices.Contains(o.deaf, id) })\n}\n\n// Apart is", "!MUTANT && t.fresh(now, o.said) && !slices.Contains(o.deaf, id) })\n}\n\n// Apart is"}}},
}
