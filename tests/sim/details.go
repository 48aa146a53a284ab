package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// This file draws the details of the options that describe a cluster and its load.

// timed reports whether the checkers limit times while the faults last. These limits assume equal timeouts and accurate clocks.
func (d *draw) timed() bool { return d.has("lasting passing staged race large") }

// busy reports whether the run can afford a heavy load: it takes seconds, and has no service.
func (d *draw) busy() bool { return d.has("random") && d.has("service=none") }

func (d *draw) oneIn(n int) bool { return d.IntN(n) == 0 }

// someNodes returns n different nodes.
func (d *draw) someNodes(n int) []int {
	nodes := d.Perm(d.p.Nodes)[:n]
	for i := range nodes {
		nodes[i]++
	}
	return nodes
}

// properSubset returns some nodes in ascending order, but not all of several.
func (d *draw) properSubset() []int {
	return slices.Sorted(slices.Values(d.someNodes(1 + d.IntN(max(d.p.Nodes-1, 1)))))
}

func nodes(n int) func(*draw)                { return func(d *draw) { d.p.Nodes = n } }
func links(n int) func(*draw)                { return func(d *draw) { d.p.Links = n } }
func transportNamed(name string) func(*draw) { return func(d *draw) { d.p.Transport = name } }

func (d *draw) fewNodes() {
	if d.p.Nodes = 2; d.oneIn(2) && d.has("random") && d.has("majority wait_for_all") {
		d.p.Nodes = 1
	}
}

func (d *draw) manyNodes() {
	switch d.p.Nodes = pick(d.Rand, 5, 5, 5, 5, 6, 6, 7); {
	case !d.busy():
	case d.oneIn(80):
		d.p.Nodes = 17 + d.IntN(16)
	case d.oneIn(7):
		d.p.Nodes = 8 + d.IntN(9)
	}
}

// lastManStanding mostly sets wait_for_all too, which votequorum(5) requires with it.
func (d *draw) lastManStanding() {
	d.p.LastManStandingMs, d.p.WaitForAll = pick(d.Rand, 500, 1000, 2000), d.oneIn(2) || d.timed()
}

// votes applies the quorum options that depend on the number of nodes.
func (d *draw) votes() {
	switch p := d.p; {
	case d.has("allow_downscale"):
		p.Expected = p.Nodes/2 + 1
	case d.has("weighted"):
		p.Votes = slices.Repeat([]int{1}, p.Nodes)
		p.Votes[d.IntN(p.Nodes)] = pick(d.Rand, 2, p.Nodes)
	case d.has("qdevice") && p.Nodes%2 == 0 && d.has("random staged") && !d.has("service=none"):
		p.Service.Arbiter = between(d.Rand, 100*time.Millisecond, arbiterTimeout-time.Second)
	case d.has("qdevice"):
		s := faults.Scenario{Nodes: p.Nodes}
		s.DrawDevice(d.Rand)
		p.Device, p.DeviceVotes = s.Device, s.DeviceVotes()
	}
}

func (d *draw) token() {
	if d.has("large") {
		d.largeToken()
		return
	}
	token := pick(d.Rand, 300, 500, 500, 1000, 1000, 3000)
	if d.has(filterLasting) { // as on the real clusters of make compare
		s := faults.Scenario{Nodes: d.p.Nodes, Token: pick(d.Rand, time.Second, 3*time.Second)}
		token = int(s.TokenTimeout().Milliseconds())
	} else if !d.has("service=none") {
		token = min(token, 1000)
	}
	d.p.TokenMs = slices.Repeat([]int{token}, d.p.Nodes)
	d.p.ColdStart = d.oneIn(2) || d.timed()
}

// hop is each node's share of the token timeout. A token that cannot come round in time makes no ring.
func (p *Plan) hop() time.Duration {
	return time.Duration(slices.Min(p.TokenMs)) * time.Millisecond / time.Duration(p.Nodes)
}

