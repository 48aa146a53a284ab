package sim

import "time"

// safeMutants break safe delivery.
var safeMutants = []codeMutant{
	{name: "safe messages are delivered early", file: fileDeliver, seeds: 20, plan: "safe", edits: []edit{
		{"	if !m.cfg.uses(ruleSafeDelivery) {\n", "	if MUTANT || !m.cfg.uses(ruleSafeDelivery) {\n"}}},
	{name: "one token confirms a safe message", file: "totem/srp/safe.go", seeds: 60, slow: true, plan: "safe", edits: []edit{
		{"	if s.whole {\n", "	if MUTANT {\n		s.all = aru\n	}\n	if s.whole {\n"}}},
	{name: "unconfirmed safe messages precede the transitional configuration", file: fileOperational, seeds: 20, plan: "safe", edits: []edit{
		{"	m.deliverTo(m.recovery.oldHigh, m.recovery.highDelivered())\n", "	if m.deliverTo(m.recovery.oldHigh, m.recovery.highDelivered()); MUTANT {\n		m.deliverTo(m.recovery.oldHigh, m.recovery.oldHigh)\n	}\n"}}},
	{name: "packed safe messages become agreed", file: "totem/pg/scheduler.go", in: "totem/pg", by: "TestFlowsKeepTheirOrder", edits: []edit{
		{"	if q.head.guarantee == totem.Safe {\n", "	if q.head.guarantee == totem.Safe && !MUTANT {\n"}}},
	{name: "fragments of departed nodes are dropped at the transitional configuration", file: "totem/pg/assembly.go", seeds: 60, slow: true, plan: "safe", edits: []edit{
		{"c.Type == totem.TransitionalConfiguration {\n", "c.Type == totem.TransitionalConfiguration && !MUTANT {\n"}}},
	{name: "messages of an abandoned recovery are dropped", file: "totem/srp/gather.go", seeds: 2000, slow: true, plan: "safe", edits: []edit{
		{"		if m.cfg.uses(ruleSafeDelivery) {\n", "		if m.cfg.uses(ruleSafeDelivery) && !MUTANT {\n"}}},
}

// safeUnderLoss makes nodes fail and partition while others lack safe messages.
func safeUnderLoss(p *Plan) {
	gaps(p)
	p.SafeEvery, p.SpyEvery = 2, 5*time.Millisecond
	p.Trouble, p.FaultFor = 16*time.Second, 600*time.Millisecond
	if p.Seed%2 == 0 { // the observers' messages go through the scheduler of the flows only behind a backlog
		p.Clients, p.Burst, p.MaxSize, p.ClientStep, p.Leave, p.Die, p.Slow = 3, 10, 8000, 20*time.Millisecond, 0, 0, 0
		p.WindowSize, p.MaxMessages, p.Calm.Delay, p.Rough.Delay = 20, 3, 4*time.Millisecond, 4*time.Millisecond
	}
	p.Faults = map[string]float64{"rough network": 4, "kill": 1, "crash at output": 2, "partition": 2, "partition at frame": 2}
}
