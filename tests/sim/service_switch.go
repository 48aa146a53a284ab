package sim

import (
	"cmp"
	"errors"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/lcr/fencecore"
)

// switchPath is a node's path to the power switch. The numbers count overlapping faults.
type switchPath struct{ refusing, hanging int }

// agentRun is a fence agent with its supervisor. It continues while the fencer is paused. A command that the switch has
// accepted takes effect even if the agent or its host dies.
type agentRun struct {
	fencecore.Start
	f     *fencer
	ended bool
}

func (f *fencer) startAgent(start fencecore.Start) *agentRun {
	r, n := &agentRun{Start: start, f: f}, f.p.node
	end := n.now() + agentTimeout
	r.at(n.instant(min(end, cmp.Or(start.Deadline, end))), func() { r.exit(errors.New("killed")) })
	r.after(n.s.plan.Login, r.connect)
	return r
}

func (r *agentRun) at(at clock.Instant, fn func()) { r.after(max(-r.f.p.s.since(at), 0), fn) }

func (r *agentRun) after(d time.Duration, fn func()) {
	r.f.p.s.world.Do(d, func() {
		if !r.ended && r.f.p.loop.Alive() {
			fn()
		}
	})
}

func (r *agentRun) connect() {
	switch n, s := r.f.p.node, r.f.p.s; {
	case n.switchPath.hanging > 0:
		r.after(superviseInterval, r.connect)
	case n.switchPath.refusing > 0:
		r.exit(errors.New("the switch is unreachable"))
	default:
		longest := cmp.Or(s.plan.Switch, switchTime)
		latency := between(s.rnd, longest/4, longest)
		s.world.Do(latency, s.nodes[r.Target.ID-1].switchOff)
		r.after(latency+time.Millisecond, func() { r.exit(nil) })
	}
}

func (r *agentRun) exit(err error) {
	f := r.f
	r.ended = true
	f.p.input(func() {
		f.perform(f.executor.Finished(f.p.Now(), r.Run, err))
		f.wake()
	})
}

// switchOff is the effect of a command. A host that is already off stays off.
func (n *serviceNode) switchOff() {
	s := n.s
	s.log(n.host, "switch", "off")
	if n.switchedOff = s.world.Now(); n.up() && (!s.plan.StayOff || s.final) {
		s.world.Do(between(s.rnd, time.Second, 5*time.Second), n.reboot)
	}
	n.powerOff()
}

func (n *serviceNode) failSwitch(*Fault) func() { return raise(&n.switchPath.refusing) }
func (n *serviceNode) hangSwitch(*Fault) func() { return raise(&n.switchPath.hanging) }

func raise(count *int) (lower func()) {
	*count++
	return func() { *count-- }
}

// expectWinner requires that the switch never hits both nodes. Within f.For it must hit one, and the other must then serve.
func (n *serviceNode) expectWinner(f *Fault) func() {
	s, begin := n.s, n.s.world.Now()
	s.every(superviseInterval, func() bool {
		winner, loser := s.nodes[0], s.nodes[1]
		if loser.switchedOff == 0 {
			winner, loser = loser, winner
		}
		switch {
		case winner.switchedOff != 0:
			s.violate("race", "both nodes have lost power")
		case loser.switchedOff != 0 && winner.answeredAt.Sub(loser.switchedOff) > 2*fenceDelay: // no command is under way
			s.reach(winner.host, "race won by "+winner.String())
		case s.since(begin) < f.For:
			return true
		case loser.switchedOff == 0:
			s.violate("race", "no node was fenced: %s", s.describe())
		default:
			s.violate("race", "the winner does not serve: %s", s.describe())
		}
		s.raceOver = true
		return false
	})
	return nil
}
