package sim

import (
	"time"
)

const (
	// maxPause is how long a minority's disk or process may pause the other nodes.
	maxPause = 2 * time.Second
	// untilHealed is the duration of a fault that lasts.
	untilHealed = time.Hour
)

// stagedFaults writes a story that includes what the healthy nodes must achieve during its faults. It takes a script that suits
// the cluster.
func (d *draw) stagedFaults() {
	p := d.p
	durable, leases := p.Service.State == stateDurable, p.Service.State == stateLeases
	// Any one node may fail, and the others continue.
	redundant := p.Nodes >= 3 && p.Votes == nil && p.Expected == 0 && p.Device == ""
	plain := redundant && p.Service.Arbiter == 0 && !p.Service.Fencing
	var suitable []func()
	for _, script := range []struct {
		write func()
		suits bool
	}{
		{d.sickMinority, p.Nodes >= 3 && p.Votes == nil && !p.shrinking() && p.CRules == nil && !p.throttled()}, // beside a C daemon, a service waits for all disks
		{d.failedNode, redundant || p.Service.Arbiter > 0},
		{d.majorityRestart, durable && plain && !p.WaitForAll},
		{d.shrinking, !leases && plain && p.Nodes == 3 && d.has("majority")},
		{d.successiveFailures, plain && p.Nodes >= 4 && p.LastManStandingMs > 0 && !d.has("admin")}, // a reload expects all votes again
		{d.forgottenOption, durable && p.Nodes >= 3},
		{d.catchUp, durable && p.Nodes <= 5 && plain && !p.throttled()},
		{d.pair, p.TwoNode && !p.Service.Fencing},
		{d.sickDisks, leases && plain},
		{d.distantNodes, leases && plain && !p.throttled()},
		{d.busyHosts, leases && plain && p.Nodes == 3},
	} {
		if script.suits {
			suitable = append(suitable, script.write)
		}
	}
	if len(suitable) == 0 {
		suitable = append(suitable, d.rollingReplacement)
	}
	pick(d.Rand, suitable...)()
	d.harmlessChanges()
}

// rollingReplacement replaces the service live on each node in turn, which suits any cluster.
func (d *draw) rollingReplacement() {
	nodes := d.someNodes(d.p.Nodes)
	d.wait(500*time.Millisecond, time.Second)
	d.add(Fault{Kind: "expect progress", Time: maxPause, For: time.Duration(d.p.Nodes) * maxPause}, nodes...)
	for _, node := range nodes {
		d.add(Fault{Kind: "replace service"}, node)
		d.p.Trouble += maxPause
	}
}

// add appends a fault of each of the nodes at the present end of the story.
func (d *draw) add(f Fault, nodes ...int) {
	for _, f.Node = range nodes {
		f.At = d.p.Trouble
		d.p.Story = append(d.p.Story, f)
	}
}

// wait advances the end of the story.
func (d *draw) wait(lo, hi time.Duration) { d.p.Trouble += between(d.Rand, lo, hi) }

// expectService requires progress and, with leases, that the nodes keep them.
func (d *draw) expectService(nodes []int, pause, duration time.Duration) {
	d.add(Fault{Kind: "expect progress", Time: pause, For: duration}, nodes...)
	if d.p.Service.State == stateLeases {
		d.add(Fault{Kind: "expect lease", For: duration}, nodes...)
	}
}

// split returns a minority and the other nodes.
func (d *draw) split() (minority, majority []int) {
	nodes, n := d.someNodes(d.p.Nodes), 1+d.IntN((d.p.Nodes-1)/2)
	return nodes[:n], nodes[n:]
}

// sickMinority has faults of disks and processes, with restarts that begin new rounds.
func (d *draw) sickMinority() {
	sick, healthy := d.split()
	d.wait(500*time.Millisecond, time.Second)
	duration := pick(d.Rand, 7*time.Second, 7*time.Second, 7*time.Second, watchdogTimeout+5*time.Second)
	end := d.p.Trouble + duration
	d.expectService(healthy, maxPause, duration)
	for _, node := range sick {
		name := pick(d.Rand, "hung disk", "hung disk", "slow flush", "write errors", "pause service", "unkillable service")
		d.add(Fault{Kind: name, Time: between(d.Rand, 100*time.Millisecond, 5*time.Second), For: untilHealed}, node)
	}
	d.wait(time.Millisecond, 3*time.Second)
	name := pick(d.Rand, "kill service", "replace service", "wipe disk", "damage record", "foreign copy", "set clock back")
	d.add(Fault{Kind: name, From: true, For: d.exp(500 * time.Millisecond)}, sick[0])
	d.p.Trouble = end
}

