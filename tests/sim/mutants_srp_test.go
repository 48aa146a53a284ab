package sim

const (
	fileGather      = "totem/srp/gather.go"
	fileCommit      = "totem/srp/commit.go"
	fileOperational = "totem/srp/operational.go"
	fileToken       = "totem/srp/token.go"
	fileDeliver     = "totem/srp/deliver.go"
	fileRetransmit  = "totem/srp/retransmit.go"
	fileHold        = "totem/srp/hold.go"
	fileRemaining   = "totem/srp/remaining.go"
	filePGSend      = "totem/pg/send.go"
)

// srpMutants break order and membership: srp, the numbers, the driver and the packing layer.
var srpMutants = []codeMutant{
	{name: "requests are not served", file: fileRetransmit, seeds: 100, slow: true, edits: []edit{
		{"			it = m.order.message(m.members.state, r.Seq)\n", "			if !MUTANT {\n				it = m.order.message(m.members.state, r.Seq)\n			}\n"}},
		also: []codeMutant{{file: "totem/srp/repair.go", edits: []edit{{"	if it == nil {\n", "	if MUTANT || it == nil {\n"}}}}},
	{name: "gaps are not requested", file: fileOrdering, seeds: 100, slow: true, edits: []edit{
		{"if q.get(s) != nil || q.miss(s)", "if MUTANT || q.get(s) != nil || q.miss(s)"}},
		also: []codeMutant{{file: "totem/srp/repair.go", edits: []edit{{"		if m.order.lacksRegular(s) {", "		if !MUTANT && m.order.lacksRegular(s) {"}}}}},
	{name: "token is not sent again", file: fileRetransmit, by: "TestTokenLostAtEachHop", edits: []edit{
		{"func (m *Machine) retransmitExpired() {\n", "func (m *Machine) retransmitExpired() {\n	if MUTANT {\n		return\n	}\n"}},
		also: []codeMutant{{file: "totem/srp/fastretransmit.go", edits: []edit{
			{"func (m *Machine) fastRetransmit() {\n", "func (m *Machine) fastRetransmit() {\n	if MUTANT {\n		return\n	}\n"}}}}},
	{name: "aru of the token is its last number", file: fileOrdering, seeds: 20, edits: []edit{
		{"		t.ARU = o.aru\n", "		t.ARU = o.aru\n		if MUTANT {\n			t.ARU = t.Seq\n		}\n"}}},
	{name: "aru of the token is not lowered", file: fileOrdering, seeds: 400, slow: true, edits: []edit{
		{"if o.aru.LT(t.ARU) || t.ARUAddr == self", "if !MUTANT && o.aru.LT(t.ARU) || t.ARUAddr == self"}}},
	{name: "duplicate tokens are accepted", file: fileToken, seeds: 20, slow: true, edits: []edit{
		{"if t.TokenSeq.LTE(m.order.tokenSeq) {", "if !MUTANT && t.TokenSeq.LTE(m.order.tokenSeq) {"}}},
	{name: "no flow control", file: "totem/srp/flowcontrol.go", seeds: 60, edits: []edit{
		{"	f.cbl = backlog\n", "	f.cbl = backlog\n	if MUTANT {\n		return backlog\n	}\n"}}},
	{name: "messages are freed before all have them", file: fileOrdering, seeds: 20, edits: []edit{
		{"	to := seq.Min(seq.Min(tokenARU, o.lastARU), o.delivered)\n", "	to := seq.Min(seq.Min(tokenARU, o.lastARU), o.delivered)\n	if MUTANT {\n		to = o.delivered\n	}\n"}}},
	{name: "messages of other rings do not lead to a merge", file: fileDeliver, by: "TestBusyRingsMerge", slow: true, edits: []edit{
		{"		m.meet(in.SystemFrom, ", "		if MUTANT {\n			return\n		}\n		m.meet(in.SystemFrom, "}}},
	{name: "merge detect off", file: fileHold, by: "TestSilentRingsMerge", edits: []edit{
		{"	m.emit(Output{Kind: Multicast, Loop: true, Frame", "	if MUTANT {\n		return\n	}\n	m.emit(Output{Kind: Multicast, Loop: true, Frame"}}},

	{name: "who answers is declared failed", file: fileMembership, by: "TestOnlyTheDeadLeave", edits: []edit{
		{"	s.failed.addAll(dissenters)\n", "	if MUTANT {\n		dissenters.setMinus(s.proc, s.consensus[:1])\n	}\n	s.failed.addAll(dissenters)\n"}}},
	{name: "consensus is never reached", file: fileMembership, seeds: 20, edits: []edit{
		{"		if !s.failed.has(id) && !s.consensus.has(id) {", "		if MUTANT || !s.failed.has(id) && !s.consensus.has(id) {"}}},
	{name: "who declares this node failed is not failed", file: fileMembership, seeds: 100, slow: true, edits: []edit{
		{"	if p.failed.has(self) {\n", "	if p.failed.has(self) && !MUTANT {\n"}}},
	{name: "the failed are on the commit token", file: fileMembership, seeds: 20, edits: []edit{
		{"	if len(s.scratch) == 0 ||", "	if MUTANT {\n		s.scratch.set(s.proc)\n	}\n	if len(s.scratch) == 0 ||"}}},
	{name: "leave is not sent", file: fileGather, by: "TestLeaveIsHeard", edits: []edit{
		{"	m.send(0, m.AppendLeave(", "	if MUTANT {\n		return\n	}\n	m.send(0, m.AppendLeave("}}},

	{name: "members on another ring are counted on", file: fileRemaining, in: "totem/srp", by: "TestRemaining", edits: []edit{
		{"	f.elsewhere.add(from)\n", "	if MUTANT {\n		return\n	}\n	f.elsewhere.add(from)\n"}}},
	{name: "ring numbers have an end", file: fileGather, by: "TestForgedRingNumber", edits: []edit{
		{"return int64(a-b) > 0 }", "\n	if MUTANT {\n		return a > b\n	}\n	return int64(a-b) > 0\n}"}}},

	{name: "who has less is not helped", file: fileOldRing, seeds: 300, slow: true, edits: []edit{
		{"seen[i].ARU.LT(high) {", "seen[i].ARU.LT(high) && !MUTANT {"}}},
	{name: "nothing is recovered", file: fileOldRing, seeds: 30, edits: []edit{
		{"if order.markPending(s) {", "if !MUTANT && order.markPending(s) {"}}},
	{name: "only what the node itself lacks is recovered", file: fileOldRing, seeds: 60, slow: true, edits: []edit{
		{"		r.originateFrom(log, order, low)\n", "		if MUTANT {\n			low = r.oldARU\n		}\n		r.originateFrom(log, order, low)\n"}}},
	{name: "transitional set holds all members", file: fileOldRing, seeds: 20, edits: []edit{
		{"if e.Ring != r.oldRing || !oldMembers.has(id) {", "if !MUTANT && (e.Ring != r.oldRing || !oldMembers.has(id)) {"}}},
	{name: "a message that others recover counts twice", file: fileOldRing, seeds: 100, slow: true, edits: []edit{
		{"order.markRecovered(in.Seq) {\n		r.retrans.count--\n",
			"order.markRecovered(in.Seq) {\n		r.retrans.count--\n		if MUTANT && r.retrans.count > 0 {\n			r.retrans.count--\n		}\n"}}},

	{name: "transitional configuration left out", file: fileOperational, seeds: 20, edits: []edit{
		{"m.recovery.oldHigh))}})\n", "m.recovery.oldHigh))}})\n	if MUTANT {\n		m.outputs = m.outputs[:len(m.outputs)-1]\n	}\n"}}},
	{name: "recovered messages are forgotten", file: fileOperational, seeds: 30, slow: true, plan: "gaps", edits: []edit{
		{"	m.unwrapRecovered()\n", "	if !MUTANT {\n		m.unwrapRecovered()\n	}\n"}}},
	{name: "messages behind gaps are forgotten", file: fileOperational, seeds: 300, slow: true, edits: []edit{
		{"	m.order.deliverBehindGaps(m.recovery.oldHigh, m.recovery.deliverMemb, m.deliverItem)\n",
			"	if !MUTANT {\n		m.order.deliverBehindGaps(m.recovery.oldHigh, m.recovery.deliverMemb, m.deliverItem)\n	}\n"}}},
	{name: "nodes that left are said to join", file: fileOperational, seeds: 20, edits: []edit{
		{"	m.waitingTransAck = true\n", "	m.waitingTransAck = true\n	if MUTANT {\n		joined = left\n	}\n"}}},

	{name: "numbers do not wrap around", file: "totem/seq/seq.go", seeds: 30, edits: []edit{
		{"	if a.n > rolloverPoint || b.n > rolloverPoint {", "	if !MUTANT && (a.n > rolloverPoint || b.n > rolloverPoint) {"}}},
	{name: "ring id is not stored", file: "totem/driver/driver.go", seeds: 20, edits: []edit{
		{"		if err := d.cfg.Store.Store(o.Seq); err != nil {", "		if MUTANT {\n			return\n		}\n		if err := d.cfg.Store.Store(o.Seq); err != nil {"}}},

	{name: "fragments are put to those of another message", file: "totem/pg/receive.go", seeds: 60, slow: true, plan: "cuts", edits: []edit{
		{"	if cont != a.last {", "	if cont != a.last && !MUTANT {"}}},
	{name: "a queue that is full overruns", file: "totem/driver/ring.go", seeds: 60, slow: true, plan: "large",
		edits: []edit{{"return d.pg.Reserve(n) }", "return d.pg.Reserve(n) || MUTANT }"}},
		also:  []codeMutant{{file: "service/flow.go", edits: []edit{{"	case percent >= 75:\n", "	case percent >= 75 && !MUTANT:\n"}}}}},
}
