package ipcserver

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

const (
	// blockBytes is the size of the pieces of memory that queues are made of.
	blockBytes = 256 << 10
	// spareBlocks are kept for reuse, so that a client that is throttled again and again makes no work for the collector.
	spareBlocks = 6 * throttleBytes / blockBytes

	wordBytes = 8
	// headerBytes at the start of a message are delta-encoded. That is the header of a CPG delivery, which hardly changes, and
	// would otherwise take most of the memory of small messages.
	headerBytes = 23 * wordBytes
	// prefixBytes start each record: the length of the message, and a bit mask of the header words that follow.
	prefixBytes = 8
)

// pool keeps blocks that are not in use, and counts the bytes of the others.
type pool struct {
	spare [][]byte
	used  int
}

func (p *pool) get() []byte {
	p.used += blockBytes
	last := len(p.spare) - 1
	if last < 0 {
		return make([]byte, 0, blockBytes)
	}
	b := p.spare[last]
	p.spare = slices.Delete(p.spare, last, last+1)
	return b
}

func (p *pool) put(b []byte) {
	p.used -= blockBytes
	if len(p.spare) < spareBlocks {
		p.spare = append(p.spare, b[:0])
	}
}

// queue holds copies of messages in order. A record is a prefix, the header words that differ from the previous message, and
// the body. Bodies continue across blocks, so no message size wastes memory, and a long queue is never copied.
type queue struct {
	pool   *pool
	blocks [][]byte
	count  int
	bytes  int // of the records
	plain  int // of the messages

	header [headerBytes]byte // of the newest message
	oldest cursor
}

// cursor decodes the records of a queue.
type cursor struct {
	offset int // in the first block
	header [headerBytes]byte
	parts  [][]byte

	// The record that was decoded last.
	size, plain           int
	nextBlock, nextOffset int
}

// headerLen is the delta-encoded part of a message of n bytes.
func headerLen(n int) int { return min(n, headerBytes) &^ (wordBytes - 1) }

// held is the memory of the queue.
func (q *queue) held() int { return len(q.blocks) * blockBytes }

// push appends a message given in parts.
func (q *queue) push(parts [][]byte) {
	var header [headerBytes]byte
	n := 0
	for _, p := range parts {
		copy(header[min(n, headerBytes):], p)
		n += len(p)
	}
	skip, mask := headerLen(n), uint32(0)
	record := make([]byte, prefixBytes, prefixBytes+headerBytes)
	for at := 0; at < skip; at += wordBytes {
		if word := binary.NativeEndian.Uint64(header[at:]); word != binary.NativeEndian.Uint64(q.header[at:]) {
			mask |= 1 << (at / wordBytes)
			record = binary.NativeEndian.AppendUint64(record, word)
		}
	}
	copy(q.header[:], header[:skip])
	binary.NativeEndian.PutUint32(record, uint32(n))
	binary.NativeEndian.PutUint32(record[4:], mask)
	q.write(record, len(record))
	for _, p := range parts {
		inHeader := min(skip, len(p))
		q.write(p[inHeader:], 1)
		skip -= inHeader
	}
	q.count++
	q.plain += n
}

// write appends b, in pieces of at least unit bytes.
func (q *queue) write(b []byte, unit int) {
	q.bytes += len(b)
	for len(b) > 0 {
		if len(q.blocks) == 0 || len(q.blocks[len(q.blocks)-1])+unit > blockBytes {
			q.blocks = append(q.blocks, q.pool.get())
		}
		last := &q.blocks[len(q.blocks)-1]
		n := min(len(b), blockBytes-len(*last))
		*last, b = append(*last, b[:n]...), b[n:]
	}
}

// decode returns the parts of the message at the cursor, without advancing. The first part is its header.
func (c *cursor) decode(blocks [][]byte) [][]byte {
	b := blocks[0][c.offset:]
	c.plain, c.size = int(binary.NativeEndian.Uint32(b)), prefixBytes
	for mask := binary.NativeEndian.Uint32(b[4:]); mask != 0; mask &= mask - 1 {
		c.size += copy(c.header[bits.TrailingZeros32(mask)*wordBytes:], b[c.size:c.size+wordBytes])
	}
	clear(c.parts)
	c.parts = append(c.parts[:0], c.header[:headerLen(c.plain)])
	body := c.plain - len(c.parts[0])
	c.nextBlock, c.nextOffset = 0, c.offset+c.size
	c.size += body
	for {
		rest := blocks[c.nextBlock][c.nextOffset:]
		n := min(body, len(rest))
		if n > 0 {
			c.parts = append(c.parts, rest[:n])
		}
		if c.nextOffset += n; n == len(rest) {
			c.nextBlock, c.nextOffset = c.nextBlock+1, 0
		}
		if body -= n; body == 0 {
			return c.parts
		}
	}
}

// front returns the parts of the oldest message, valid until the queue changes.
func (q *queue) front() [][]byte { return q.oldest.decode(q.blocks) }

// pop removes the message that front has just returned.
func (q *queue) pop() {
	c := &q.oldest
	q.count--
	q.bytes -= c.size
	q.plain -= c.plain
	for _, b := range q.blocks[:c.nextBlock] {
		q.pool.put(b)
	}
	q.blocks, c.offset = slices.Delete(q.blocks, 0, c.nextBlock), c.nextOffset
	clear(c.parts)
}

// each calls f with the length and the parts of every message, oldest first.
func (q *queue) each(f func(n int, parts [][]byte)) {
	c := cursor{offset: q.oldest.offset, header: q.oldest.header}
	for blocks := q.blocks; len(blocks) > 0; blocks, c.offset = blocks[c.nextBlock:], c.nextOffset {
		parts := c.decode(blocks)
		f(c.plain, parts)
	}
}

// clear drops all messages.
func (q *queue) clear() {
	for _, b := range q.blocks {
		q.pool.put(b)
	}
	*q = queue{pool: q.pool}
}
