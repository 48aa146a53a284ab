package stream

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"iter"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
)

// maxBytes is the longest change that a client can make, and so bounds every string of a snapshot.
const maxBytes = 16 << 20

// digest is the length and checksum of what has been written to it.
type digest struct {
	length int
	sum    uint32
}

func (d *digest) Write(p []byte) (int, error) {
	d.length, d.sum = d.length+len(p), crc32.Update(d.sum, crc32.IEEETable, p)
	return len(p), nil
}

// Decoder reads a snapshot. After an error it returns zero values, and Verify fails.
type Decoder struct {
	in   *bufio.Reader
	read digest
	err  error
}

// NewDecoder begins to read r.
func NewDecoder(r io.Reader) *Decoder {
	d := new(Decoder)
	d.in = bufio.NewReader(io.TeeReader(r, &d.read))
	return d
}

// Uint reads a number.
func (d *Decoder) Uint() (v uint64) {
	if d.err == nil {
		v, d.err = binary.ReadUvarint(d.in)
	}
	if d.err != nil {
		return 0
	}
	return v
}

// Bool reads a boolean.
func (d *Decoder) Bool() bool { return d.Uint() != 0 }

// Bytes reads a string into new memory.
func (d *Decoder) Bytes() []byte {
	n := d.Uint()
	if n > maxBytes {
		d.err = fmt.Errorf("a string has %d bytes", n)
	}
	if d.err != nil {
		return nil
	}
	b := make([]byte, n)
	_, d.err = io.ReadFull(d.in, b)
	return b
}

// Items reads a count, and yields that many times or until an error.
func (d *Decoder) Items() iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for i := range d.Uint() {
			if d.err != nil || !yield(i) {
				return
			}
		}
	}
}

// Verify completes the restoration of a state, like [pack.Reader.Verify]. It compares checksums in place of the snapshots.
func (d *Decoder) Verify(invariants func() error, snapshot func() (io.Reader, error)) error {
	if d.err != nil {
		return fmt.Errorf("the snapshot is truncated or has another layout (%w): %w", d.err, pack.ErrMalformed)
	}
	if n, err := io.Copy(io.Discard, d.in); err != nil {
		return err
	} else if n > 0 {
		return fmt.Errorf("the snapshot has %d trailing bytes: %w", n, pack.ErrMalformed)
	}
	if err := invariants(); err != nil {
		return fmt.Errorf("the snapshot is inconsistent: %w", err)
	}
	var again digest
	r, err := snapshot()
	if err == nil {
		_, err = io.Copy(&again, r)
	}
	if err == nil && again != d.read {
		return errors.New("the snapshot has duplicate or unknown values")
	}
	return err
}