// failedNode has one failure that changes the ring.
func (d *draw) failedNode() {
	p := d.p
	name := pick(d.Rand, "power cut", "stop node", "partition", "freeze node")
	if p.Service.Arbiter > 0 { // the arbiter waits for any daemon that is alive
		name = "power cut"
	}
	pause := p.ringRecovery() + p.Service.Arbiter + maxPause
	if p.Service.Fencing {
		pause += switchTime + time.Second
	}
	nodes := d.someNodes(p.Nodes)
	d.wait(time.Second, 2*time.Second)
	d.expectService(nodes[1:], pause, pause+3*time.Second)
	d.add(Fault{Kind: name, Groups: [][]int{nodes[:1], nodes[1:]}, For: untilHealed}, nodes[0])
	p.Trouble += pause + 3*time.Second
}

// sickDisks has faults of any number of disks during a membership change. Leases must not depend on a disk.
func (d *draw) sickDisks() {
	const duration = 8 * time.Second
	nodes := d.someNodes(d.p.Nodes)
	d.wait(500*time.Millisecond, time.Second)
	for _, node := range d.someNodes(1 + d.IntN(d.p.Nodes)) {
		d.add(Fault{Kind: pick(d.Rand, "hung disk", "slow flush", "write errors"), Time: 6 * time.Second, For: untilHealed}, node)
	}
	d.add(Fault{Kind: pick(d.Rand, "power cut", "stop node", "kill service"), For: d.exp(duration)}, nodes[0])
	d.add(Fault{Kind: "expect lease", For: duration}, nodes[1:]...)
	d.p.Trouble += duration
}

// distantNodes has the failure of a node in a ring whose token rotation takes up to a 25th of its timeout.
func (d *draw) distantNodes() {
	d.p.TokenMs = []int{pick(d.Rand, 1000, 3000, 10000)}
	d.slowLinks(25)
	d.wait(d.p.ringRecovery()/2, d.p.ringRecovery())
	d.p.Trouble += d.isolateNode()
}

// busyHosts has the failure of a node while daemons and services pause for up to a sixth of the token timeout.
func (d *draw) busyHosts() {
	p := d.p
	p.TokenMs = []int{3600}
	pauseUntil := func(end time.Duration) {
		for p.Trouble < end {
			pause := between(d.Rand, time.Millisecond, 600*time.Millisecond)
			d.add(Fault{Kind: pick(d.Rand, "freeze node", "pause service", "pause"), For: pause, Time: pause}, d.someNodes(1+d.IntN(p.Nodes))...)
			d.wait(2*pause, 4*pause)
		}
	}
	d.wait(500*time.Millisecond, time.Second)
	pauseUntil(3 * time.Second)
	pauseUntil(p.Trouble + d.isolateNode())
}

// isolateNode cuts one node off. The others must keep their leases for the time that it returns.
func (d *draw) isolateNode() time.Duration {
	d.p.ClientStep = 50 * time.Millisecond // an owner polls its lease in these steps
	nodes, duration := d.someNodes(d.p.Nodes), 2*d.p.ringRecovery()+maxPause
	d.add(Fault{Kind: "partition", Groups: [][]int{nodes[:1], nodes[1:]}, For: untilHealed}, nodes[0])
	d.add(Fault{Kind: "expect lease", For: duration}, nodes[1:]...)
	return duration
}

// majorityRestart stops all nodes in any order, and starts any majority.
func (d *draw) majorityRestart() {
	for _, node := range d.someNodes(d.p.Nodes) {
		d.wait(time.Millisecond, 2*time.Second)
		d.add(Fault{Kind: "stop node", For: untilHealed}, node)
	}
	d.p.Trouble += 30 * time.Second
	_, majority := d.split()
	for _, node := range majority {
		d.wait(time.Millisecond, time.Second)
		d.add(Fault{Kind: "start node"}, node)
	}
	d.expectRecovery(majority)
}

