package pathmon

import "math/bits"

// Slots is the number of probes that a path remembers.
const Slots = 64

// Bits is a set of slots. Bit i stands for the slot of i probes ago.
type Bits uint64

// Latest returns the last n slots.
func Latest(n int) Bits { return 1<<max(n, 0) - 1 }

// Count returns the number of slots.
func (b Bits) Count() int { return bits.OnesCount64(uint64(b)) }

// Span returns the number of slots from the latest back to the oldest in b.
func (b Bits) Span() int { return bits.Len64(uint64(b)) }

// Run returns the number of the latest slots that are all in b.
func (b Bits) Run() int { return bits.TrailingZeros64(^uint64(b)) }

// Window has the slots in which a probe was sent, and those of them whose response has arrived.
type Window struct{ Sent, Arrived Bits }

// History is the fate of the last probes on a path.
type History struct {
	Window
	// Answered has the probes whose response arrived in time. Of those, Queued took tuning.QueueDelay longer than the fastest.
	Answered, Queued Bits
	// Alive has the slots in which anything showed that the peer runs, and Late those in which a late response arrived.
	Alive, Late Bits
	// Small and Full are additional pairs of probes, which show a black hole for large packets.
	Small, Full Window
}

func (h History) each(f func(Bits) Bits) History {
	for _, b := range [...]*Bits{
		&h.Sent, &h.Arrived, &h.Answered, &h.Queued, &h.Alive, &h.Late, &h.Small.Sent, &h.Small.Arrived, &h.Full.Sent, &h.Full.Arrived,
	} {
		*b = f(*b)
	}
	return h
}

// Within returns the history of some slots.
func (h History) Within(slots Bits) History { return h.each(func(b Bits) Bits { return b & slots }) }
