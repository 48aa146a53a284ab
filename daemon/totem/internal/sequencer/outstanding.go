package sequencer

import "github.com/corosync-go/corosync/daemon/totem/seq"

// Outstanding notices that the token returns while this node's messages do not arrive.
type Outstanding struct {
	// last is this node's last message, and due the last that all members should have at the next visit.
	last, due seq.Num
}

// NewOutstanding takes a message that all members have.
func NewOutstanding(safe seq.Num) Outstanding { return Outstanding{safe, safe} }

// Overdue takes the aru of a token as it arrives.
func (o *Outstanding) Overdue(aru seq.Num) bool { return aru.LT(o.due) }

// Depart takes the last message that was sent in a visit or, without one, any that all members have. A token that goes
// first needs another rotation to acknowledge it.
func (o *Outstanding) Depart(last seq.Num, tokenFirst bool) {
	if o.due, o.last = o.last, seq.Max(o.last, last); !tokenFirst {
		o.due = o.last
	}
}
