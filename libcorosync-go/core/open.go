package main

/*
#include "core.h"
*/
import "C"

import (
	"errors"
	"syscall"
	"unsafe"

	"github.com/mattn/go-pointer"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// opening is a protocol's client before it is a transport.
type opening interface {
	transport
	Step() error // EAGAIN, bare: poll and call again
	Abort()
	Share()
}

// start begins a conversation in a protocol. It says for what the C side has to poll.
func (c *client) start(p int, r *C.struct_core_record) error {
	if p == C.CORE_KIND_QB_SHM {
		q, err := startQB(r.service, int(r.fd))
		if err != nil {
			return err
		}
		c.opening = q
		r.fd, r.poll_for = C.int32_t(q.Setup()), unix.POLLIN
		return nil
	}
	k, err := startCoroIPC(r)
	if err != nil {
		return err
	}
	c.opening = k
	r.fd, r.poll_for = C.int32_t(k.Fd()), C.int32_t(k.Wants())
	return nil
}

// startCoroIPC begins with coroipc. Only libcoroipcc chooses the socket and the sizes of the buffers.
func startCoroIPC(r *C.struct_core_record) (*coroipc.Client, error) {
	if r.path[0] == 0 {
		return coroipc.Start(int(r.number), C.CORE_MAX_MESSAGE)
	}
	sizes := coroipc.Buffers{Request: int(r.words[0]), Response: int(r.words[1]), Events: int(r.words[2])}
	return coroipc.StartAt(C.GoString(&r.path[0]), int(r.number), sizes)
}

// startQB begins with libqb's protocol, unless the C side has.
func startQB(service *C.char, greeted int) (*qbipc.Client, error) {
	if greeted >= 0 {
		return qbipc.Greeted(greeted), nil
	}
	return qbipc.Start(C.GoString(service), C.CORE_MAX_MESSAGE)
}

//export csgo_open
func csgo_open(r *C.struct_core_record) C.int {
	wanted := ""
	if r.wanted != nil {
		wanted = C.GoString(r.wanted)
	}
	c := &client{}
	old := r.service == nil
	// As conn.Protocols has it. Package conn knows messages, and what these need takes memory, which programs may have locked.
	try := map[string][]int{"": {C.CORE_KIND_QB_SHM, C.CORE_KIND_COROIPC}, "qb": {C.CORE_KIND_QB_SHM}, "coroipc": {C.CORE_KIND_COROIPC}}[wanted]
	if old {
		try = []int{C.CORE_KIND_COROIPC}
	}
	if len(try) == 0 {
		return C.int(syscall.EPROTONOSUPPORT)
	}
	var err error
	for _, p := range try {
		err = c.start(p, r)
		if c.refused == nil {
			c.refused = err
		}
		if !errors.Is(err, syscall.ECONNREFUSED) {
			break
		}
	}
	if old && errors.Is(err, syscall.ECONNREFUSED) {
		return C.int(syscall.ENOMSG) // programs of that time try again until there is a daemon
	}
	if err != nil {
		return errno(c.refused)
	}
	r.core = pointer.Save(c)
	return C.int(syscall.EAGAIN)
}

//export csgo_step
func csgo_step(r *C.struct_core_record) C.int {
	c := of(r)
	err := c.opening.Step()
	if e, bare := err.(syscall.Errno); bare && e == syscall.EAGAIN {
		if k, ok := c.opening.(*coroipc.Client); ok {
			r.poll_for = C.int32_t(k.Wants())
		}
		return C.int(e)
	}
	if err != nil {
		pointer.Unref(r.core)
		r.core = nil
		if c.refused != nil {
			err = c.refused
		}
		if errors.Is(err, syscall.EAGAIN) { // the daemon's refusal: not ready yet
			return C.int(syscall.ENOMSG)
		}
		return errno(err)
	}
	c.opening.Share()
	switch t := c.opening.(type) {
	case *qbipc.Client:
		describeQB(r, t)
	case *coroipc.Client:
		describeCoroIPC(r, t)
	}
	c.t, c.opening = c.opening, nil
	return 0
}

//export csgo_abort
func csgo_abort(r *C.struct_core_record) {
	if c := of(r); c != nil {
		c.opening.Abort()
		pointer.Unref(r.core)
		r.core = nil
	}
}

// putMaps writes down mappings.
func putMaps(r *C.struct_core_record, maps [][]byte) {
	for i, m := range maps {
		r.maps[i] = C.struct_core_map{addr: unsafe.Pointer(unsafe.SliceData(m)), len: C.uint64_t(len(m))}
	}
}

// takeMaps is its reverse.
func takeMaps(r *C.struct_core_record, maps [][]byte) {
	for i := range maps {
		if m := r.maps[i]; m.len > 0 {
			maps[i] = unsafe.Slice((*byte)(m.addr), int(m.len))
		}
	}
}

// describeQB writes down all that a connection is.
func describeQB(r *C.struct_core_record, q *qbipc.Client) {
	s := q.State()
	r.kind, r.answered = C.CORE_KIND_QB_SHM, 0
	r.fd, r.live_fd, r.byte_fd, r.reply_fd = C.int32_t(q.Fd()), C.int32_t(s.Setup), C.int32_t(s.Setup), -1
	if s.Dgram {
		r.kind = C.CORE_KIND_QB_SOCKET
		r.byte_fd, r.reply_fd = -1, C.int32_t(s.Request)
	}
	r.fds = [4]C.int32_t{C.int32_t(s.Setup), C.int32_t(s.Request), C.int32_t(s.Event), -1}
	r.max_message = C.uint64_t(s.MaxMessage)
	r.server_pid, r.server_uid, r.server_gid = C.int32_t(s.Server.PID), C.uint32_t(s.Server.UID), C.uint32_t(s.Server.GID)
	putMaps(r, s.Maps[:])
	path := unsafe.Slice((*byte)(unsafe.Pointer(&r.path)), len(r.path))
	clear(path)
	copy(path[:len(path)-1], s.Path)
	for i, n := range s.Words {
		r.words[i] = C.uint64_t(n)
	}
	r.reply_sem, r.event_sem = nil, nil
	if reply, event, ok := q.Sems(); ok {
		r.reply_sem, r.event_sem = reply.Pointer(), event.Pointer()
	}
}

// describeCoroIPC is describeQB for the other protocol.
func describeCoroIPC(r *C.struct_core_record, k *coroipc.Client) {
	s := k.State()
	fd := C.int32_t(s.Socket)
	r.kind, r.answered = C.CORE_KIND_COROIPC, 1
	r.fd, r.live_fd, r.byte_fd, r.reply_fd = fd, fd, fd, -1
	r.fds = [4]C.int32_t{fd, -1, -1, -1}
	r.max_message = C.uint64_t(k.MaxMessage())
	r.words[0] = C.uint64_t(s.Service)
	putMaps(r, s.Maps[:])
	reply, event := k.Sems()
	r.reply_sem, r.event_sem = reply.Pointer(), event.Pointer()
}

//export csgo_adopt
func csgo_adopt(r *C.struct_core_record) C.int {
	t, err := adopt(r)
	if err != nil {
		return errno(err)
	}
	r.core = pointer.Save(&client{t: t})
	return 0
}

func adopt(r *C.struct_core_record) (transport, error) {
	if r.kind == C.CORE_KIND_COROIPC {
		s := coroipc.State{Socket: int(r.fds[0]), Service: int(r.words[0])}
		takeMaps(r, s.Maps[:])
		return coroipc.Adopt(s)
	}
	s := qbipc.State{
		Dgram:      r.kind == C.CORE_KIND_QB_SOCKET,
		MaxMessage: int(r.max_message),
		Server:     qbipc.Credentials{PID: int32(r.server_pid), UID: uint32(r.server_uid), GID: uint32(r.server_gid)},
		Setup:      int(r.fds[0]),
		Request:    int(r.fds[1]),
		Event:      int(r.fds[2]),
	}
	takeMaps(r, s.Maps[:])
	s.Path = cstring(unsafe.Slice((*byte)(unsafe.Pointer(&r.path)), len(r.path)))
	return qbipc.Adopt(s)
}