// forgottenOption restarts all nodes without durability while some disks lag. The option returns node by node.
func (d *draw) forgottenOption() {
	const longest = 6 * time.Second
	lagging, _ := d.split()
	d.wait(500*time.Millisecond, time.Second)
	d.add(Fault{Kind: "hung disk", For: time.Second + time.Millisecond}, lagging...)
	d.p.Trouble += time.Second
	nodes := d.someNodes(d.p.Nodes)
	for _, node := range nodes {
		d.add(Fault{Kind: "forget durability", For: between(d.Rand, time.Millisecond, longest)}, node)
	}
	d.p.Trouble += longest
	d.expectRecovery(nodes)
}

// expectRecovery ends a story. The nodes must serve once their ring has formed.
func (d *draw) expectRecovery(nodes []int) {
	pause := 2*d.p.ringRecovery() + maxPause
	d.expectService(nodes, pause, pause+time.Second)
	d.p.Trouble += pause + time.Second
}

// shrinking reduces three nodes to a two_node cluster, of which one then stops.
func (d *draw) shrinking() {
	d.p.TwoNode = true
	nodes := d.someNodes(3)
	for i, name := range []string{"stop node", "shrink cluster", "stop node"} {
		d.wait(2*time.Second, 3*time.Second)
		d.add(Fault{Kind: name, For: untilHealed}, nodes[i/2])
	}
	d.expectRecovery(nodes[2:])
}

// pair has two_node without fencing. One node stops, or fails and is confirmed to be down. The other may then restart its service.
func (d *draw) pair() {
	p := d.p
	p.FaultFor = untilHealed
	nodes := d.someNodes(2)
	d.wait(time.Second, 2*time.Second)
	if d.oneIn(2) {
		d.add(Fault{Kind: "stop node", For: untilHealed}, nodes[0])
		d.expectService(nodes[1:], maxPause, 2*p.ringRecovery()+maxPause)
	} else {
		d.add(Fault{Kind: "power cut", For: untilHealed}, nodes[0])
		p.Trouble += 2 * p.ringRecovery()
		d.add(Fault{Kind: "confirm"}, nodes[1])
	}
	lease := 2*p.ringRecovery() + 2*maxPause
	if p.Trouble += lease; p.Service.State != stateMemory && d.oneIn(2) {
		d.add(Fault{Kind: "kill service", For: time.Millisecond}, nodes[1])
		p.Trouble += lease
	}
	d.add(Fault{Kind: "expect progress", Time: maxPause, For: 2 * maxPause}, nodes[1])
	p.Trouble += 2 * maxPause
}

// successiveFailures leaves two nodes of a cluster with last_man_standing.
func (d *draw) successiveFailures() {
	p := d.p
	nodes, pause := d.someNodes(p.Nodes), p.ringRecovery()+maxPause
	interval := pause + time.Duration(p.LastManStandingMs)*time.Millisecond
	d.wait(time.Second, 2*time.Second)
	d.expectService(nodes[:2], pause, time.Duration(p.Nodes-2)*interval)
	for _, node := range nodes[2:] {
		d.add(Fault{Kind: pick(d.Rand, "power cut", "stop node"), For: untilHealed}, node)
		p.Trouble += interval
	}
}

// catchUp lets one node miss a small part of a large state.
func (d *draw) catchUp() {
	p := d.p
	p.Service.Padding = len(noise)
	nodes, absence := d.someNodes(p.Nodes), between(d.Rand, time.Second, 4*time.Second)
	d.wait(500*time.Millisecond, time.Second)
	name := pick(d.Rand, "power cut", "stop node", "kill service", "partition")
	d.add(Fault{Kind: name, Groups: [][]int{nodes[:1], nodes[1:]}, For: absence}, nodes[0])
	p.Trouble += absence
	d.add(Fault{Kind: "expect catch up", For: untilHealed}, nodes[0])
}
