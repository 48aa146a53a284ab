package clients

import (
	"fmt"
	"math/bits"
)

// maxNode is the highest node ID that a set must hold.
const maxNode = 256

// Set has bit N set for node N. The zero value is empty, and == compares sets.
type Set [maxNode/64 + 1]uint64

// SetOf returns the set of the given nodes.
func SetOf[T int | uint32](ids ...T) (s Set) {
	for _, id := range ids {
		s[id/64] |= 1 << (id % 64)
	}
	return s
}

// Has reports whether a node is in the set.
func (s Set) Has(id int) bool { return s[id/64]>>(id%64)&1 != 0 }

// Empty reports whether the set has no node.
func (s Set) Empty() bool { return s == Set{} }

// Union returns the nodes of either set.
func (s Set) Union(other Set) Set {
	for i := range s {
		s[i] |= other[i]
	}
	return s
}

// Without returns the nodes that other lacks.
func (s Set) Without(other Set) Set {
	for i := range s {
		s[i] &^= other[i]
	}
	return s
}

// Intersect returns the nodes that both sets have.
func (s Set) Intersect(other Set) Set { return s.Without(s.Without(other)) }

// Len returns the number of nodes.
func (s Set) Len() (n int) {
	for _, word := range s {
		n += bits.OnesCount64(word)
	}
	return n
}

// IDs returns the nodes in ascending order.
func (s Set) IDs() (ids []int) {
	for i, word := range s {
		for ; word != 0; word &= word - 1 {
			ids = append(ids, 64*i+bits.TrailingZeros64(word))
		}
	}
	return ids
}

// Outranks reports whether s is larger than other, or as large and has a lower node.
func (s Set) Outranks(other Set) bool {
	return s.Len() > other.Len() || s.Len() == other.Len() && !s.Empty() && s.IDs()[0] < other.IDs()[0]
}

func (s Set) String() string { return fmt.Sprint(s.IDs()) }
