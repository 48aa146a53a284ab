package simnet

import (
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
)

// ID names a host.
type ID uint32

// AllLinks stands for every link in a [Way].
const AllLinks = -1

// Way is a direction of a link.
type Way struct {
	Link     int
	From, To ID
}

// Conditions are how a way behaves. Probabilities are between 0 and 1.
type Conditions struct {
	// Delay is the least time under way. Up to Jitter is added, evenly distributed.
	Delay, Jitter time.Duration
	// Loss, Duplicate and Reorder are the parts of the datagrams that are lost, arrive twice, or are overtaken. A
	// datagram that is overtaken takes up to ReorderBy longer.
	Loss, Duplicate, Reorder float64
	ReorderBy                time.Duration
	// MTU is the size in bytes of the largest packet that passes without being fragmented. 0 is no limit.
	MTU int
}

// DefaultQueue is the number of datagrams that the queue of a socket holds. A receive buffer of 2179072 bytes holds about as
// many full frames.
const DefaultQueue = 1500

// direction is the state of a way.
type direction struct {
	way        Way
	conditions *Conditions // nil: those of the network
	cut        bool
	last       clock.Instant // arrival of the last datagram that kept the order
}

// Network connects hosts. The zero value is not usable; see New.
type Network struct {
	world   *simloop.World
	rnd     *rand.Rand
	usual   Conditions
	queue   int
	answers bool
	hosts   []*Host // in the order in which they were added
	addrs   map[netip.Addr]*iface
	ways    map[Way]*direction
	group   map[ID]int // of a partition; nil without one
	tap     func(w Way, datagram []byte)
	drop    func(w Way, datagram []byte) bool

	distance func(Way) time.Duration

	free [][]byte
	idle []*datagram
}

// New returns a network without hosts. All its chance comes from seed.
func New(world *simloop.World, seed uint64, c Conditions) *Network {
	return &Network{
		world: world,
		rnd:   rand.New(rand.NewPCG(seed, 0x6d656d6e6574)),
		usual: c,
		queue: DefaultQueue,
		addrs: make(map[netip.Addr]*iface),
		ways:  make(map[Way]*direction),
	}
}

// SetConditions changes the conditions of all ways that have none of their own.
func (n *Network) SetConditions(c Conditions) { n.usual = c }

// SetDistances adds a propagation delay to each way, whatever its conditions. Heal does not remove it.
func (n *Network) SetDistances(distance func(Way) time.Duration) { n.distance = distance }

// SetWay gives a way conditions of its own; nil takes them away.
func (n *Network) SetWay(w Way, c *Conditions) {
	n.each(w, func(d *direction) { d.conditions = c })
}

// SetQueue changes the size of the receive queues, in datagrams.
func (n *Network) SetQueue(datagrams int) { n.queue = datagrams }

// SetAnswers says whether senders are told that a port is closed or a datagram too large for the way (ICMP). At first
// they are not, as behind a firewall.
func (n *Network) SetAnswers(answers bool) { n.answers = answers }

// Tap calls fn for every datagram that is sent, for each way of a multicast, before its fate is decided. The datagram is
// valid during the call.
func (n *Network) Tap(fn func(w Way, datagram []byte)) { n.tap = fn }

// Drop loses the datagrams for which fn returns true; nil ends it.
func (n *Network) Drop(fn func(w Way, datagram []byte) bool) { n.drop = fn }

// Cut stops a way, or with false restores it.
func (n *Network) Cut(w Way, cut bool) {
	n.each(w, func(d *direction) { d.cut = cut })
}

// Partition splits the hosts on all links: datagrams pass only within a group. A host in no group is alone. It replaces an
// earlier partition, and comes on top of cuts.
func (n *Network) Partition(groups ...[]ID) {
	n.group = make(map[ID]int)
	for i, g := range groups {
		for _, id := range g {
			n.group[id] = i + 1
		}
	}
}

// Join ends the partition; cuts remain.
func (n *Network) Join() { n.group = nil }

// Heal ends the partition and all cuts.
func (n *Network) Heal() {
	n.group = nil
	for _, d := range n.ways {
		d.cut = false
	}
}

// each calls fn for the directions that a way stands for.
func (n *Network) each(w Way, fn func(*direction)) {
	if w.Link != AllLinks {
		fn(n.direction(w))
		return
	}
	for _, h := range n.hosts {
		if h.id == w.From {
			for link := range h.ifaces {
				fn(n.direction(Way{link, w.From, w.To}))
			}
		}
	}
}

func (n *Network) direction(w Way) *direction {
	d := n.ways[w]
	if d == nil {
		d = &direction{way: w}
		n.ways[w] = d
	}
	return d
}

// passes reports whether a way is open.
func (n *Network) passes(d *direction) bool {
	return !d.cut && (n.group == nil || n.group[d.way.From] != 0 && n.group[d.way.From] == n.group[d.way.To])
}

func (n *Network) chance(p float64) bool { return p > 0 && n.rnd.Float64() < p }

func (n *Network) upTo(d time.Duration) time.Duration {
	if d <= 0 {
		return 0
	}
	return time.Duration(n.rnd.Int64N(int64(d) + 1))
}
