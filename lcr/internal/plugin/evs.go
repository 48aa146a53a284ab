package plugin

import (
	"bytes"
	"io"
	"slices"
)

// EVS was a service of corosync 1.x: messages for groups of programs, and each configuration of the cluster. The
// layouts are those of its client library.
const (
	evsJoin = iota
	evsLeave
	evsMcastJoined
	evsMcastGroups
	evsMembership
	evsRequests
)

const (
	evsDeliver = iota // events
	evsConfchg
)

const (
	evsGroup   = 32  // bytes of a name
	evsMost    = 50  // groups in one call
	evsMembers = 384 // nodes in a list
	evsService = 0
	evsSafe    = 3 // EVS_TYPE_SAFE
)

// Results, as cs_error_t.
const (
	resultOK            = 1
	resultInvalid       = 7
	resultNotExist      = 12
	resultTooManyGroups = 30
)

// evs is the service as a plug-in that needs no other process.
type evs struct {
	out    io.Writer
	node   uint32
	joined map[uint64][]byte // names of groups, one after the other
	conf   []byte            // last event with a configuration
	nodes  []uint32
}

// native are plug-ins that this program has in itself.
var native = map[string]func(line io.ReadWriter) error{"corosync_evs": serveEVS}

func serveEVS(line io.ReadWriter) error {
	e := &evs{out: line, joined: make(map[uint64][]byte)}
	e.configure(nil, nil, nil)
	for {
		m, err := readFrame(line)
		if err == nil {
			err = e.handle(m)
		}
		if err != nil {
			return err
		}
	}
}

func (e *evs) tell(kind uint16, number uint32, client uint64, body []byte) error {
	_, err := e.out.Write(frame(kind, number, client, body))
	return err
}

func (e *evs) handle(m message) error {
	switch m.kind {
	case toStart:
		e.node = m.number
	case toAddresses: // the second and last word before the plug-in speaks
		if e.nodes == nil {
			e.nodes = []uint32{}
			ready := make([]byte, 120+evsRequests)
			ne.PutUint32(ready, evsService)
			copy(ready[8:], "corosync extended virtual synchrony service")
			ready[120+evsMcastJoined], ready[120+evsMcastGroups] = 1, 1
			return e.tell(fromReady, 0, 0, ready)
		}
	case toConfiguration:
		members, left, joined := lists(m.body)
		e.configure(members, left, joined)
		for _, c := range e.sorted() {
			if err := e.tell(fromEvent, 0, c, e.conf); err != nil {
				return err
			}
		}
	case toMessage:
		return e.deliver(m.number, m.body)
	case toConnect:
		e.joined[m.client] = nil
		if err := e.tell(fromConnected, 1, m.client, nil); err != nil {
			return err
		}
		return e.tell(fromEvent, 0, m.client, e.conf)
	case toDisconnect:
		delete(e.joined, m.client)
	case toRequest:
		return e.request(m.client, m.body)
	case toExit:
		return io.EOF
	}
	return nil
}

