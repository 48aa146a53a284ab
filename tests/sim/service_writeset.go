package sim

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/big"
)

// writeSet is an immutable set of write IDs.
type writeSet struct{ bits big.Int }

func (s writeSet) has(id uint32) bool { return s.bits.Bit(int(id)) == 1 }
func (s writeSet) empty() bool        { return s.bits.Sign() == 0 }

func (s writeSet) with(id uint32) (r writeSet) {
	r.bits.SetBit(&s.bits, int(id), 1)
	return r
}

func (s writeSet) union(o writeSet) (r writeSet) {
	r.bits.Or(&s.bits, &o.bits)
	return r
}

func (s writeSet) minus(o writeSet) (r writeSet) {
	r.bits.AndNot(&s.bits, &o.bits)
	return r
}

func (s writeSet) intersect(o writeSet) writeSet { return s.minus(s.minus(o)) }

// String lists ranges, as in [1-4 7].
func (s writeSet) String() string {
	var ranges []string
	for id := range uint32(s.bits.BitLen()) {
		switch {
		case !s.has(id):
		case id == 0 || !s.has(id-1):
			ranges = append(ranges, fmt.Sprint(id))
		case !s.has(id + 1):
			ranges[len(ranges)-1] += fmt.Sprint("-", id)
		}
	}
	return fmt.Sprint(ranges)
}

// writesIn finds the writes in messages, log records or snapshots by their tag, so the checker needs none of these formats.
func writesIn(chunks ...[]byte) (s writeSet) {
	for _, rest := range chunks {
		for {
			if _, rest, _ = bytes.Cut(rest, []byte(tagWrite)); len(rest) < 4 {
				break
			}
			s.bits.SetBit(&s.bits, int(binary.BigEndian.Uint32(rest)), 1)
		}
	}
	return s
}
