package sequencer

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

// Majority reports whether some nodes share a node with every set that can have quorum.
type Majority func(nodes []totem.NodeID) bool

// Receipts finds the messages that a majority holds. Clients take a delivery for a commit, and a minority could otherwise
// keep delivering until it notices the partition.
//
// A receipt covers all earlier messages too, because a recovery discards what a lost node has sent after a gap.
type Receipts struct {
	confirmed seq.Num
	// nodes[i] holds the messages up to holds[i], which is beyond confirmed. The highest number is first.
	nodes []totem.NodeID
	holds []seq.Num
}

// NewReceipts takes the last message that has been delivered.
func NewReceipts(delivered seq.Num) Receipts { return Receipts{confirmed: delivered} }

// Confirmed returns the number up to which no message waits for a majority.
func (r *Receipts) Confirmed() seq.Num { return r.confirmed }

// Confirm ends the wait of the messages up to s.
func (r *Receipts) Confirm(s seq.Num) {
	r.confirmed = seq.Max(r.confirmed, s)
	n := r.beyond(r.confirmed)
	r.nodes, r.holds = r.nodes[:n], r.holds[:n]
}

// beyond counts the nodes that hold a later message than s.
func (r *Receipts) beyond(s seq.Num) (n int) {
	for n < len(r.holds) && s.LT(r.holds[n]) {
		n++
	}
	return n
}

// Add takes a node that holds the messages up to s, and reports whether that confirms any.
func (r *Receipts) Add(id totem.NodeID, s seq.Num, majority Majority) bool {
	known := slices.Index(r.nodes, id)
	if s.LTE(r.confirmed) || known >= 0 && s.LTE(r.holds[known]) {
		return false
	}
	if known >= 0 {
		r.nodes, r.holds = slices.Delete(r.nodes, known, known+1), slices.Delete(r.holds, known, known+1)
	}
	at := r.beyond(s.Prev())
	r.nodes, r.holds = slices.Insert(r.nodes, at, id), slices.Insert(r.holds, at, s)
	for i := at; i < len(r.nodes); i++ {
		if majority(r.nodes[:i+1]) {
			r.Confirm(r.holds[i])
			return true
		}
	}
	return false
}
