package openais

import (
	"encoding/binary"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

var ne = binary.NativeEndian

// Messages begin with a header: size, number, and in answers and events a result. Fields are aligned to 8 bytes.
const (
	requestHead  = 16
	responseHead = 24
)

// message is a request. Fields that it does not have are 0.
type message []byte

func (m message) id() uint32 { return m.u32(8) }

func (m message) u32(at int) uint32 {
	if len(m) < at+4 {
		return 0
	}
	return ne.Uint32(m[at:])
}

func (m message) u64(at int) uint64 {
	if len(m) < at+8 {
		return 0
	}
	return ne.Uint64(m[at:])
}

// name reads a name: its length, and behind 8 bytes 256 more.
func (m message) name(at int) []byte {
	n := int(m.u32(at) & 0xffff)
	if n > 256 || len(m) < at+8+n {
		return nil
	}
	return m[at+8:][:n:n]
}

// tail is n bytes from a place on, or nothing if they are not all there.
func (m message) tail(at int, n uint64) (b []byte, ok bool) {
	if at > len(m) || n > uint64(len(m)-at) {
		return nil, false
	}
	return m[at:][:n:n], true
}

// response is an answer or event.
type response []byte

func reply(id uint32, result cserr.Error, size int) response {
	b := make(response, size)
	ne.PutUint32(b, uint32(size))
	ne.PutUint32(b[8:], id)
	ne.PutUint32(b[16:], uint32(result))
	return b
}

func (r response) u32(at int, v uint32) response {
	ne.PutUint32(r[at:], v)
	return r
}

func (r response) u64(at int, v uint64) response {
	ne.PutUint64(r[at:], v)
	return r
}
