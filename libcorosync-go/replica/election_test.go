package replica

import (
	"slices"
	"testing"
)

func TestElection(t *testing.T) {
	type ids = []uint32
	three, five := ids{1, 2, 3}, ids{1, 2, 3, 4, 5}
	last := Session{Number: 5, ID: 50, Ring: 20, Voters: three, History: 77, Majority: true}
	blank := func(node uint32, changes ...func(*report)) *report {
		r := &report{member: Member{Node: node}, flags: flagPositions | flagDurable | flagRecovered, ring: 40, configured: three}
		for _, change := range changes {
			change(r)
		}
		return r
	}
	disk := func(node uint32, events uint64, changes ...func(*report)) *report {
		return blank(node, append([]func(*report){func(r *report) {
			r.record, r.holds, r.stamp = Record{Last: last, Holders: three, Durable: true}, last.Number, Stamp{Events: events}
			r.copy = position{identity: last.History, number: last.Number, session: last.ID, placed: r.stamp}
		}}, changes...)...)
	}
	flag := func(f reportFlags) func(*report) { return func(r *report) { r.flags ^= f } }
	live, damaged, moved, forced := flag(flagRecovered), flag(flagDamaged), flag(flagMoved), flag(flagForce)
	noLog := func(r *report) { r.copy, r.holds = position{}, 0 }
	inMemory := func(r *report) { noLog(r); r.flags = flagPositions | flagUnreadLog }
	allDisks := func(r *report) { r.record.Last.Majority = false }
	turnedOff := func(r *report) { allDisks(r); r.record.Durable = false }
	each := func(changes ...func(*report)) []*report {
		return []*report{disk(1, 0, changes...), disk(2, 0, changes...), disk(3, 0, changes...)}
	}
	nameless := func(r *report) { r.record.Last.History, r.copy.identity = 0, 0 }
	foreign := func(identity uint64) func(*report) {
		return func(r *report) {
			r.record.Last.History, r.record.Last.Number, r.copy.identity, r.copy.number = identity, 99, identity, 99
			r.record.Last.ID = 990
		}
	}
	related := func(r *report) { r.older = []uint64{last.ID} }
	ownRecord := func(r *report) { r.record.Last = last }
	ofFive := func(r *report) { r.configured, r.record.Holders, r.record.Last.Voters = five, five, five }
	ofTwo := func(r *report) {
		r.configured, r.record.Holders, r.record.Last.Voters, r.first, r.ring = three[:2], three[:2], three[:2], 1, last.Ring
	}
	for name, c := range map[string]struct {
		ring            ids
		reports         []*report
		missing, voters ids
		cause           Cause
		best            uint32
		outcome         Outcome
	}{
		"the longest of a majority": {ring: three, reports: []*report{disk(1, 8), disk(2, 9)}, voters: three, best: 2},
		"live before longer":        {ring: three, reports: []*report{disk(1, 8, live), disk(2, 9)}, voters: three, best: 1},
		"a new disk starts first":   {ring: three, reports: []*report{blank(3)}, missing: ids{1, 2}, cause: NoHistory},
		"two new disks":             {ring: ids{2, 3}, reports: []*report{blank(2), blank(3)}, missing: ids{1}, cause: NoHistory},
		"new on one node":           {ring: three, reports: []*report{blank(3, func(r *report) { r.vacant = ids{1, 2} })}, voters: ids{3}, best: 3},
		"a damaged copy":            {ring: three, reports: []*report{disk(1, 8), disk(2, 3, damaged)}, missing: ids{3}},
		"a deleted log":             {ring: three, reports: []*report{disk(1, 8), disk(2, 0, noLog)}, missing: ids{3}},
		"a damaged and a live copy": {ring: three, reports: []*report{disk(1, 8, live), disk(2, 3, damaged)}, voters: three, best: 1},
		"one intact copy": {
			ring: three, reports: []*report{disk(1, 8), disk(2, 3, damaged), blank(3)}, voters: three, best: 1, outcome: Outcome{Unverified: true},
		},
		"no intact copy":   {ring: three, reports: []*report{disk(1, 4, damaged), disk(2, 3, damaged), blank(3)}, cause: NoIntactCopy},
		"all logs deleted": {ring: three, reports: []*report{disk(1, 0, noLog), disk(2, 0, noLog), disk(3, 0, noLog)}, cause: NoIntactCopy},
		"salvage": {
			ring: three, reports: []*report{disk(1, 4, damaged), disk(2, 3, damaged, forced), blank(3)}, voters: three, best: 1, outcome: Outcome{Forced: true},
		},
		"a cloned disk has no vote": {ring: three, reports: []*report{disk(1, 8), disk(2, 8, moved)}, missing: ids{3}},
		"a foreign disk":            {ring: three, reports: []*report{disk(1, 8), disk(2, 7), disk(3, 900, foreign(88))}, voters: three, best: 1},
		"one of an earlier release": {ring: three, reports: []*report{disk(1, 8, live), disk(2, 7), disk(3, 900, foreign(0))}, voters: three, best: 1},
		"all of an earlier release": {ring: three, reports: []*report{disk(1, 8, nameless), disk(2, 7, nameless), disk(3, 900, foreign(0))}, voters: three, best: 1},
		"one against one of these":  {ring: ids{1, 3}, reports: []*report{disk(1, 8, nameless), disk(3, 900, foreign(0))}, missing: ids{2}},
		"a later one that is related": {
			ring: ids{1, 3}, reports: []*report{disk(1, 8, nameless), disk(3, 900, foreign(0), func(r *report) { r.recent = []uint64{last.ID} })},
			voters: three, best: 3,
		},
		"a second identity":          {ring: three, reports: []*report{disk(1, 8), disk(2, 7), disk(3, 9, foreign(88), related)}, voters: three, best: 3},
		"a clone with another name":  {ring: three, reports: []*report{disk(1, 8), disk(2, 7), disk(3, 9, foreign(88), related, moved)}, voters: three, best: 1},
		"only the log is foreign":    {ring: three, reports: []*report{disk(1, 8), disk(2, 7), disk(3, 9, foreign(88), ownRecord)}, voters: three, best: 1},
		"durable was forgotten":      {ring: three, reports: []*report{disk(1, 0, inMemory), disk(2, 0, inMemory), disk(3, 0, inMemory)}, cause: NotDurable},
		"after commits by all disks": {ring: three, reports: each(inMemory, allDisks), cause: NotDurable},
		"without voting records":     {ring: three, reports: []*report{blank(1), blank(2), blank(3, inMemory)}, cause: NotDurable},
		"durable was turned off":     {ring: three, reports: each(inMemory, turnedOff), voters: three, best: 1, outcome: Outcome{Lost: true, Empty: true}},
		"and is back on one node":    {ring: three, reports: []*report{disk(1, 8), disk(2, 0, inMemory), disk(3, 0, inMemory)}, cause: NotDurable},
		"and is back on most nodes":  {ring: three, reports: []*report{disk(1, 8), disk(2, 9), disk(3, 0, inMemory)}, voters: three, best: 2},
		"two histories":              {ring: three, reports: []*report{disk(1, 8), blank(2), disk(3, 900, foreign(88))}, cause: UnrelatedCopies},
		"absent nodes stay voters":   {ring: three, reports: []*report{disk(1, 8, ofFive), disk(2, 8, ofFive), disk(3, 8, ofFive)}, voters: five, best: 1},
		"unless the quorum shrinks":  {ring: three, reports: []*report{disk(1, 8, ofFive, flag(flagMinorityQuorum)), disk(2, 8, ofFive), disk(3, 8, ofFive)}, voters: three, best: 1},
		"an unloaded node does not":  {ring: three, reports: []*report{disk(1, 8, func(r *report) { r.unloaded = ids{3} }), disk(2, 8)}, voters: ids{1, 2}, best: 1},
		"nor one of two that stalls": {ring: ids{1, 2}, reports: []*report{disk(1, 8, live, ofTwo), disk(2, 8, live, ofTwo, flag(flagStalled))}, voters: ids{1}, best: 1},
	} {
		p := newElection(c.reports, c.ring).choose(1)
		var best uint32
		if p.best != nil {
			best = p.best.member.Node
		}
		if !slices.Equal(p.missing, c.missing) || p.cause != c.cause || !slices.Equal(p.session.Voters, c.voters) || best != c.best || p.outcome != c.outcome {
			t.Errorf("%s: waits for %v with cause %d, voters %v, copy of node %d, %+v", name, p.missing, p.cause, p.session.Voters, best, p.outcome)
		}
	}
}

// Files that remain after durability was turned off must not delay a later start.
func TestTurningDurabilityOff(t *testing.T) {
	nodes := []uint32{1, 2, 3}
	last := Session{Number: 5, ID: 50, Voters: nodes, History: 77}
	var reports []*report
	for _, node := range nodes {
		reports = append(reports, &report{
			member: Member{Node: node}, flags: flagPositions | flagUnreadLog, configured: nodes, holds: last.Number,
			record: Record{Last: last, Holders: nodes, Durable: true}, copy: position{identity: last.History, number: last.Number},
		})
	}
	for present, durable := range map[int]bool{2: true, 3: false} {
		if p := newElection(reports[:present], nodes).choose(1); p.waits() || p.record.Durable != durable {
			t.Errorf("%d nodes: waits %v, record %+v", present, p.waits(), p.record)
		}
	}
}
