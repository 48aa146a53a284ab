package replicatest

import (
	"bytes"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Cluster is a number of nodes, each with one member. Use New, and fill in the functions before Start.
type Cluster struct {
	R *rand.Rand
	// New returns the state of a member that starts.
	New func(n *Node) replica.State
	// Answer and Lost are those of replica.Host, for the clients of a node. Died says that its process is gone.
	Answer func(n *Node, c replica.Client, number uint64, answer []byte)
	Lost   func(n *Node)
	Died   func(n *Node)
	// Fail ends the test.
	Fail func(text string)
	// Leader gives quorum to the part with the first node, which never dies. Otherwise a majority has it.
	Leader bool
	// TwoNode gives quorum to every part, as two_node does without fencing. Diverged, optional, gets what is set aside then.
	TwoNode  bool
	Diverged func(n *Node, snapshot []byte)
	// Overlap lets any processes die at any time, also all at once. Otherwise a majority keeps what was agreed on.
	Overlap bool
	// Durable and Ephemeral are as in replica.Options.
	Durable, Ephemeral bool
	// Volatile, optional, selects nodes that are not durable although Durable is set.
	Volatile func(n *Node) bool
	// Runs, optional, selects the nodes that have the service. The others only vote.
	Runs func(n *Node) bool
	// Protocol1, optional, says whether a process that starts is of release 06049e7.
	Protocol1 func(n *Node) bool
	// Protocol2, optional, says the same for release 1bd4f04.
	Protocol2 func(n *Node) bool

	Nodes []*Node
	parts [][]*Node // each with its own ring
	next  uint32    // process
	steps int
	text  []string // what has happened
	// core had all that was agreed on when the cluster was last at rest. While a majority of it lives, nothing may be lost.
	core map[*Node]replica.Member
}

// New returns the cluster of a seed.
func New(t *testing.T, seed int64) *Cluster {
	return &Cluster{R: rand.New(rand.NewSource(seed)), Fail: func(text string) { t.Fatalf("seed %d: %s", seed, text) }}
}

// Node is a place for a member.
type Node struct {
	ID      uint32
	Machine *replica.Machine // nil: no process
	State   replica.State

	c     *Cluster
	self  replica.Member
	queue [][]byte
	seen  []replica.Member
	ring  uint64   // the highest number it has seen
	place uint64   // of the last message
	nodes []uint32 // of the ring
	disk  disk
}

// host is what a machine sees.
type host struct{ *Node }

func (h host) Send(msg []byte) { h.queue = append(h.queue, msg) }

func (h host) Answer(c replica.Client, number uint64, answer []byte) {
	h.c.Answer(h.Node, c, number, answer)
}

func (h host) Lost() {
	h.c.Say("%v has lost", h.self)
	h.c.Lost(h.Node)
}

func (h host) Random() uint64 { return h.c.R.Uint64() }

// Say notes what happens, for the case of a failure.
func (c *Cluster) Say(format string, args ...any) {
	c.text = append(c.text, fmt.Sprintf(format, args...))
}

// Failf ends the test, with what has happened last.
func (c *Cluster) Failf(format string, args ...any) {
	const last = 100
	c.Fail(fmt.Sprintf(format, args...) + "\n" + strings.Join(c.text[max(0, len(c.text)-last):], "\n"))
}

// OneClient gives each node one client. fresh makes a new one in its place, and number is that of the present one.
func (c *Cluster) OneClient(fresh func(*Node), number func(*Node) uint64, state func(*Node) replica.State) {
	c.Died = fresh
	c.Lost = func(n *Node) {
		n.Machine.Leave(number(n))
		fresh(n)
	}
	c.New = func(n *Node) replica.State {
		fresh(n)
		return state(n)
	}
}

// Run takes a number of steps, lets the cluster heal, and looks at it every hundred steps and in the end. Clients act in one of share steps.
func (c *Cluster) Run(steps, share int, act, look func()) {
	for i := range steps {
		if c.R.Intn(share) == 0 {
			act()
		} else {
			c.Step()
		}
		if i%100 == 0 {
			look()
		}
	}
	c.Heal()
	look()
}

// Start starts n nodes, and lets them form a ring.
func (c *Cluster) Start(n int) {
	for i := range n {
		node := &Node{ID: uint32(i + 1), c: c}
		c.Nodes = append(c.Nodes, node)
	}
	for _, node := range c.Nodes {
		c.start(node)
	}
	c.parts = [][]*Node{slices.Clone(c.Nodes)}
	c.reform(c.parts[0])
	c.Rest()
}

func (c *Cluster) start(n *Node) {
	if c.Runs != nil && !c.Runs(n) {
		return
	}
	c.next++
	n.self = replica.Member{Node: n.ID, Process: c.next}
	n.queue, n.seen = nil, nil
	n.State = c.New(n)
	n.Machine = c.newMachine(n)
	c.Say("%v starts (protocol 2 at most: %v)", n.self, n.disk.blocking)
	n.Machine.Nodes(n.nodes, ids(c.Nodes))
	n.Machine.Formed(n.ring)
}

func members(p []*Node) (list []replica.Member) {
	for _, n := range p {
		if n.Machine != nil {
			list = append(list, n.self)
		}
	}
	return list
}

// reform gives a part a new ring. Who is in back was away for a moment.
func (c *Cluster) reform(p []*Node, back ...replica.Member) {
	var highest uint64
	for _, n := range p {
		highest = max(highest, n.ring)
	}
	if c.Overlap && c.R.Intn(10) == 0 {
		highest += 4 // a ring that was never installed
	}
	c.Say("ring %d of %v", highest+4, ids(p))
	for _, n := range p {
		if n.ring, n.nodes = highest+4, ids(p); n.Machine != nil {
			n.Machine.Nodes(n.nodes, ids(c.Nodes))
			n.Machine.Formed(n.ring)
		}
	}
	c.view(p, back...)
}

// view tells a part who is in it. Some members hear of the new ones in two steps. Who is in back was away, and is there again: the others
// hear that it has left, and it hears that of them.
func (c *Cluster) view(p []*Node, back ...replica.Member) {
	now := members(p)
	for _, n := range p {
		if n.Machine == nil {
			continue
		}
		stayed := func(m replica.Member) bool {
			return slices.Contains(now, m) && slices.Contains(back, m) == slices.Contains(back, n.self)
		}
		left := slices.DeleteFunc(slices.Clone(n.seen), stayed)
		if c.R.Intn(3) == 0 {
			later := func(m replica.Member) bool { return m != n.self && !slices.Contains(n.seen, m) && c.R.Intn(2) == 0 }
			n.Machine.View(slices.DeleteFunc(slices.Clone(now), later), left)
			left = nil
		}
		n.Machine.View(now, left)
		n.seen = now
	}
}

// part is the one with a node.
func (c *Cluster) part(n *Node) []*Node {
	return c.parts[slices.IndexFunc(c.parts, func(p []*Node) bool { return slices.Contains(p, n) })]
}

// Quorate says whether a node is in a part that may act.
func (c *Cluster) Quorate(n *Node) bool { return c.quorate(c.part(n)) && !waits(c.part(n)) }

func (c *Cluster) quorate(p []*Node) bool {
	if c.Leader {
		return slices.Contains(p, c.Nodes[0])
	}
	return c.TwoNode || len(p) > len(c.Nodes)/2
}

func (c *Cluster) thaw(n *Node) {
	switch {
	case n.Machine == nil:
	case c.quorate(c.part(n)):
		n.Machine.Alone(len(c.part(n)) == 1)
		n.Machine.Vacant(c.vacant())
		n.Machine.Thaw()
	default:
		n.Machine.Deny()
	}
}

// proceed ends a turn of the clients.
func (c *Cluster) proceed() {
	for _, n := range c.Nodes {
		if n.Machine != nil {
			n.Machine.Proceed()
		}
	}
}

// deliver takes one message of a part's order.
func (c *Cluster) deliver(from, to []*Node) bool {
	var waiting []*Node
	for _, n := range from {
		if len(n.queue) > 0 && n.Machine != nil {
			waiting = append(waiting, n)
		}
	}
	if len(waiting) == 0 {
		return false
	}
	sender := waiting[c.R.Intn(len(waiting))]
	msg := sender.queue[0]
	sender.queue = sender.queue[1:]
	for _, n := range to {
		if n.Machine == nil {
			continue
		}
		n.place++
		place := n.place
		if c.Protocol1 == nil && n.disk.durable && n.disk.blocking {
			place = 0
		}
		if err := n.Machine.Deliver(sender.self, place, bytes.Clone(msg)); err != nil {
			c.Failf("%v: %v", n.self, err)
		}
		if n.Machine.Err() != nil {
			c.Failf("%v: %v", n.self, n.Machine.Err())
		}
	}
	return true
}

// safe tells all nodes of a part that they have the same messages. It reports whether that makes them send more.
func (c *Cluster) safe(p []*Node) (more bool) {
	for _, n := range p {
		if n.Machine != nil {
			n.Machine.Safe(n.place)
			more = more || len(n.queue) > 0
		}
	}
	return more
}

// Copies are the members that have what one of them has just answered.
type Copies map[*Node]replica.Member

// Copies returns those of a node's answer.
func (c *Cluster) Copies(n *Node) Copies {
	list := make(Copies)
	for _, o := range c.part(n) {
		if o.Machine != nil && o.Machine.Phase() == replica.Running {
			list[o] = o.self
		}
	}
	return list
}

// Live says whether so many members live on that no part can have quorum without one of them.
func (c *Cluster) Live(list Copies) bool {
	live := 0
	for n, self := range list {
		if n.Machine != nil && n.self == self {
			if c.Leader && n == c.Nodes[0] {
				return true
			}
			live++
		}
	}
	return !c.Leader && live > len(c.Nodes)/2
}

// mayDie says whether enough others have all that was agreed on.
func (c *Cluster) mayDie(n *Node) bool {
	if c.Overlap {
		return true
	}
	if c.Leader {
		return n != c.Nodes[0]
	}
	left := 0
	for o, self := range c.core {
		if o != n && o.Machine != nil && o.self == self {
			left++
		}
	}
	return left > len(c.Nodes)/2
}

// Step lets something happen. Clients act between the steps.
func (c *Cluster) Step() {
	c.proceed()
	i := c.R.Intn(len(c.parts))
	p := c.parts[i]
	n := p[c.R.Intn(len(p))]
	c.steps++
	c.write(n)
	if c.Overlap && c.R.Intn(2) == 0 {
		if c.overlap(p, n); c.R.Intn(8) > 0 {
			c.deliver(c.part(n), c.part(n))
		}
		return
	}
	switch x := c.R.Intn(200); {
	case x < 130:
		c.deliver(p, p)
	case x < 150:
		if n.Machine != nil {
			n.Machine.Safe(n.place)
		}
	case x < 154:
		if n.Machine != nil {
			n.Machine.Timeout()
		}
	case x < 188:
		c.thaw(n)
	case x < 192:
		if n.Machine == nil {
			c.start(n)
		} else if c.mayDie(n) {
			c.crash(n)
		}
		c.view(p)
	case x < 195 && len(p) > 1:
		c.R.Shuffle(len(p), func(i, j int) { p[i], p[j] = p[j], p[i] })
		at := 1 + c.R.Intn(len(p)-1)
		a, b := slices.Clone(p[:at]), slices.Clone(p[at:])
		for range c.R.Intn(4) { // the last messages reach one side only
			side := [][]*Node{a, b}[c.R.Intn(2)]
			c.deliver(side, side)
		}
		if at == 1 && c.R.Intn(2) == 0 {
			c.Say("%v was away", members(a))
			c.reform(p, members(a)...)
			break
		}
		c.Say("%v | %v", members(a), members(b))
		c.parts[i] = a
		c.parts = append(c.parts, b)
		c.reform(a)
		c.reform(b)
	case x < 199:
		if j := c.R.Intn(len(c.parts)); i != j {
			c.merge(i, j)
		}
	default:
		c.Rest()
	}
}

func (c *Cluster) merge(i, j int) {
	both := append(slices.Clone(c.parts[i]), c.parts[j]...)
	c.Say("%v meet", members(both))
	c.parts[i] = both
	c.parts = slices.Delete(c.parts, j, j+1)
	c.reform(both)
}

// Heal brings all nodes back into one ring, and lets them come to rest.
func (c *Cluster) Heal() {
	for len(c.parts) > 1 {
		c.merge(0, 1)
	}
	for _, n := range c.Nodes {
		if n.Machine == nil {
			c.start(n)
		}
	}
	c.view(c.parts[0])
	c.Rest()
}

// Rest delivers all that is on its way. Members of a part with quorum have equal states then. It returns these if they are a
// majority: what they have must never be lost. A state that fewer nodes have can be cut off.
func (c *Cluster) Rest() (safe []*Node) {
	c.proceed()
	for _, p := range c.parts {
		for _, n := range p {
			c.thaw(n)
		}
		for c.deliver(p, p) || c.safe(p) || c.flush(p) {
		}
		if !c.quorate(p) || waits(p) && len(members(p)) < len(c.Nodes) {
			continue
		}
		var first []byte
		var stamp replica.Stamp
		core := make(map[*Node]replica.Member)
		for _, n := range p {
			if n.Machine == nil {
				continue
			}
			if !n.Machine.Serving() {
				c.Failf("%v is %v for ever", n.self, n.Machine.Phase())
			}
			b, err := n.State.Save()
			if err != nil {
				c.Failf("%v: %v", n.self, err)
			}
			if first == nil {
				first, stamp = b, n.Machine.Stamp()
			}
			if !bytes.Equal(b, first) || n.Machine.Stamp() != stamp {
				c.Failf("%v differs from others:\n%x\n%x", n.self, b, first)
			}
			core[n] = n.self
		}
		if c.Leader && len(core) > 0 || len(core) > len(c.Nodes)/2 {
			c.core = core
			safe = slices.DeleteFunc(slices.Clone(p), func(n *Node) bool { return n.Machine == nil })
		}
	}
	return safe
}
