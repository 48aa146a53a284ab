package plugin

import (
	"bytes"
	"slices"
	"testing"
)

// FuzzMessages sends a client's request and a message of the group to the EVS service, through frames and a synchronization
// round. The request gets one response, and all output is well-formed.
func FuzzMessages(f *testing.F) {
	const client, requestHead = 5, 16
	group := append(ne.AppendUint64(nil, 1), make([]byte, evsGroup)...)
	join := append(response(evsJoin, 0, 24), group...)
	for id := range uint32(evsRequests) {
		f.Add(append(response(id, 0, 24), group...), groupMessage(byte(id), 1, slices.Concat(group, []byte("data"))))
	}
	f.Add(frame(fromLog, 1, 2, []byte("text")), []byte{})
	f.Fuzz(func(t *testing.T, request, msg []byte) {
		if m, err := readFrame(bytes.NewReader(request)); err == nil && !bytes.HasPrefix(request[frameHead:], m.body) {
			t.Errorf("a frame has the body %x", m.body)
		}
		if len(request) < requestHead { // the listener refuses it
			return
		}
		var out bytes.Buffer
		e := &evs{out: &out, joined: map[uint64][]byte{}}
		send := func(kind uint16, number uint32, body []byte) {
			m, err := readFrame(bytes.NewReader(frame(kind, number, client, body)))
			if err == nil {
				err = e.handle(m)
			}
			if err != nil || !bytes.Equal(m.body, body) {
				t.Fatalf("%x arrives as %x: %v", body, m.body, err)
			}
		}
		r, peer := &round{self: member{2, 1}, plugin: send}, member{1, 1}
		r.view([]member{peer, r.self}, 8)
		send(toConnect, 0, nil)
		send(toRequest, 0, join)
		send(toRequest, 0, request)
		for _, m := range [][]byte{msg, groupMessage(groupBegin, 1, nil), msg} {
			if err := r.deliver(peer, m); err != nil {
				t.Fatal(err)
			}
		}
		responses := 0
		for out.Len() > 0 {
			m, err := readFrame(&out)
			if err != nil || (m.kind == fromReply || m.kind == fromEvent) && int(ne.Uint32(m.body)) != len(m.body) {
				t.Fatalf("%+v: %v", m, err)
			}
			if m.kind == fromReply {
				responses++
			}
		}
		if responses != 2 || !r.running {
			t.Errorf("%d responses to 2 requests; synchronized: %v", responses, r.running)
		}
	})
}
