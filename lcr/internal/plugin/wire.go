package plugin

import (
	"encoding/binary"
	"errors"
	"io"
)

// hostProtocol is HOST_PROTOCOL of lcr/plugin/host.h.
const hostProtocol = "2"

// Frames between this program and the process with the plug-in. lcr/plugin/host.h has the other end, with
// the meaning of each.
const (
	toStart uint16 = 1 + iota
	toAddresses
	toConfiguration
	toMessage
	toSyncInit
	toSyncProcess
	toSyncActivate
	toSyncAbort
	toConnect
	toDisconnect
	toRequest
	toQuorum
	toExit
)

const (
	fromReady uint16 = 1 + iota
	fromMessage
	fromReply
	fromEvent
	fromConnected
	fromSynced
	fromLog
	fromExit
)

const (
	frameHead = 24
	maxFrame  = 64 << 20
)

var ne = binary.NativeEndian

func frame(kind uint16, number uint32, client uint64, body []byte) []byte {
	size := (frameHead + len(body) + 7) &^ 7
	b := make([]byte, frameHead, size)
	ne.PutUint32(b, uint32(size))
	ne.PutUint16(b[4:], kind)
	ne.PutUint32(b[8:], uint32(len(body)))
	ne.PutUint32(b[12:], number)
	ne.PutUint64(b[16:], client)
	return append(b, body...)[:size]
}

type message struct {
	kind   uint16
	number uint32
	client uint64
	body   []byte
}

var errFrame = errors.New("malformed message from the plug-in process")

func readFrame(in io.Reader) (m message, err error) {
	var head [frameHead]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return m, err
	}
	size, length := ne.Uint32(head[:]), ne.Uint32(head[8:])
	if size < frameHead || size > maxFrame || length > size-frameHead {
		return m, errFrame
	}
	body := make([]byte, size-frameHead)
	_, err = io.ReadFull(in, body)
	return message{ne.Uint16(head[4:]), ne.Uint32(head[12:]), ne.Uint64(head[16:]), body[:length]}, err
}

// ring is the body of toConfiguration and toSyncInit.
func ring(seq uint64, lists ...[]uint32) []byte {
	b := ne.AppendUint64(nil, seq)
	representative := uint32(0)
	if len(lists[0]) > 0 {
		representative = lists[0][0]
	}
	b = ne.AppendUint32(b, representative)
	for i := range 3 {
		n := 0
		if i < len(lists) {
			n = len(lists[i])
		}
		b = ne.AppendUint32(b, uint32(n))
	}
	for _, l := range lists {
		for _, id := range l {
			b = ne.AppendUint32(b, id)
		}
	}
	return b
}

// swap turns a header of 1.x (size, id) into one of 3.x (id, size), and back.
func swap(msg []byte) {
	if len(msg) >= 12 {
		first := ne.Uint32(msg)
		copy(msg[:4], msg[8:12])
		ne.PutUint32(msg[8:], first)
	}
}