// sorted are the clients, oldest first.
func (e *evs) sorted() []uint64 {
	var ids []uint64
	for id := range e.joined {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// lists takes those of a frame apart.
func lists(body []byte) (a, b, c []uint32) {
	const head = 24
	if len(body) < head {
		return nil, nil, nil
	}
	at := head
	take := func(n uint32) (list []uint32) {
		for ; n > 0 && at+4 <= len(body); n-- {
			list = append(list, ne.Uint32(body[at:]))
			at += 4
		}
		return list
	}
	return take(ne.Uint32(body[12:])), take(ne.Uint32(body[16:])), take(ne.Uint32(body[20:]))
}

// configure makes the event that tells the configuration.
func (e *evs) configure(members, left, joined []uint32) {
	const head, size = 48, 48 + 3*4*evsMembers
	b := response(evsConfchg, resultOK, size)
	for i, list := range [][]uint32{members, left, joined} {
		list = list[:min(len(list), evsMembers)]
		ne.PutUint64(b[24+8*i:], uint64(len(list)))
		for k, id := range list {
			ne.PutUint32(b[head+4*evsMembers*i+4*k:], id)
		}
	}
	e.conf = b
	if e.nodes != nil {
		e.nodes = members
	}
}

// response is a message with a header of 1.x.
func response(id, result uint32, size int) []byte {
	b := make([]byte, size)
	ne.PutUint32(b, uint32(size))
	ne.PutUint32(b[8:], id)
	ne.PutUint32(b[16:], result)
	return b
}

func (e *evs) answer(client uint64, id, result uint32) error {
	return e.tell(fromReply, 0, client, response(id, result, 24))
}

func (e *evs) request(client uint64, req []byte) error {
	// Those to join, leave and send begin with the header of a response.
	const head = 24
	id := ne.Uint32(req[8:])
	switch id {
	case evsJoin, evsLeave:
		result := uint32(resultInvalid)
		if n := number(req, head); n <= evsMost && len(req) >= head+8+int(n)*evsGroup {
			result = e.change(client, id == evsJoin, req[head+8:][:int(n)*evsGroup])
		} else if n > evsMost {
			result = resultTooManyGroups
		}
		return e.answer(client, id+2, result)
	case evsMcastJoined, evsMcastGroups:
		size := number(req, head+8)
		groups, data := e.joined[client], req[min(len(req), head+16):]
		if id == evsMcastGroups {
			n := min(number(req, head+16), 1<<20)
			at := min(len(req), head+24)
			groups, data = req[at:min(len(req), at+int(n)*evsGroup)], req[min(len(req), at+int(n)*evsGroup):]
		}
		if size > uint64(len(data)) || len(groups)%evsGroup != 0 {
			return e.answer(client, id+2, resultInvalid)
		}
		body := ne.AppendUint64(nil, uint64(len(groups)/evsGroup))
		guarantee := uint64(totemAgreed)
		if len(req) >= head+4 && ne.Uint32(req[head:]) == evsSafe {
			guarantee = totemSafe
		}
		if err := e.tell(fromMessage, 0, guarantee, append(append(body, groups...), data[:size]...)); err != nil {
			return err
		}
		return e.answer(client, id+2, resultOK)
	case evsMembership:
		b := response(id+2, resultOK, 1576)
		ne.PutUint32(b[24:], e.node)
		for i, node := range e.nodes[:min(len(e.nodes), evsMembers)] {
			ne.PutUint32(b[28+4*i:], node)
		}
		ne.PutUint64(b[1568:], uint64(min(len(e.nodes), evsMembers)))
		return e.tell(fromReply, 0, client, b)
	}
	return e.answer(client, id+2, resultInvalid)
}

// number reads one of 64 bits; beyond the end it is 0.
func number(b []byte, at int) uint64 {
	if len(b) < at+8 {
		return 0
	}
	return ne.Uint64(b[at:])
}

// change adds groups to those of a client, or takes them away.
func (e *evs) change(client uint64, join bool, groups []byte) uint32 {
	if join {
		e.joined[client] = append(e.joined[client], groups...)
		return resultOK
	}
	for ; len(groups) > 0; groups = groups[evsGroup:] {
		at := index(e.joined[client], groups[:evsGroup])
		if at < 0 {
			return resultNotExist
		}
		e.joined[client] = slices.Delete(e.joined[client], at, at+evsGroup)
	}
	return resultOK
}

func index(list, group []byte) int {
	for at := 0; at < len(list); at += evsGroup {
		if bytes.Equal(list[at:at+evsGroup], group) {
			return at
		}
	}
	return -1
}

// deliver gives a message to all clients that are in one of its groups.
func (e *evs) deliver(from uint32, body []byte) error {
	n := number(body, 0)
	if n > uint64(len(body))/evsGroup || len(body) < 8+int(n)*evsGroup {
		return nil // not from this service
	}
	groups, data := body[8:][:int(n)*evsGroup], body[8+int(n)*evsGroup:]
	const head = 40
	event := response(evsDeliver, resultOK, head+len(data))
	ne.PutUint32(event[24:], from)
	ne.PutUint64(event[32:], uint64(len(data)))
	copy(event[head:], data)
	for _, client := range e.sorted() {
		for at := 0; at < len(groups); at += evsGroup {
			if index(e.joined[client], groups[at:at+evsGroup]) >= 0 {
				if err := e.tell(fromEvent, 0, client, event); err != nil {
					return err
				}
				break
			}
		}
	}
	return nil
}
