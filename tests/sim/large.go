package sim

import (
	"time"

	"github.com/corosync-go/corosync/tests/internal/clients"
)

// The events of a large ring, as options and plans name them.
const (
	eventLoss      = "loss"
	eventRack      = "rack"
	eventSwitch    = "switch"
	eventColdStart = "cold-start"
	eventRolling   = "rolling-upgrade"
)

// EventPlan is the one thing that happens to a large ring, under [Plan.Traffic].
type EventPlan struct {
	Name string
	// For is how long packets are lost as in [Plan.Rough], the rack is away, or no port of the switch works.
	For time.Duration
	// Spread is the time within which the ports return, the hosts boot, or the daemons are upgraded live.
	Spread time.Duration
	// Resolve is how much later than its two ports a path works at most. ARP repeats its requests once a second.
	Resolve time.Duration
	// Count nodes from Node on are in the rack, or are restarted.
	Node, Count int
	// Restart cuts the power of the rack instead of its uplink, or restarts the daemons instead of upgrading them live.
	Restart bool
}

// pingRound is the number of packets under way when all nodes of a large ring ping each other at once. They are no storm.
func (p *Plan) pingRound() int {
	if p.Event.Name == "" || p.Transport != "knet" {
		return 0
	}
	return p.Nodes * p.Nodes * max(p.Links, 1)
}

// largeRun is a cluster during an event.
type largeRun struct {
	episode
	EventPlan
	traffic []*trafficClient
	// outages has the period, if any, for which the others may evict a node.
	outages map[uint32]*outage
}

var largeEvents = map[string]func(*largeRun){
	eventLoss: (*largeRun).losePackets, eventRack: (*largeRun).loseRack, eventSwitch: (*largeRun).restartSwitch,
	eventColdStart: func(*largeRun) {}, eventRolling: (*largeRun).upgradeInTurn,
}

func (c *Cluster) runEvent() *Result {
	r := &largeRun{episode: episode{Cluster: c, unplugged: map[*host]bool{}, links: c.net}, EventPlan: c.Plan.Event, outages: map[uint32]*outage{}}
	happen := largeEvents[r.Name]
	if happen == nil {
		c.violate("plan", "no event is called %q", r.Name)
		return c.result()
	}
	c.faults["large ring: "+r.Name]++
	c.applies(checkAvailability, exemption{true, "the run ends early"})
	if !r.form() {
		return c.Judge()
	}
	r.traffic = c.startTrafficBy(c.Plan.Traffic, func() time.Duration { return r.within(c.Plan.Traffic.Interval) })
	run, packets := clients.Run{From: c.elapsed()}, c.packets
	c.run(c.Plan.Traffic.Interval)
	c.Trouble()
	c.log(nil, "event", "%s", r.Name)
	happen(r)
	c.run(c.Plan.Traffic.Interval)
	run.To = c.elapsed()
	if r.Name == eventColdStart {
		packets = 0
	}
	c.availability.packets = c.packets - packets
	c.Heal()
	c.Settle()
	r.judgeEvictions()
	r.judgeClients(run)
	return c.Judge()
}

// form boots the hosts, and reports whether they have become one ring.
func (r *largeRun) form() bool {
	if r.Name == eventColdStart {
		r.inRandomOrder((*host).boot)
	}
	r.Start()
	r.Clients()
	if r.Name == eventColdStart {
		r.expectOneRing(mergeLimit, "the last host has booted")
	}
	if !r.runUntil(r.bound(), r.formed) {
		r.violate("liveness", "the cluster does not form: %s", r.rings())
		return false
	}
	return true
}

// inRandomOrder calls fn for each host, at even intervals within Spread. It returns with the last call.
func (r *largeRun) inRandomOrder(fn func(*host)) {
	for _, i := range r.rnd.Perm(len(r.hosts)) {
		r.run(r.Spread / time.Duration(len(r.hosts)))
		fn(r.hosts[i])
	}
}

