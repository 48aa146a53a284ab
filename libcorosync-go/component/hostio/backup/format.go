package backup

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"time"
)

// Version is that of the format that [Encode] writes.
const Version = 1

const (
	magic    = "corosync backup\n"
	maxBlock = 1 << 20
)

// ErrDamaged is matched by the errors for a backup that is truncated or altered.
var ErrDamaged = errors.New("the backup is damaged")

// Header describes a snapshot. Only Service is required.
type Header struct {
	Service        string    `json:"service,omitempty"`
	ServiceVersion string    `json:"service_version,omitempty"`
	Cluster        string    `json:"cluster,omitempty"`
	Node           uint32    `json:"nodeid,omitempty"`
	Time           time.Time `json:"time,omitzero"`
	// Token is the fencing token of the last event in the snapshot.
	Token uint64 `json:"token,omitempty,string"`
}

// chain is the checksum of all blocks so far, so that none can be dropped or moved.
type chain uint32

func (c *chain) add(b []byte) uint32 {
	*c = chain(crc32.Update(uint32(*c), crc32.MakeTable(crc32.Castagnoli), b))
	return uint32(*c)
}

type encoder struct {
	snapshot io.Reader
	sum      chain
	data     bytes.Buffer
	out      bytes.Buffer
	err      error
}

// Encode returns the backup of a snapshot. It reads the snapshot as it is read itself.
func Encode(h Header, snapshot io.Reader) io.Reader {
	header, err := json.Marshal(h)
	e := &encoder{snapshot: snapshot, err: err}
	e.out.Write(binary.LittleEndian.AppendUint32([]byte(magic), Version))
	e.block(header)
	return e
}

func (e *encoder) block(data []byte) {
	length := binary.LittleEndian.AppendUint32(nil, uint32(len(data)))
	e.sum.add(length)
	e.out.Write(length)
	e.out.Write(data)
	e.out.Write(binary.LittleEndian.AppendUint32(nil, e.sum.add(data)))
}

func (e *encoder) Read(p []byte) (int, error) {
	for e.out.Len() == 0 {
		if e.err != nil {
			return 0, e.err
		}
		e.data.Reset()
		if _, err := e.data.ReadFrom(io.LimitReader(e.snapshot, maxBlock)); err != nil {
			e.err = fmt.Errorf("reading the snapshot: %w", err)
		} else if e.block(e.data.Bytes()); e.data.Len() == 0 {
			e.err = io.EOF
		}
	}
	return e.out.Read(p)
}

type decoder struct {
	in           io.Reader
	offset       int64
	sum          chain
	buffer, data []byte
	err          error
}

// Decode reads the header of a backup. The snapshot yields only checked bytes, and io.EOF only if the backup is complete.
func Decode(r io.Reader) (h Header, snapshot io.Reader, err error) {
	d := &decoder{in: r, buffer: make([]byte, maxBlock+4)}
	prefix, err := d.take(len(magic) + 4)
	if len(prefix) > 0 && !bytes.HasPrefix([]byte(magic), prefix[:min(len(prefix), len(magic))]) {
		return h, nil, errors.New("this is not a backup of a service, or its beginning is damaged")
	}
	if err != nil {
		return h, nil, err
	}
	if v := binary.LittleEndian.Uint32(prefix[len(magic):]); v != Version {
		return h, nil, fmt.Errorf("the backup has format version %d, and this release reads version %d", v, Version)
	}
	header, err := d.block()
	if err != nil {
		return h, nil, err
	}
	if err := json.Unmarshal(header, &h); err != nil {
		return h, nil, fmt.Errorf("%w: its header is malformed: %w", ErrDamaged, err)
	}
	return h, d, nil
}

func (d *decoder) take(size int) ([]byte, error) {
	n, err := io.ReadFull(d.in, d.buffer[:size])
	if d.offset += int64(n); err == io.EOF || err == io.ErrUnexpectedEOF {
		err = fmt.Errorf("%w: it is truncated after %d bytes", ErrDamaged, d.offset)
	}
	return d.buffer[:n], err
}

func (d *decoder) block() ([]byte, error) {
	start := d.offset
	b, err := d.take(4)
	if err != nil {
		return nil, err
	}
	size := binary.LittleEndian.Uint32(b)
	if d.sum.add(b); size > maxBlock {
		return nil, fmt.Errorf("%w: the block at offset %d has an invalid length", ErrDamaged, start)
	}
	if b, err = d.take(int(size) + 4); err != nil {
		return nil, err
	}
	if d.sum.add(b[:size]) != binary.LittleEndian.Uint32(b[size:]) {
		return nil, fmt.Errorf("%w: the block at offset %d has a wrong checksum", ErrDamaged, start)
	}
	return b[:size], nil
}

func (d *decoder) Read(p []byte) (int, error) {
	for len(d.data) == 0 {
		if d.err != nil {
			return 0, d.err
		}
		if d.data, d.err = d.block(); d.err == nil && len(d.data) == 0 {
			d.err = d.end()
		}
	}
	n := copy(p, d.data)
	d.data = d.data[n:]
	return n, nil
}

func (d *decoder) end() error {
	if _, err := io.ReadFull(d.in, d.buffer[:1]); err != nil {
		return err
	}
	return fmt.Errorf("%w: data follow its end at offset %d", ErrDamaged, d.offset)
}