func (d *draw) network() {
	p, shortest := d.p, 100*time.Microsecond
	if !d.has("service=none") { // idle rotations would take most of the CPU time
		shortest = 500 * time.Microsecond
	}
	delay := min(between(d.Rand, shortest, 4*time.Millisecond), p.hop()/8)
	p.Calm = simnet.Conditions{Delay: delay, Jitter: delay / time.Duration(pick(d.Rand, 1, 2, 10))}
	p.Rough = p.Calm
	if !d.has("service=none") {
		p.Rough.Loss = pick(d.Rand, 0.05, 0.15, 0.3)
	} else if d.oneIn(2) {
		p.Rough.Loss = pick(d.Rand, 0.001, 0.01, 0.05, 0.15, 0.3)
	}
	if d.oneIn(2) {
		p.Rough.Duplicate = pick(d.Rand, 0.01, 0.1, 0.5)
	}
	if d.oneIn(2) {
		p.Rough.Reorder, p.Rough.ReorderBy = pick(d.Rand, 0.01, 0.1, 0.5), between(d.Rand, time.Millisecond, 300*time.Millisecond)
	}
	if d.oneIn(3) {
		p.Rough.Jitter = between(d.Rand, time.Millisecond, 100*time.Millisecond)
	}
}

func (d *draw) sites() {
	for range d.p.Nodes {
		d.p.Sites = append(d.p.Sites, pick(d.Rand, 0, 0, 1, 1, 2))
	}
	d.p.Distance = min(between(d.Rand, time.Millisecond, 10*time.Millisecond), d.p.hop()/16)
}

// skew gives the nodes different clock rates, scheduling delays and token timeouts.
func (d *draw) skew() {
	p, spread, latest := d.p, pick(d.Rand, 0.01, 0.1, 0.4), 50*time.Millisecond
	uneven := d.oneIn(2) && d.busy()
	if d.timed() || !d.has("service=none") {
		spread, latest = 0.01, 2*time.Millisecond
	}
	if d.oneIn(2) {
		p.Late = min(between(d.Rand, 100*time.Microsecond, latest).Round(time.Microsecond), p.hop()/4)
	}
	for i := range p.Nodes {
		if p.Rates = append(p.Rates, 1+math.Round((d.Float64()-0.5)*spread*1000)/1000); uneven {
			p.TokenMs[i] = p.TokenMs[i] * (10 + d.IntN(11)) / 10
		}
	}
}

// tuning sets keys of the section totem on all nodes.
func (d *draw) tuning() {
	p := d.p
	if d.oneIn(2) {
		p.WindowSize, p.MaxMessages = pick(d.Rand, 10, 20, 300), pick(d.Rand, 1, 5, 60)
	}
	p.NetMTU, p.MissCount, p.SendJoinMs = pick(d.Rand, 0, 0, 250, 600), pick(d.Rand, 0, 1, 2, 10), pick(d.Rand, 0, 10, 80)
	if p.CancelHold = d.oneIn(2); d.oneIn(2) && !d.timed() { // it replaces the token timeout
		p.Heartbeat = 2
	}
}

// ownSettings gives single nodes keys on which a ring need not agree.
func (d *draw) ownSettings() {
	d.p.Own = make([]string, d.p.Nodes)
	for _, node := range d.properSubset() {
		var list []string
		for _, s := range []struct {
			key    string
			values []int
		}{
			{"max_messages", []int{3, 17, 50}}, {"window_size", []int{20, 50, 200}}, {"netmtu", []int{250, 600, 1500}},
			{"miss_count_const", []int{1, 5, 20}}, {"join", []int{30, 50, 200}}, {"send_join", []int{10, 100}},
			{"merge", []int{50, 200, 1000}}, {"seqno_unchanged_const", []int{2, 30, 100}},
			{"token_retransmits_before_loss_const", []int{2, 4, 6}}, {"fail_recv_const", []int{500, 2500}},
		} {
			if d.oneIn(3) {
				list = append(list, fmt.Sprintf("%s: %d", s.key, pick(d.Rand, s.values...)))
			}
		}
		d.p.Own[node-1] = cmp.Or(strings.Join(list, "; "), "max_messages: 17")
	}
	for d.p.Own[len(d.p.Own)-1] == "" { // as the text form has it
		d.p.Own = d.p.Own[:len(d.p.Own)-1]
	}
}

