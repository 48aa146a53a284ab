//go:build !purego

package envelope

import (
	"encoding/binary"
	"hash"
)

// shaNI is HMAC-SHA-256 with the instructions of the processor.
//
// Two rounds of SHA-256 take 4 cycles, and those of another message fit between them. So two messages are
// hashed together.
type shaNI struct {
	inner, outer shaState // after the blocks that depend on the key only

	state [2]shaState
	idle  shaState
	tail  [2][2 * shaBlock]byte // the last blocks, with what SHA-256 adds
}

const (
	shaBlock = 64
	shaSize  = 32
)

// shaState has the words of the state in the order that the instructions want: F E B A H G D C.
type shaState [8]uint32

// shaOrder is where each word is, A to H.
var shaOrder = [8]int{3, 2, 7, 6, 1, 0, 5, 4}

// shaInit is the state before the first block, FIPS 180-4, 5.3.3.
var shaInit = shaState{0x9b05688c, 0x510e527f, 0xbb67ae85, 0x6a09e667, 0x5be0cd19, 0x1f83d9ab, 0xa54ff53a, 0x3c6ef372}

func (s *shaState) put(digest []byte) {
	for i, at := range shaOrder {
		binary.BigEndian.PutUint32(digest[4*i:], s[at])
	}
}

// sha256Pair adds blocks to two states.
//
//go:noescape
func sha256Pair(s0, s1 *shaState, p0, p1 *byte, blocks int)

func newSHANI(newHash func() hash.Hash, key []byte) *shaNI {
	block := hmacKey(newHash, key)
	defer clear(block)
	m := &shaNI{inner: shaInit, outer: shaInit}
	defer clear(m.tail[0][:])
	defer clear(m.tail[1][:])
	for i, b := range block {
		m.tail[0][i], m.tail[1][i] = b^innerPad, b^outerPad
	}
	sha256Pair(&m.inner, &m.outer, &m.tail[0][0], &m.tail[1][0], 1)
	return m
}

func (m *shaNI) sum(tags [][maxHash]byte, messages [][]byte) {
	for i := 0; i < len(messages); i += 2 {
		j := min(i+1, len(messages)-1) // the last of an odd number is done twice
		a, b := messages[i], messages[j]
		m.state[0], m.state[1] = m.inner, m.inner
		m.add(a, b)
		m.add(m.end(0, a), m.end(1, b))

		m.state[0].put(m.tail[0][:])
		m.state[1].put(m.tail[1][:])
		m.state[0], m.state[1] = m.outer, m.outer
		m.add(m.end(0, m.tail[0][:shaSize]), m.end(1, m.tail[1][:shaSize]))
		m.state[0].put(tags[i][:])
		m.state[1].put(tags[j][:])
	}
}

// add adds the whole blocks of two messages to the states.
func (m *shaNI) add(a, b []byte) {
	n, na, nb := min(len(a), len(b))/shaBlock, len(a)/shaBlock, len(b)/shaBlock
	if n > 0 {
		sha256Pair(&m.state[0], &m.state[1], &a[0], &b[0], n)
	}
	if na > n {
		rest := &a[n*shaBlock]
		sha256Pair(&m.state[0], &m.idle, rest, rest, na-n)
	}
	if nb > n {
		rest := &b[n*shaBlock]
		sha256Pair(&m.state[1], &m.idle, rest, rest, nb-n)
	}
}

func (m *shaNI) end(i int, message []byte) []byte { return shaPad(&m.tail[i], message) }

// shaPad returns the last blocks of a message: what is left of it, a 1 bit, and the number of its bits. The
// block of the key counts too.
func shaPad(tail *[2 * shaBlock]byte, message []byte) []byte {
	n := copy(tail[:], message[len(message)/shaBlock*shaBlock:])
	tail[n] = 0x80
	size := shaBlock
	if n+1+8 > size {
		size = 2 * shaBlock
	}
	clear(tail[n+1 : size-8])
	binary.BigEndian.PutUint64(tail[size-8:], uint64(shaBlock+len(message))*8)
	return tail[:size]
}

func (m *shaNI) wipe() { *m = shaNI{} }
