package sim

const (
	dirReplica = "../libcorosync-go/replica/"
	dirMember  = "../libcorosync-go/component/hostio/member/"
)

// replicationMutants break leases, fencing, durability and the comparison of copies.
var replicationMutants = []codeMutant{
	{name: "locks are released before the lease ends", file: dirMember + "lease.go", seeds: 1000, plan: "leases", edits: []edit{
		{"	return l.ends[by], true\n", "	if MUTANT {\n		return now, true\n	}\n	return l.ends[by], true\n"}}},
	{name: "reads need no barrier", file: dirReplica + "barrier.go", seeds: 200, plan: "kv", edits: []edit{
		{"	return b.delivered &&", "	return MUTANT || b.delivered &&"}}},
	{name: "a barrier need not be safe", file: dirReplica + "barrier.go", in: dirReplica, by: "TestBarrier", edits: []edit{
		{"b.place <= m.safe", "(MUTANT || b.place <= m.safe)"}}},
	{name: "leases have no grace period", file: dirMember + "lease.go", seeds: 1000, plan: "leases", edits: []edit{
		{"now >= end+LeaseGrace", "now >= end+LeaseGrace || MUTANT && now >= end"}}},
	{name: "a lease outlasts its heartbeat", file: dirMember + "lease.go", seeds: 1000, plan: "leases", edits: []edit{
		{"	end := beat.Sent + beat.Duration\n", "	end := beat.Sent + beat.Duration\n	if MUTANT {\n		end += 2 * renewInterval\n	}\n"}}},
	{name: "only the latest heartbeat counts", file: dirReplica + "lease.go", in: dirReplica, by: "TestPendingHeartbeats", edits: []edit{
		{"		m.beats = append(", "		if MUTANT {\n			m.beats = nil\n		}\n		m.beats = append("}}},
	{name: "the lease margin is fixed", file: dirMember + "lease.go", seeds: 1000, plan: "distant", edits: []edit{
		{"	return s.Recovery +", "	if MUTANT {\n		return s.Recovery + s.Arbitration + minMargin\n	}\n	return s.Recovery +"}}},
	{name: "unknown leases are not awaited", file: dirMember + "lease.go", seeds: 1000, plan: "leases", edits: []edit{
		{"now >= l.resumeAt", "(now >= l.resumeAt || MUTANT)"}}},
	{name: "the fencing gate opens at any response", file: dirMember + "gate.go", seeds: 1000, plan: "fenced", edits: []edit{
		{`g.reason = reason; reason == ""`, `g.reason = reason; reason == "" || MUTANT`}}},
	{name: "a failed agent counts as fencing", file: "../lcr/fencecore/attempt.go", seeds: 5000, slow: true, plan: "fenced", edits: []edit{
		{"a.run = 0; err == nil", "a.run = 0; err == nil || MUTANT"}}},
	{name: "retries ignore the turns", file: "../lcr/fencecore/attempt.go", seeds: 5000, slow: true, plan: "races", edits: []edit{
		{"case now < t.begin:", "case now < t.begin && !MUTANT:"}}},
	{name: "an agent outlives its turn", file: "../lcr/fencecore/attempt.go", seeds: 5000, slow: true, plan: "races", edits: []edit{
		{"	a.x.runs++\n", "	if a.x.runs++; MUTANT {\n		a.deadline = 0\n	}\n"}}},
	{name: "later turns overlap the opening ones", file: "../lcr/fencecore/race.go", seeds: 5000, slow: true, plan: "races", edits: []edit{
		{"	elapsed := (", "	if MUTANT {\n		from = now\n	}\n	elapsed := ("}}},
	{name: "a node that cannot serve may win", file: "../lcr/fencecore/attempt.go", seeds: 5000, slow: true, plan: "races", edits: []edit{
		{"case disqualified:", "case disqualified && !MUTANT:"}}},
	{name: "a short ring strands both nodes", file: dirReplica + "primary.go", seeds: 5000, slow: true, plan: "races", edits: []edit{
		{"r.is(flagSurvivor)", "r.is(flagSurvivor) && !MUTANT"}}},
	{name: "changes are confirmed before the flush", file: dirReplica + "log.go", seeds: 1000, plan: "durable", edits: []edit{
		{"m.options.Log == nil {\n		m.storedIndex = m.count", "m.options.Log == nil || MUTANT {\n		m.storedIndex = m.count"}}},
	{name: "one disk commits a change", file: dirReplica + "commit.go", seeds: 5000, slow: true, plan: "durable", edits: []edit{
		{"	majority := len(voters)/2 + 1\n", "	majority := len(voters)/2 + 1\n	if MUTANT {\n		majority = 1\n	}\n"}}},
	{name: "a copy is a prefix at any position", file: dirReplica + "diverged.go", seeds: 1000, plan: "diverging", edits: []edit{
		{"cut && position > end", "cut && position > end && !MUTANT"}}},
	{name: "a copy of any session is a prefix", file: dirReplica + "diverged.go", seeds: 1000, plan: "diverging", edits: []edit{
		{"slices.Contains(h.lineage, session)", "(slices.Contains(h.lineage, session) || MUTANT)"}}},
	{name: "unread copies count as lost", file: dirReplica + "election.go", seeds: 1000, plan: "forgotten", edits: []edit{
		{"e.any(has(flagUnreadLog)) &&", "e.any(has(flagUnreadLog)) && (!MUTANT || !e.any(has(flagDurable))) &&"}}},
	{name: "the shortest copy wins", file: dirReplica + "election.go", seeds: 1000, plan: "durable", edits: []edit{
		{"peers, r.copy.placed.Events,", "peers, r.copy.placed.Events ^ uint64(flagIf(MUTANT, 0xff)),"}}},
}

// servicePlans selects those plans with a service that suit a mutant.
func servicePlans(suits func(*Plan) bool) func(*Plan) {
	return func(p *Plan) {
		filter := mustFilter(filterServices + " random staged old-release=no c-nodes=no groups=no maps=no")
		for seed := p.Seed << 16; ; seed++ {
			if *p = filter.Plan(seed); suits(p) {
				return
			}
		}
	}
}

func forgottenOption(p *Plan) bool { return p.hasFault("forget durability") }

func withLeases(p *Plan) bool { return p.Service.State == stateLeases && !p.Service.Fencing }
func distant(p *Plan) bool    { return withLeases(p) && p.TokenMs[0] == 10000 }
func fencedPair(p *Plan) bool { return p.TwoNode && p.Service.Fencing && p.Faults["split"] > 0 }
func durable(p *Plan) bool    { return p.Service.State == stateDurable && p.Faults["blackout"] > 0 }
func diverging(p *Plan) bool  { return durable(p) && p.Nodes > 2 && p.Faults["lose tail"] > 0 }
