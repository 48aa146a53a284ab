package pack

import (
	"encoding/binary"
	"errors"
)

// ErrMalformed says that bytes end too early, or too late.
var ErrMalformed = errors.New("malformed bytes")

// Writer collects bytes.
type Writer []byte

// Uint adds a number. Small ones are short.
func (w *Writer) Uint(numbers ...uint64) {
	for _, n := range numbers {
		*w = binary.AppendUvarint(*w, n)
	}
}

// Bytes adds a string of bytes with its length.
func (w *Writer) Bytes(b []byte) {
	w.Uint(uint64(len(b)))
	*w = append(*w, b...)
}

// Bool adds a truth.
func (w *Writer) Bool(v bool) {
	if v {
		*w = append(*w, 1)
	} else {
		*w = append(*w, 0)
	}
}

// Reader takes apart what a Writer has made.
type Reader struct {
	b   []byte
	bad bool
}

// Read begins to read b.
func Read(b []byte) *Reader { return &Reader{b: b} }

func (r *Reader) fail() { r.b, r.bad = nil, true }

// Uint reads a number.
func (r *Reader) Uint() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.fail()
		return 0
	}
	r.b = r.b[n:]
	return v
}

// Bytes reads a string of bytes. It is a part of what is read.
func (r *Reader) Bytes() []byte {
	n := r.Uint()
	if n > uint64(len(r.b)) {
		r.fail()
		return nil
	}
	v := r.b[:n:n]
	r.b = r.b[n:]
	return v
}

// Bool reads a truth.
func (r *Reader) Bool() bool { return r.Uint() != 0 }

// Count reads how many things follow, each of which has at least one byte.
func (r *Reader) Count() int {
	n := r.Uint()
	if n > uint64(len(r.b)) {
		r.fail()
		return 0
	}
	return int(n)
}

// CountUpTo is Count for things of which there may not be many.
func (r *Reader) CountUpTo(most int) int {
	n := r.Count()
	if n > most {
		r.fail()
		return 0
	}
	return n
}

// More says whether anything is left to read.
func (r *Reader) More() bool { return len(r.b) > 0 }

// Err is an error if anything was missing, or is left.
func (r *Reader) Err() error {
	if r.bad || len(r.b) > 0 {
		return ErrMalformed
	}
	return nil
}
