package faults

import (
	"fmt"
	"time"
)

// Kind is a class of faults. Each constant names the fields of [Fault] that it uses.
type Kind string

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

// Kinds returns all classes of faults.
func Kinds() []Kind {
	return []Kind{Loss, Flap, Delay, Jitter, Narrow, Saturated, SlowCPU, HungDisk, Clone}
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

// Fault is one fault that lasts for a whole scenario.
type Fault struct {
	Kind          Kind
	Node          int
	Direction     Direction
	Percent       int
	Period, Down  time.Duration
	Delay         time.Duration
	BitsPerSecond int
	SameAddress   bool
}

// Affects reports whether a network fault applies to datagrams from one node to another.
func (f Fault) Affects(from, to int) bool {
	if from == to {
		return false
	}
	return f.Node == AllNodes || f.Node == from && f.Direction != Inbound || f.Node == to && f.Direction != Outbound
}

// IsDown reports whether a periodic fault disconnects or pauses its node at time t.
func (f Fault) IsDown(t time.Duration) bool { return f.Period > 0 && t >= 0 && t%f.Period < f.Down }

func (f Fault) String() string {
	where := fmt.Sprintf("node %d", f.Node)
	if f.Node == AllNodes {
		where = "all nodes"
	}
	link := fmt.Sprintf("%g Mbit/s, queue of %v", float64(f.BitsPerSecond)/1e6, f.Delay)
	switch f.Kind {
	case Loss:
		return fmt.Sprintf("%d %% %v loss at %s", f.Percent, f.Direction, where)
	case Flap:
		return fmt.Sprintf("%s disconnected for %v of every %v", where, f.Down, f.Period)
	case SlowCPU:
		return fmt.Sprintf("%s paused for %v of every %v", where, f.Down, f.Period)
	case Delay, Jitter:
		return fmt.Sprintf("%s of %v at %s", f.Kind, f.Delay, where)
	case Narrow:
		return fmt.Sprintf("%s at %s (%s)", f.Kind, where, link)
	case Saturated:
		return fmt.Sprintf("%s at %s (%s, %d %% %v load)", f.Kind, where, link, f.Percent, f.Direction)
	case Clone:
		if f.SameAddress {
			return "clone of " + where + " at the same address"
		}
		return "clone of " + where + " at another address"
	}
	return fmt.Sprintf("%s at %s", f.Kind, where)
}
