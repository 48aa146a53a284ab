package clients

import (
	"fmt"
	"math/bits"
)

// Set has bit N set for node N, up to 63.
type Set uint64

// SetOf returns the set of the given nodes.
func SetOf[T int | uint32](ids ...T) (s Set) {
	for _, id := range ids {
		s |= 1 << id
	}
	return s
}

// Has reports whether a node is in the set.
func (s Set) Has(id int) bool { return s&SetOf(id) != 0 }

// Len returns the number of nodes.
func (s Set) Len() int { return bits.OnesCount64(uint64(s)) }

// IDs returns the nodes in ascending order.
func (s Set) IDs() (ids []int) {
	for ; s != 0; s &= s - 1 {
		ids = append(ids, bits.TrailingZeros64(uint64(s)))
	}
	return ids
}

// Outranks reports whether s is larger than other, or as large and has a lower node.
func (s Set) Outranks(other Set) bool {
	return s.Len() > other.Len() || s.Len() == other.Len() && s&-s < other&-other
}

func (s Set) String() string { return fmt.Sprint(s.IDs()) }
