package knet

import (
	"encoding/binary"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet/internal/throttle"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

const (
	ethernetHeader = 14
	// readBatch is the number of frames that one call of Send reads.
	readBatch = 32

	// The time for which each activity may occupy the loop at once. Reading and transmitting share a budget, so reading
	// pauses while frames wait for it.
	readBurst, transmitBurst, receiveBurst = time.Millisecond, 3 * time.Millisecond, 20 * time.Millisecond
)

// Tunnel carries the Ethernet frames of nozzle devices. They never reach the [Handler].
type Tunnel struct {
	// Deliver takes a frame for this node, which is valid during the call, and reports success. It must not call the
	// handle. While it is nil, frames are only relayed.
	Deliver func(frame []byte) bool
	Stats   TunnelStats

	h      *Handle
	tx, rx throttle.Budget
	alarm  clock.Alarm // created on first use
	cursor int         // the host whose queue was served last
	free   [][]byte
}

// TunnelStats counts frames. A broadcast counts once for each destination.
type TunnelStats struct {
	TxFrames      uint64 `stat:"tx_frames" handover:"TxFrames"`
	TxBytes       uint64 `stat:"tx_bytes" handover:"TxBytes"`
	TxUnreachable uint64 `stat:"tx_unreachable" handover:"TxUnreachable"`
	TxOverload    uint64 `stat:"tx_overload" handover:"TxOverload"`
	RxFrames      uint64 `stat:"rx_frames" handover:"RxFrames"`
	RxBytes       uint64 `stat:"rx_bytes" handover:"RxBytes"`
	RxDropped     uint64 `stat:"rx_dropped" handover:"RxDropped"`
	RxOverload    uint64 `stat:"rx_overload" handover:"RxOverload"`
}

// Tunnel returns the handle's tunnel.
func (h *Handle) Tunnel() *Tunnel { return &h.tunnel }

// destination returns the node in the last two bytes of a frame's destination address, or all for a group address.
// A malformed frame has neither.
func destination(frame []byte) (node NodeID, all bool) {
	if len(frame) < ethernetHeader || len(frame) > packet.MaxMessage {
		return 0, false
	}
	return NodeID(binary.BigEndian.Uint16(frame[4:])), frame[0]&1 != 0
}

// Send transmits a batch of frames from read, which returns nil if it has none. The result is the earliest time for the next call.
func (t *Tunnel) Send(read func() []byte) clock.Instant {
	begin := time.Now()
	for range readBatch {
		frame := read()
		if frame == nil {
			break
		}
		if to, all := destination(frame); !all {
			t.route(t.h.byID[to], frame)
			continue
		}
		for _, n := range t.h.hosts {
			t.route(n, frame)
		}
	}
	t.tx.Charge(t.h.env.Turns.Now(), time.Since(begin))
	t.drain()
	return t.tx.AvailableAt(readBurst)
}

func (t *Tunnel) route(to *host, frame []byte) {
	if to != nil && to.via() != 0 {
		t.enqueue(t.h.byID[to.via()], Message{Data: frame, channel: packet.RelayNozzle, peer: to.ID})
	} else {
		t.enqueue(to, Message{Data: frame, channel: packet.Nozzle})
	}
}

// receive takes a reassembled message of a channel that is not the handler's. libknet does not throttle its senders, so
// excess frames are dropped before the expensive steps. Otherwise the socket would overflow, and lose tokens too.
func (t *Tunnel) receive(from *host, head *packet.DataHeader, message []byte) (err error) {
	h := t.h
	if head.Fragments > 1 {
		defer h.pool.Put(message)
	}
	if t.rx.AvailableAt(receiveBurst) > h.in.now {
		t.Stats.RxOverload++
		return nil
	}
	defer func(begin time.Time) { t.rx.Charge(h.in.now, time.Since(begin)) }(time.Now())
	if head.Compress != 0 {
		if message, err = h.expand(head.Compress, message); err != nil {
			return err
		}
		defer h.pool.Put(message)
	}
	peer := h.byID[NodeID(head.Peer)]
	relayed := h.relay.enabled && peer != nil && peer != from
	switch {
	case head.Channel == packet.Nozzle, relayed && head.Channel == packet.RelayNozzle|packet.Forwarded:
		t.deliver(message)
	case relayed && head.Channel == packet.RelayNozzle && peer.relays:
		t.enqueue(peer, Message{Data: message, channel: packet.RelayNozzle | packet.Forwarded, peer: from.ID})
		t.drainAt(h.in.now)
	default:
		t.Stats.RxDropped++
	}
	return nil
}

func (t *Tunnel) deliver(frame []byte) {
	if to, all := destination(frame); !all && to != t.h.set.Node || t.Deliver == nil || !t.Deliver(frame) {
		t.Stats.RxDropped++
		return
	}
	t.Stats.RxFrames++
	t.Stats.RxBytes += uint64(len(frame))
}
