package replica

import (
	"cmp"
	"encoding/binary"
)

// Stamp stands for the history of a state. Members with equal ones have equal states.
type Stamp struct {
	// Events counts the changes and departures.
	Events uint64
	// Digest depends on each of them, and on their order.
	Digest uint64
}

// add is the stamp after one more event.
func (s Stamp) add(e *entry) Stamp {
	h := mix(s.Digest, uint64(e.kind))
	h = mix(h, uint64(e.by.Node)<<32|uint64(e.by.Process))
	h = mix(h, e.client.Number)
	h = mix(h, e.number)
	if e.direct {
		return Stamp{Events: s.Events + 1, Digest: h} // nobody else can have made a change with this number
	}
	b := e.change
	for ; len(b) >= 8; b = b[8:] {
		h = mix(h, binary.LittleEndian.Uint64(b))
	}
	if len(b) > 0 {
		var last [8]byte
		copy(last[:], b)
		h = mix(h, binary.LittleEndian.Uint64(last[:]))
	}
	return Stamp{Events: s.Events + 1, Digest: mix(h, uint64(len(e.change)))}
}

// mix is the finalizer of SplitMix64 over both numbers. It is no defence against members that lie:
// a member can change the state anyway.
func mix(a, b uint64) uint64 {
	x := a ^ (b + 0x9e3779b97f4a7c15 + a<<6 + a>>2)
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// here is what a member has told in a round.
type here struct {
	// epoch is the last ring with quorum in which this history went on.
	epoch uint64
	stamp Stamp
}

// history is what several members may have in common.
type history struct {
	here
	members int
}

// compare orders histories. The one that went on with quorum wins. Of parts that have been together
// until now, the largest wins.
func (a history) compare(b history) int {
	return cmp.Or(cmp.Compare(a.epoch, b.epoch), cmp.Compare(a.members, b.members),
		cmp.Compare(a.stamp.Events, b.stamp.Events), cmp.Compare(a.stamp.Digest, b.stamp.Digest))
}

// longest returns the history that wins.
func longest(heres map[Member]here) here {
	all := make(map[Stamp]history, 1)
	for _, h := range heres {
		s := all[h.stamp]
		all[h.stamp] = history{here{max(s.epoch, h.epoch), h.stamp}, s.members + 1}
	}
	var best history
	for _, h := range all {
		if h.compare(best) > 0 {
			best = h
		}
	}
	return best.here
}