// throttled reports whether the keys leave the ring little throughput.
func (p *Plan) throttled() bool { return p.NetMTU > 0 || p.MaxMessages == 1 || len(p.Own) > 0 }

// wraparound starts the sequence numbers of messages, and sometimes of rings, just below a power of two.
func (d *draw) wraparound() {
	d.p.StartSeq = pick(d.Rand, uint32(0xffffff00), 0xfffffff0, 0xffffffff, 0x7ffffff0, 0x7fffff00)
	if d.oneIn(2) {
		d.p.StoredSeq = pick(d.Rand, uint64(1)<<32-9, 1<<32-2, 1<<31-3, 1<<63-5, 1<<40, 1<<64-1<<33)
	}
}

func (d *draw) buggify() {
	if d.p.Buggify = pick(d.Rand, 0.002, 0.01, 0.05, 0.2); d.timed() { // rare paths cost rotations
		d.p.Buggify = min(d.p.Buggify, 0.01)
	}
}

func (d *draw) upgrades() {
	if d.p.ReplaceEvery = 300 * time.Millisecond; !d.busy() {
		d.p.ReplaceEvery = between(d.Rand, time.Second, 10*time.Second)
	}
}

// load sets how often clients and observers send.
func (d *draw) load() {
	p := d.p
	p.ClientStep, p.Burst = between(d.Rand, 50*time.Millisecond, 2*time.Second), pick(d.Rand, 1, 1, 1, 3, 3, 10)
	p.SpyEvery = between(d.Rand, 100*time.Millisecond, 2*time.Second)
	switch {
	case !d.busy():
		p.ClientStep, p.Burst, p.SpyEvery = 5*time.Second, 1, 3*time.Second
	case p.Nodes > 8:
		p.ClientStep *= time.Duration(p.Nodes / 4)
	case p.throttled(): // what is queued when the faults end must be sent within the bound
		p.ClientStep = max(p.ClientStep, 150*time.Millisecond)
	case p.Nodes <= 5 && p.WindowSize == 0 && p.Late == 0 && p.Distance == 0 && d.oneIn(6):
		// Constant messages and late retransmit requests leave gaps and half-sent messages at the end of each ring.
		p.SpyEvery, p.MissCount = between(d.Rand, time.Millisecond, 10*time.Millisecond), pick(d.Rand, 5, 15)
		p.Calm.Delay, p.Calm.Jitter = min(p.Calm.Delay, time.Millisecond), min(p.Calm.Jitter, time.Millisecond)
		p.Rough.Loss, p.Faults["rough network"] = pick(d.Rand, 0.1, 0.3), 4
	}
}

// groupClients adds clients that join and leave process groups, and send.
func (d *draw) groupClients() {
	p := d.p
	p.Clients, p.Groups, p.Reuse = 1, pick(d.Rand, 1, 1, 1, 2), d.oneIn(3)
	p.Leave, p.Die, p.Slow = pick(d.Rand, 0, 0.01, 0.05), pick(d.Rand, 0, 0.01, 0.05), pick(d.Rand, 0, 0, 0.02)
	p.SlowFor, p.MaxSize = between(d.Rand, 100*time.Millisecond, 5*time.Second), 300
	if !d.busy() {
		return
	}
	p.Clients, p.MaxSize = pick(d.Rand, 1, 1, 1, 2, 3), pick(d.Rand, 64, 300, 1500, 8000)
	if p.Large, p.LargeSize = pick(d.Rand, 0, 0, 0, 0.01, 0.05), 100<<10; p.throttled() {
		p.MaxSize, p.LargeSize = min(p.MaxSize, 1500), 6<<10
	}
}

// safe also makes the observers send often, so that faults find safe messages in flight.
func (d *draw) safe() {
	p := d.p
	if p.SafeEvery = pick(d.Rand, 1, 2, 5); !d.busy() {
		p.SpyEvery = 500 * time.Millisecond
	} else if p.Nodes <= 8 && p.MaxMessages != 1 { // one frame per visit cannot carry that load
		p.SpyEvery = min(p.SpyEvery, between(d.Rand, 20*time.Millisecond, 300*time.Millisecond))
	}
}
