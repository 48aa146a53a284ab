package fault

import (
	"fmt"
	"slices"
	"time"
)

// Kind is a class of faults. Each constant names the fields of [Fault] that it uses.
type Kind string

// Faults that cut a path or end a process, until they are repaired.
const (
	// Partition separates the Groups of nodes. No node loses its carrier.
	Partition Kind = "partition"
	// Isolate drops all datagrams of Node in Direction.
	Isolate Kind = "isolate"
	// Cut drops the datagrams from Node to Peer on Link.
	Cut Kind = "cut one way"
	// Disconnect takes away the carrier of Node on Link.
	Disconnect Kind = "disconnect"
	// InterfaceDown sets the interface of Node down.
	InterfaceDown Kind = "interface down"
	// Kill sends SIGKILL to the daemon of Node.
	Kill Kind = "kill"
	// Leave stops the daemon of Node in an orderly way.
	Leave Kind = "leave"
	// Pause sends SIGSTOP to the daemon of Node.
	Pause Kind = "pause"
	// CrashLoop kills the daemon of Node repeatedly while it starts.
	CrashLoop Kind = "crash loop"
	// PowerOff kills all processes of Node at once.
	PowerOff Kind = "power off"
	// RestartAll kills all daemons at once.
	RestartAll Kind = "restart all"
	// RestartOthers kills all daemons except that of Node, which is unreachable while they restart.
	RestartOthers Kind = "restart others"
	// DiskFull fills the state and log directories of Node.
	DiskFull Kind = "disk full"
	// SharedMemoryFull fills /dev/shm of Node.
	SharedMemoryFull Kind = "shared memory full"
	// KillClients ends the clients on Node.
	KillClients Kind = "clients die"
	// PauseClients stops the clients on Node from reading.
	PauseClients Kind = "clients pause"
	// KillService sends SIGKILL to the service under test on Node.
	KillService Kind = "kill service"
	// PauseService sends SIGSTOP to the service under test on Node.
	PauseService Kind = "pause service"
	// Reload reloads the configuration from Node.
	Reload Kind = "reload"
	// Replace is a live upgrade of the daemon of Node.
	Replace Kind = "replace"
	// ReplaceService is a live upgrade of the service under test on Node.
	ReplaceService Kind = "replace service"
)

// Faults that degrade Node, and can last. Those that shape traffic apply on Link. With Groups instead of Node, they apply
// between nodes of different groups, such as two sites.
const (
	// Loss drops Percent of the datagrams in Direction, independently.
	Loss Kind = "loss"
	// Flap disconnects the node for Down at the start of every Period.
	Flap Kind = "flapping"
	// Delay adds Delay to each datagram, in both directions.
	Delay Kind = "delay"
	// Jitter adds a uniformly distributed time of up to Delay in both directions, which reorders datagrams.
	Jitter Kind = "jitter"
	// Narrow limits each direction to BitsPerSecond, behind a tail-drop queue that drains in Delay.
	Narrow Kind = "narrow link"
	// Saturated is Narrow in Direction, with other traffic that offers Percent (over 100) of the link's capacity.
	Saturated Kind = "saturated link"
	// SlowCPU pauses the daemon for Down at the start of every Period, as a CPU quota does.
	SlowCPU Kind = "slow CPU"
	// HungDisk blocks all writes to the node's state directory.
	HungDisk Kind = "hung disk"
	// Clone starts a second daemon with the node's ID on another machine, which has the node's address if SameAddress.
	Clone Kind = "clone"
)

// Shapes reports whether the kind delays or drops individual datagrams.
func (k Kind) Shapes() bool {
	return k == Loss || k == Delay || k == Jitter || k == Narrow || k == Saturated
}

// Direction selects datagrams from the point of view of the faulty node.
type Direction int

// The directions.
const (
	Both Direction = iota
	Inbound
	Outbound
)

func (d Direction) String() string { return [...]string{"two-way", "inbound", "outbound"}[d] }

// AllNodes as [Fault.Node] applies a network fault to every datagram between two nodes, once.
const AllNodes = 0

// AllLinks as [Fault.Link] applies a fault to every link.
const AllLinks = -1

// Fault is one fault. Its Kind decides which other fields apply.
type Fault struct {
	Kind          Kind
	Node, Peer    int
	Link          int
	Groups        [][]int
	Direction     Direction
	Percent       float64
	Period, Down  time.Duration
	Delay         time.Duration
	BitsPerSecond int
	SameAddress   bool
}

// Affects reports whether Node and Direction, or else Groups, select the datagrams from one node to another.
func (f Fault) Affects(from, to int) bool {
	if from == to {
		return false
	}
	if f.Node == AllNodes && len(f.Groups) > 0 {
		a, b := f.group(from), f.group(to)
		return a >= 0 && b >= 0 && a != b
	}
	return f.Node == AllNodes || f.Node == from && f.Direction != Inbound || f.Node == to && f.Direction != Outbound
}

func (f Fault) group(node int) int {
	return slices.IndexFunc(f.Groups, func(g []int) bool { return slices.Contains(g, node) })
}

// OnLink reports whether Link selects a link.
func (f Fault) OnLink(link int) bool { return f.Link == AllLinks || f.Link == link }

// Blocks reports whether the fault drops every datagram from one node to another on a link.
func (f Fault) Blocks(link, from, to int) bool {
	switch f.Kind {
	case Cut:
		return f.Node == from && f.Peer == to && f.OnLink(link)
	case Disconnect:
		return (f.Node == from || f.Node == to) && f.OnLink(link)
	case Partition:
		return !slices.ContainsFunc(f.Groups, func(g []int) bool { return slices.Contains(g, from) && slices.Contains(g, to) })
	}
	return (f.Kind == Isolate || f.Kind == Loss && f.Percent == 100 && f.OnLink(link)) && f.Affects(from, to)
}

func (f Fault) String() string {
	where := fmt.Sprintf("node %d", f.Node)
	if f.Node == AllNodes {
		where = "all nodes"
		if len(f.Groups) > 0 {
			where = fmt.Sprint("the links between ", f.Groups)
		}
	}
	link := fmt.Sprintf("%g Mbit/s, queue of %v", float64(f.BitsPerSecond)/1e6, f.Delay)
	switch f.Kind {
	case Partition:
		return fmt.Sprint("partition ", f.Groups)
	case Cut:
		return fmt.Sprintf("cut from %s to node %d", where, f.Peer)
	case Isolate:
		return fmt.Sprintf("%v isolation of %s", f.Direction, where)
	case Loss:
		return fmt.Sprintf("%g %% %v loss at %s", f.Percent, f.Direction, where)
	case Flap:
		return fmt.Sprintf("%s disconnected for %v of every %v", where, f.Down, f.Period)
	case SlowCPU:
		return fmt.Sprintf("%s paused for %v of every %v", where, f.Down, f.Period)
	case Delay, Jitter:
		return fmt.Sprintf("%s of %v at %s", f.Kind, f.Delay, where)
	case Narrow:
		return fmt.Sprintf("%s at %s (%s)", f.Kind, where, link)
	case Saturated:
		return fmt.Sprintf("%s at %s (%s, %g %% %v load)", f.Kind, where, link, f.Percent, f.Direction)
	case Clone:
		if f.SameAddress {
			return "clone of " + where + " at the same address"
		}
		return "clone of " + where + " at another address"
	}
	return fmt.Sprintf("%s at %s", f.Kind, where)
}
