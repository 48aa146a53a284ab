package openais

import (
	"bytes"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// FuzzMessage checks that the fields of a request lie within it, and that each service has a well-formed refusal for it.
func FuzzMessage(f *testing.F) {
	var hosts []*Host
	for name := range numbers {
		hosts = append(hosts, New(name, nil))
	}
	for id := range uint32(24) {
		f.Add([]byte(reply(id, 0, 64).u32(requestHead, 5)), uint16(requestHead))
	}
	f.Add([]byte(moveMark+"\x01\x02\x00\x00"), uint16(0))
	f.Fuzz(func(t *testing.T, b []byte, offset uint16) {
		m, at := message(slices.Clip(b)), int(offset)
		if name := m.name(at); name != nil && (cap(name) > 256 || !bytes.HasPrefix(b[at+8:], name)) {
			t.Errorf("the name is %q", name)
		}
		if tail, ok := m.tail(at+8, m.u64(at)); ok && (uint64(cap(tail)) != m.u64(at) || !bytes.HasPrefix(b[at+8:], tail)) {
			t.Errorf("the data are %q", tail)
		}
		if p, ok := parseMove(b); ok && !bytes.Equal(b, append([]byte(moveMark), byte(p), byte(p>>8), byte(p>>16), byte(p>>24))) {
			t.Errorf("a transfer from process %d", p)
		}
		for _, h := range hosts {
			r := message(h.service.failure(m, cserr.TryAgain))
			if len(r) < responseHead || len(r) > 1<<20 || int(r.u32(0)) != len(r) || cserr.Error(r.u32(16)) != cserr.TryAgain {
				t.Errorf("%s refuses with %d bytes: %.24x", h.server.Name, len(r), r)
			}
		}
	})
}
