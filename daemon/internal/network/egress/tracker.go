package egress

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// maxPending bounds the bursts whose outcome is unknown. Outcomes normally arrive within ten rotations.
const maxPending = 64

// burst describes what one token visit transmitted.
type burst struct {
	// tail is the last message that is not much smaller than the others. Its outcome stands for that of the burst: a
	// full queue drops the end of a burst, whereas random loss hits the tail no more often than any other message.
	tail    seq.Num
	largest int // size of the largest message
	payload int // size of all messages
	bytes   int // size of all datagrams, to all destinations
	step    int // of the rateControl at the time

	sample      bool // its outcome counts for the rateControl
	retransmits bool // it contains a retransmission
	relayed     bool // the tail is srp.Relayed
	segmentable bool // it contains datagrams that can share a segmented send
	segmented   bool
}

func (b *burst) add(s seq.Num, size int, kind srp.Transmission) {
	b.largest = max(b.largest, size)
	if 2*size >= b.largest {
		b.tail, b.relayed = s, kind == srp.Relayed
	}
	b.payload += size
	b.retransmits = b.retransmits || kind != srp.Original
}

// tracker holds bursts until their outcome is known, oldest first.
type tracker struct{ pending []burst }

func (t *tracker) add(b burst) {
	if len(t.pending) == maxPending {
		t.remove(0)
	}
	t.pending = append(t.pending, b)
}

// missed removes and returns the burst whose tail is s.
func (t *tracker) missed(s seq.Num) (burst, bool) {
	for i := range t.pending {
		if t.pending[i].tail == s {
			return t.remove(i), true
		}
	}
	return burst{}, false
}

// acknowledged removes and returns the oldest burst whose tail is at most upTo.
func (t *tracker) acknowledged(upTo seq.Num) (burst, bool) {
	for i := range t.pending {
		if t.pending[i].tail.LTE(upTo) {
			return t.remove(i), true
		}
	}
	return burst{}, false
}

func (t *tracker) remove(i int) burst {
	b := t.pending[i]
	t.pending = slices.Delete(t.pending, i, i+1)
	return b
}

func (t *tracker) reset() { t.pending = t.pending[:0] }
