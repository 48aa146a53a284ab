package contract

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// hold is how long before a fault the timers may have started: they count from the last visit of the token.
func hold(s faults.Scenario) time.Duration { return s.TokenTimeout() / 5 }

// tolerated shortens a time for which a fault must be tolerated. With silence_timeout, an isolated node may give up quorum after nine
// tenths of it, counted from the last token, which an idle ring holds for another tenth.
func tolerated(s faults.Scenario, d time.Duration) time.Duration {
	if d -= hold(s); s.Silence > 0 {
		return min(d, s.Silence*8/10)
	}
	return d
}

// roundTrip is the delay that the faults add to a rotation. Queues prolong a fault by as much.
func roundTrip(s faults.Scenario) (d time.Duration) {
	for _, f := range s.Faults {
		d += 2 * f.Delay
	}
	return d
}

// linkRecovery is how long a path must work before a C node is sure to use it again. Faults that are closer count as one.
func linkRecovery(s faults.Scenario) time.Duration {
	if len(s.CNodes) == 0 {
		return 0
	}
	return s.TokenTimeout()
}

// hardlyWorks reports whether a periodic fault leaves only a few rotations between its outages. Those above T then count as one,
// if writes wait for D.
func hardlyWorks(s faults.Scenario) bool {
	return len(s.Disturbances(300*time.Millisecond)) < len(s.Disturbances(0))
}

// mostlyWorks reports whether the faults are absent for more than half of the time. Otherwise they can hold up delivery for D
// together with those of another node.
func mostlyWorks(s faults.Scenario) bool {
	var disturbed time.Duration
	for _, d := range s.Disturbances(0) {
		disturbed += d.Length()
	}
	return 2*disturbed < s.Duration
}

// slowChange is what a distant node, which stays a member, adds to a membership change.
func slowChange(s faults.Scenario) time.Duration {
	const rotations = 30
	s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool { return f.Kind == fault.Narrow })
	return rotations * roundTrip(s)
}

// withdrawal is the time to tell a node of its eviction, and to get its confirmation, over a path that drops packets.
func withdrawal(s faults.Scenario) time.Duration {
	if s.Has(fault.Loss) || s.Has(fault.Narrow) {
		return 2 * time.Second
	}
	return 0
}

// keepsItsWrites reports whether the messages of a C node may not arrive. Its eviction would lose those that it has committed.
func keepsItsWrites(s faults.Scenario) bool {
	return slices.ContainsFunc(s.Faults, func(f fault.Fault) bool {
		return f.Kind.Shapes() && f.Direction != fault.Inbound && slices.Contains(s.CNodes, f.Node)
	})
}

// LongestStall limits one stall of a healthy majority. Faulty nodes may be found one after the other. A C node that does
// not withdraw is left to the timeouts, which may start late in a stall. A quorum device waits until the evicted
// node has a ring of its own, or for a stopped daemon.
func LongestStall(s faults.Scenario) time.Duration {
	limit := time.Duration(len(s.Faulty()))*(s.StallLimit()+slowChange(s)+withdrawal(s)) + time.Duration(len(s.CNodes))*s.FailureTimeout()
	if s.Device != "" && (s.Has(fault.Pause) || s.Has(fault.SlowCPU) || s.Has(fault.HungDisk) && len(s.CNodes) > 0) {
		limit += faults.DeviceTimeout
	} else if s.Device != "" {
		limit += s.TokenTimeout()
	}
	return limit
}

// readmissionTime is a few seconds, after a membership change that the fault has disrupted has timed out.
func readmissionTime(s faults.Scenario) time.Duration { return s.FailureTimeout() + 5*time.Second }

// Impostor reports whether a clone can take over a member's address. It then is that member as far as the others can tell,
// but it has no trace and no quorum device, and the end of the fault is its crash.
func Impostor(s faults.Scenario) bool {
	return !s.Pinned && slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.SameAddress })
}

// HealthyMajority reports whether healthy corosync-go nodes have a majority of both nodes and votes, and can probe the
// others. Without one, only the C daemon is a measure of availability.
func HealthyMajority(s faults.Scenario) bool {
	healthy := s.Healthy()
	return 2*len(healthy) > s.Nodes && s.HaveMostVotes(healthy) &&
		!slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.Node == fault.AllNodes && f.Groups == nil }) &&
		!slices.ContainsFunc(s.CNodes, func(id int) bool { return s.Transport != "knet" || slices.Contains(healthy, id) })
}

// BoundsStalls reports whether the rules limit the stalls of the healthy nodes.
func BoundsStalls(s faults.Scenario) bool {
	return HealthyMajority(s) && !s.NoQuarantine && !Impostor(s) && !keepsItsWrites(s)
}
