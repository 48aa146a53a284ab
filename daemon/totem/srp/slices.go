package srp

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// A knet frame consists of up to 47 datagrams, and is lost with any of them: at 10 % loss, 99 times in 100. So a large
// frame is retransmitted in slices of one datagram. Receivers keep them, and the token lists those that are still missing.
// A node without this extension drops that list, which makes the next retransmission an ordinary one.

// sliceState is not transferred in a live upgrade, because missing slices are requested again.
type sliceState struct {
	// wanted has an entry for each retransmission request of the token that is being processed.
	wanted  []wire.SliceSet
	partial []partialFrame
	// last is the frame of the latest slice since the token's visit, so that a retransmission is counted once.
	last frameID
	// crowdedOut is set if the retransmissions of the last visit left no room for new messages.
	crowdedOut bool
}

type frameID struct {
	ring totem.RingID
	seq  seq.Num
}

type partialFrame struct {
	id      frameID
	missing wire.SliceSet
	frame   []byte
}

func (s *sliceState) find(id frameID) int {
	return slices.IndexFunc(s.partial, func(p partialFrame) bool { return p.id == id })
}

// visit takes a token, and drops the partial frames that this node, which has all up to aru, needs no longer.
func (s *sliceState) visit(t *wire.Token, frame []byte, aru seq.Num) {
	s.wanted, s.last = t.SliceSets(s.wanted[:0], frame), frameID{}
	s.partial = slices.DeleteFunc(s.partial, func(p partialFrame) bool { return p.id.ring != t.Ring || p.id.seq.LTE(aru) })
}

func (s *sliceState) setCrowdedOut(on bool) { s.crowdedOut = on }

func (s *sliceState) missing(id frameID) wire.SliceSet {
	if i := s.find(id); i >= 0 {
		return s.partial[i].missing
	}
	return wire.AllSlices
}

// request makes the token ask for the slices of message n that this node lacks, besides those that others want.
func (s *sliceState) request(t *wire.Token, n seq.Num) {
	wanted := s.missing(frameID{t.Ring, n})
	if i := slices.IndexFunc(t.RTR, func(r wire.RTR) bool { return r.Seq == n }); i < 0 {
		s.wanted = append(s.wanted, wanted)
		t.RTR = append(t.RTR, wire.RTR{Ring: t.Ring, Seq: n})
	} else if s.wanted[i] != wire.WholeFrame {
		s.wanted[i] |= wanted
	}
}

// filterRequests calls keep for each request of the token in order, and removes those for which it returns false.
func (s *sliceState) filterRequests(t *wire.Token, keep func(wire.RTR, wire.SliceSet) bool) {
	kept, wanted := t.RTR[:0], s.wanted[:0]
	for i, r := range t.RTR {
		if keep(r, s.wanted[i]) {
			kept, wanted = append(kept, r), append(wanted, s.wanted[i])
		}
	}
	t.RTR, s.wanted = kept, wanted
}

// begins takes the frame of a received slice, and reports whether that is the first slice of a retransmission.
func (s *sliceState) begins(id frameID) (first bool) {
	first, s.last = id != s.last, id
	return first
}

// add returns the frame that a slice completes, or nil. If the table is full, it keeps the frames that are delivered first.
func (s *sliceState) add(in *wire.Slice) []byte {
	id := frameID{in.Ring, in.Seq}
	i := s.find(id)
	if i < 0 {
		for i = 0; i < len(s.partial) && s.partial[i].id.seq.LT(id.seq); {
			i++
		}
		if i == wire.MaxRTR {
			return nil
		}
		s.partial = s.partial[:min(len(s.partial), wire.MaxRTR-1)]
		s.partial = slices.Insert(s.partial, i, partialFrame{id, wire.SlicesOf(in.Total), make([]byte, in.Total)})
	}
	p := &s.partial[i]
	frame := p.frame
	if len(frame) != in.Total {
		s.partial = slices.Delete(s.partial, i, i+1)
		return nil
	}
	copy(frame[in.Index*wire.SliceSize:], in.Data)
	if p.missing &^= 1 << in.Index; p.missing != 0 {
		return nil
	}
	s.partial = slices.Delete(s.partial, i, i+1)
	return frame
}

// usesSlices is false on the transports whose frames are single datagrams.
func (c *Config) usesSlices() bool { return c.NetMTU > usualFrame && c.uses(ruleSlices) }

// retransmit multicasts the wanted slices of message s, and returns their size.
func (m *Machine) retransmit(s seq.Num, it *item, wanted wire.SliceSet) (size int) {
	total := len(it.frame)
	if wanted &= wire.SlicesOf(total); wanted == wire.WholeFrame || total <= usualFrame || !m.cfg.usesSlices() {
		m.emit(Output{Kind: Multicast, Frame: it.frame, Again: it.resent})
		return total
	}
	it.classifyLoss(wanted, m.cfg.Congestion)
	for out := range m.slicesOf(s, it, wanted) {
		m.emit(Output{Kind: Multicast, Frame: m.control.add(out.Append(m.control.extension(m.id))), Again: it.resent && size == 0})
		size += len(out.Data)
	}
	return size
}

// slicesOf yields the wanted slices of message s.
func (m *Machine) slicesOf(s seq.Num, it *item, wanted wire.SliceSet) iter.Seq[wire.Slice] {
	return func(yield func(wire.Slice) bool) {
		for rest, total := wanted, len(it.frame); rest != 0; rest &= rest - 1 {
			i := bits.TrailingZeros64(uint64(rest))
			data := it.frame[i*wire.SliceSize : min((i+1)*wire.SliceSize, total)]
			if !yield(wire.Slice{Ring: m.members.ring, Seq: s, Total: total, Index: i, Sent: wanted, Data: data}) {
				return
			}
		}
	}
}

// classifyLoss reports loss that pacing cannot prevent. A full queue drops the end of a frame, or most of it.
func (it *item) classifyLoss(lost wire.SliceSet, congestion Congestion) {
	total := len(it.frame)
	scattered := it.sliced && lost&wire.SlicesOf(total/3) != 0 && bits.OnesCount64(uint64(lost))*wire.SliceSize <= total/3
	it.sliced = lost == wire.SlicesOf(total)
	if c, ok := congestion.(interface{ RandomLoss() }); ok && scattered {
		c.RandomLoss()
	}
}

// receiveSlice reports whether a trailer is a slice.
func (m *Machine) receiveSlice(trailer []byte, foreign bool) bool {
	var in wire.Slice
	if !m.cfg.uses(ruleSlices) || !in.Parse(trailer, foreign) {
		return false
	}
	id := frameID{in.Ring, in.Seq}
	first := m.slices.begins(id)
	switch {
	case in.Ring != m.members.ring:
	case m.order.lacks(m.members.state, in.Seq):
		if frame := m.slices.add(&in); frame != nil {
			m.receiveMcast(frame, false)
		}
	case first:
		m.duplicate(id)
		if it := m.order.message(m.members.state, in.Seq); it != nil {
			it.classifyLoss(in.Sent, m.cfg.Congestion)
		}
	}
	return true
}
