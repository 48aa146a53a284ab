package sequencer

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	// shortRotation is a wait that is not worth avoiding.
	shortRotation = 500 * time.Microsecond
	// sampleFrames is the least size of a sample, which ends at a token visit.
	sampleFrames = 8
	// goodSamples must follow a bad one, so that a borderline load stays with the token.
	goodSamples = 2
	// nearPercent of a rotation excludes a sender at the far end of the ring, whose average wait would double.
	nearPercent = 85
)

// Traffic decides whether this node, as the sequencer, would serve the recent senders better than the token does.
type Traffic struct {
	frames, confirmed, visits int
	senders                   []totem.NodeID // ascending
	doubts                    int            // good samples that are still required
}

// Frame takes a new message of any node.
func (t *Traffic) Frame(from totem.NodeID, safe bool) {
	if t.frames++; safe {
		t.Confirm()
	}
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
}

// Favourable is called at each token visit, with the time of a rotation without load.
func (t *Traffic) Favourable(rotation time.Duration, distances Distances) bool {
	if t.visits++; t.frames >= sampleFrames {
		doubts := goodSamples
		if !t.confirming() && t.near(rotation, distances) {
			doubts = max(t.doubts-1, 0)
		}
		t.Forget()
		t.doubts = doubts
	}
	return t.doubts == 0 && !t.confirming() && rotation >= shortRotation
}

// confirming reports whether so many clients wait for rotations that a request would only add to their latency.
func (t *Traffic) confirming() bool { return t.frames > 0 && 4*t.confirmed >= t.frames }

// near reports whether the round trips to the senders are short beside a rotation.
func (t *Traffic) near(rotation time.Duration, distances Distances) bool {
	var sum time.Duration
	for _, id := range t.senders {
		d, known := distances.RoundTrip(id)
		if sum += d; !known {
			return false
		}
	}
	// A response just misses the token that came with its request, so two nodes that take turns gain at any distance.
	takeTurns := len(t.senders) <= 2 && 2*t.frames <= 3*t.visits
	return takeTurns || 100*sum <= nearPercent*rotation
}
