package clients

import (
	"iter"
	"time"
)

// Kind is a class of events. Each constant names the fields of [Event] that it uses.
type Kind uint8

// The kinds of events.
const (
	Delivered Kind = iota // Write, and at its sender Sent and Bypassed
	Left                  // Nodes have left the process group, even if the next ring has them again
	Installed             // Ring
	Quorate               // the quorum service reports quorum for Nodes
	Inquorate
	Paused // the daemon stops responding
	Resumed
	Excluded // Nodes have left the ring, whether or not clients had seen them in it. Only the simulator records it.
)

// Write identifies a message that changes replicated state.
type Write struct{ Sender, Number int }

// Ring is a ring ID.
type Ring struct{ Seq, Representative int }

// Event is an observation of the clients on one node. All nodes use the same clock.
type Event struct {
	At    time.Duration
	Kind  Kind
	Nodes Set
	Ring  Ring
	Write Write
	Sent  time.Duration
	// Bypassed is set if the sender is known to have received no token between Sent and At.
	Bypassed bool
}

// Trace is the events of one node in order. It starts in a complete ring with quorum.
type Trace []Event

// Run is the traces of all nodes.
type Run struct {
	Traces   []Trace       // by node ID - 1
	From, To time.Duration // all nodes try to write throughout this period
}

// All returns the nodes of the cluster.
func (r Run) All() (all Set) {
	for i := range r.Traces {
		all = all.Union(SetOf(i + 1))
	}
	return all
}

// withQuorum yields each event, and whether the node has quorum after it.
func (t Trace) withQuorum() iter.Seq2[Event, bool] {
	return func(yield func(Event, bool) bool) {
		quorate := true
		for _, e := range t {
			quorate = e.Kind == Quorate || quorate && e.Kind != Inquorate
			if !yield(e, quorate) {
				return
			}
		}
	}
}

// Commits returns the times at which a node's own writes were delivered to it with quorum.
func (r Run) Commits(id int) (times []time.Duration) {
	for e, quorate := range r.Traces[id-1].withQuorum() {
		if quorate && e.Kind == Delivered && e.Write.Sender == id {
			times = append(times, e.At)
		}
	}
	return times
}