// chosen returns the hosts that Node and Count name.
func (r *largeRun) chosen() (hosts []*host) {
	for i := range r.Count {
		hosts = append(hosts, r.hosts[(max(r.Node, 1)-1+i)%len(r.hosts)])
	}
	return hosts
}

func (r *largeRun) losePackets() {
	r.forbidQuarantine()
	end := r.rough(nil, nil)
	r.run(r.For)
	end()
}

func (r *largeRun) loseRack() {
	var rack []int
	for _, h := range r.chosen() {
		rack = append(rack, int(h.id))
		if r.startOutage(h); r.Restart {
			r.powerOff(h)
		}
	}
	var rest []int
	for _, h := range r.hosts {
		if r.outages[uint32(h.id)] == nil {
			rest = append(rest, int(h.id))
		}
	}
	from, reconnect := r.elapsed(), r.partition(nil, &Fault{Groups: [][]int{rest, rack}})
	if r.For >= r.Plan.scenario().FailureTimeout()+mergeLimit {
		r.expectRingOf(rest)
	}
	r.run(max(from+r.For-r.elapsed(), 0))
	reconnect()
	for _, h := range r.chosen() {
		h.reboot()
		r.endOutage(h)
	}
	r.expectOneRing(r.Plan.scenario().FailureTimeout()+mergeLimit, "the rack has returned")
}

// powerOff ends a daemon without a crash notification. To the client models, it no longer responds.
func (r *largeRun) powerOff(h *host) {
	if h.up() {
		h.proc.guardian = nil
		h.proc.kill("power cut")
		r.traffic[h.id-1].record(clients.Event{Kind: clients.Paused})
	}
}

func (r *largeRun) restartSwitch() {
	for _, h := range r.hosts {
		r.unplug(h, true)
		r.startOutage(h)
	}
	r.run(r.For)
	r.inRandomOrder(func(h *host) {
		r.unplugged[h] = false
		for _, o := range r.hosts {
			if o != h && !r.unplugged[o] {
				r.world.After(r.within(r.Resolve), func() {
					r.links.Cut(h.id, o.id, false)
					r.links.Cut(o.id, h.id, false)
				})
			}
		}
		r.world.After(r.Resolve, func() { r.endOutage(h) })
	})
	r.expectOneRing(mergeLimit, "the last port has returned")
}

// within returns a random duration up to d.
func (r *largeRun) within(d time.Duration) time.Duration {
	return time.Duration(r.rnd.Float64() * float64(d))
}

// handOverPatience is how long the real daemon waits for a moment at which it can hand over.
const handOverPatience = 20 * time.Second

func (r *largeRun) upgradeInTurn() {
	if r.Restart {
		r.restartInTurn()
		return
	}
	rings, replaced := r.configurations, r.faults["replaced"]
	r.inRandomOrder(func(h *host) {
		if h.up() {
			h.proc.replace(int(handOverPatience / replaceAgain))
		}
	})
	r.runUntil(handOverPatience, func() bool { return r.faults["replaced"]-replaced == len(r.hosts) })
	r.run(time.Second)
	if n := r.faults["replaced"] - replaced; n < len(r.hosts) {
		r.violate("handover", "only %d of %d daemons were upgraded", n, len(r.hosts))
	}
	if r.configurations != rings {
		r.violate("handover", "a rolling live upgrade has changed the ring: %s", r.rings())
	}
}

// restartInTurn stops each daemon once the previous one is a member again.
func (r *largeRun) restartInTurn() {
	for _, h := range r.chosen() {
		r.startOutage(h)
		r.leave(h, &Fault{})
		if !r.runUntil(r.bound(), func() bool { return !h.up() }) {
			r.violate("liveness", "%v does not stop", h)
			return
		}
		r.traffic[h.id-1].record(clients.Event{Kind: clients.Paused})
		r.run(r.For)
		h.reboot()
		r.endOutage(h)
		r.expectOneRing(mergeLimit, h.String()+" has restarted")
	}
}
