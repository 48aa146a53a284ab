package sequencer

import (
	"slices"
	"sort"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
)

// Traffic decides whether this node, as the sequencer, would serve the recent senders better than the token does.
type Traffic struct {
	frames, confirmed, visits int
	senders                   []totem.NodeID // ascending
	doubts                    int            // good samples that are still required
	// repeats counts the frames that have the same sender as the last.
	repeats int
	last    totem.NodeID
}

// Frame takes a new message of any node.
func (t *Traffic) Frame(from totem.NodeID, safe bool) {
	if t.frames++; safe {
		t.Confirm()
	}
	if from == t.last {
		t.repeats++
	}
	t.last = from
	if i, found := slices.BinarySearch(t.senders, from); !found {
		t.senders = slices.Insert(t.senders, i, from)
	}
}

// Confirm notes that a client waits until all members have a message.
func (t *Traffic) Confirm() { t.confirmed++ }

// Forget discards all observations.
func (t *Traffic) Forget() { *t = Traffic{senders: t.senders[:0]} }

// Distances has the round trips from this node.
type Distances interface {
	RoundTrip(id totem.NodeID) (d time.Duration, known bool)
	// Nearest returns the members whose round trip is known, this node first and the farthest last.
	Nearest() []totem.NodeID
}

// Favourable is called at each token visit, with the time of a rotation without load.
func (t *Traffic) Favourable(rotation time.Duration, distances Distances, majority Majority) bool {
	// Further frames cannot improve a sample that has several distant senders.
	if t.visits++; t.frames >= tuning.TrafficSample || t.doubts == 0 && len(t.senders) > 2 && !t.near(rotation, distances, majority) {
		doubts := tuning.GoodSamples
		if !t.confirming() && t.near(rotation, distances, majority) {
			doubts = max(t.doubts-1, 0)
		}
		t.Forget()
		t.doubts = doubts
	}
	return t.doubts == 0 && !t.confirming() && rotation >= tuning.Negligible
}

// confirming reports whether so many clients wait for rotations that a request would only add to their latency.
func (t *Traffic) confirming() bool { return t.frames > 0 && 4*t.confirmed >= t.frames }

// near reports whether the round trips to the senders and to the nearest majority are short beside a rotation.
func (t *Traffic) near(rotation time.Duration, distances Distances, majority Majority) bool {
	var sum time.Duration
	for _, id := range t.senders {
		d, known := distances.RoundTrip(id)
		if sum += d; !known {
			return false
		}
	}
	nearest := distances.Nearest()
	last := sort.Search(len(nearest), func(i int) bool { return majority(nearest[:i+1]) })
	if last == len(nearest) {
		return false
	}
	receipts, _ := distances.RoundTrip(nearest[last])
	// Two nodes that send in runs wait for their own messages, as dlm_controld does for a lock. The confirmation takes another hop.
	if len(t.senders) == 2 && 3*t.repeats >= t.frames {
		return 100*(sum+receipts*3/2) <= time.Duration(tuning.NearShare)*rotation
	}
	pair := len(t.senders) <= 2
	if !pair || !majority(t.senders) {
		sum += receipts
	}
	// A response just misses the token that came with its request, so two nodes that take turns need up to three rotations for
	// an exchange.
	takeTurns := pair && 2*t.frames <= 3*t.visits
	return takeTurns && 2*sum <= 3*rotation || 100*sum <= time.Duration(tuning.NearShare)*rotation
}
