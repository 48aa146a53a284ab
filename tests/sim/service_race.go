package sim

import (
	"math/rand/v2"
	"time"
)

// raceRound is the time in which each side of a race has one turn.
const raceRound = 2 * (agentTimeout + 3*fenceDelay/2)

// race is a fence race of two nodes. It keeps to the timing assumption of docs/fencing-reference.md, and uses up most of it.
func (d *draw) race() {
	p, s, node := d.p, &d.p.Service, 1+d.IntN(2)
	s.Switch, s.Login = fenceDelay/20+upTo(d.Rand, fenceDelay*7/10), pick(d.Rand, 0, upTo(d.Rand, agentTimeout-fenceDelay))
	s.Retry, s.StayOff = between(d.Rand, time.Second, 3*fenceDelay), d.oneIn(2)
	d.add(Fault{Kind: "skew clock", Time: upTo(d.Rand, fenceDelay/10)}, 1+d.IntN(2))
	p.Trouble += time.Second + upTo(d.Rand, raceRound) // any phase of the later turns
	outage := pick(d.Rand, 0, upTo(d.Rand, 6*fenceDelay), upTo(d.Rand, 5*raceRound))
	pick(d.Rand, d.plainRace, d.plainRace, d.disturbedRace, d.flappingRace, d.unfitRace, d.deadRival)(node, outage)
	// An agent that was started late gets another turn.
	p.Trouble += p.ringRecovery() + 4*fenceDelay + 2*raceRound + 2*p.Service.Retry + 2*maxPause
	p.Story = append([]Fault{{Kind: "expect winner", Node: 1, For: p.Trouble - time.Second}}, p.Story...)
	d.harmlessChanges()
}

// cutLink lasts until the end.
func (d *draw) cutLink(node int) {
	d.add(Fault{Kind: pick(d.Rand, "split", "split", "lossy partition", "deaf node"), Groups: [][]int{{1}, {2}}, For: untilHealed}, node)
}

// switchOutage advances the story by about the given time. The switch may return for moments, and at different times for each node.
func (d *draw) switchOutage(length time.Duration) {
	for end := d.p.Trouble + length; d.p.Trouble < end; d.p.Trouble += upTo(d.Rand, fenceDelay) {
		part := pick(d.Rand, end-d.p.Trouble, upTo(d.Rand, raceRound))
		nodes := d.someNodes(2)
		d.breakSwitch(part, nodes[0])
		d.breakSwitch(pick(d.Rand, part, part, part/2), nodes[1])
		d.p.Trouble += part
	}
}

func (d *draw) breakSwitch(length time.Duration, nodes ...int) {
	d.add(Fault{Kind: pick(d.Rand, "switch fails", "switch hangs"), For: length + time.Millisecond}, nodes...)
}

// meanwhile writes a part of the story that runs beside what follows.
func (d *draw) meanwhile(part func()) (end time.Duration) {
	begin := d.p.Trouble
	part()
	end, d.p.Trouble = d.p.Trouble, begin
	return end
}

func (d *draw) plainRace(node int, outage time.Duration) {
	d.cutLink(node)
	d.switchOutage(outage)
}

// deadRival leaves one node, which cannot know that.
func (d *draw) deadRival(node int, outage time.Duration) {
	d.add(Fault{Kind: "power cut", For: untilHealed}, node)
	d.switchOutage(outage)
}

// disturbedRace pauses and restarts the processes that keep the schedule, and has impatient administrators.
func (d *draw) disturbedRace(node int, outage time.Duration) {
	end := d.meanwhile(func() {
		for range 1 + d.IntN(4) {
			d.p.Trouble += upTo(d.Rand, pick(d.Rand, time.Second, outage/2+fenceDelay))
			f := Fault{Kind: pick(d.Rand, "freeze node", "pause fencer", "kill fencer", "demand fencing"), For: upTo(d.Rand, 4*fenceDelay)}
			d.add(f, 1+d.IntN(2))
			d.p.Trouble += f.For
		}
	})
	d.plainRace(node, outage)
	d.p.Trouble = max(d.p.Trouble, end)
}

// flappingRace lets the link return, sometimes for less than a ring takes to form. The switch returns after that.
func (d *draw) flappingRace(node int, outage time.Duration) {
	end := d.meanwhile(func() {
		for range 1 + d.IntN(3) {
			cut := between(d.Rand, d.p.ringRecovery()/2, 2*raceRound)
			d.add(Fault{Kind: "split", Groups: [][]int{{1}, {2}}, For: cut}, node)
			d.wait(cut+time.Millisecond, cut+pick(d.Rand, 100*time.Millisecond, 300*time.Millisecond, fenceDelay))
		}
	})
	d.breakSwitch(end-d.p.Trouble, 1, 2)
	d.p.Trouble = end
	d.plainRace(node, outage/4)
}

// unfitRace damages the service of one node, before the cut or while the switch is unreachable.
func (d *draw) unfitRace(node int, outage time.Duration) {
	damage := pick(d.Rand, Fault{Kind: "kill service", For: upTo(d.Rand, 2*fenceDelay)}, Fault{Kind: "kill service", For: untilHealed},
		Fault{Kind: "unkillable service", For: untilHealed})
	if d.oneIn(2) {
		d.add(damage, node)
		d.p.Trouble += upTo(d.Rand, min(damage.For, 2*fenceDelay)+100*time.Millisecond)
		d.plainRace(node, outage)
		return
	}
	before := upTo(d.Rand, raceRound)
	d.cutLink(node)
	d.breakSwitch(before+agentTimeout+time.Second, 1, 2) // an agent that has started is not recalled
	d.p.Trouble += before
	d.add(damage, node)
	d.p.Trouble += agentTimeout + time.Second
	d.switchOutage(outage)
}

// upTo is uniform, and above 0.
func upTo(r *rand.Rand, limit time.Duration) time.Duration {
	return 1 + time.Duration(r.Int64N(int64(limit)))
}
