package knet

import (
	"net/netip"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/knet/pathmtu"
)

// crypt is how packets are protected. A change takes three steps, so that nodes that make them at different times
// understand each other all the while:
//
//	prepare   packets with the new key are understood as well   on every node, by Apply
//	switch    packets are sent with the new key                 when all nodes have prepared
//	finish    packets with the old key are refused              when all nodes have switched
//
// Nodes of C take the steps at once, and this one reads its configuration in the background. So it may be late by a
// rotation of the token or two, when others have switched or even finished. Two rules make up for that:
//
//   - A host that has sent with the new key gets packets with the new key.
//   - What nobody can open is kept for a moment, and tried again when the new key is there.
type crypt struct {
	config *Crypto       // what Apply was given last
	active *envelope.Box // nil: packets are sent in clear
	other  *envelope.Box // the next one, or the previous one until the change is finished
	clear  bool          // packets in clear are understood
	phase  phase
	turned bool // active and other have changed places for a moment, see sendTwice
	kept   []kept
	size   int    // bytes in kept
	opened []byte // buffer of openEither
}

// kept is a datagram that may be from a host with a newer key.
type kept struct {
	local *local
	from  netip.AddrPort
	frame []byte
	at    clock.Instant
}

const (
	// keepBytes bounds what is kept, and keepTime for how long.
	keepBytes = 256 << 10
	keepTime  = 300 * time.Millisecond
)

type phase uint8

const (
	settled  phase = iota
	prepared       // other is the next one; nil if that is none
	switched       // other is the previous one
)

// prepareCrypto takes the encryption of new settings. At start it is in force at once.
func (h *Handle) prepareCrypto(c *Crypto) error {
	k := &h.crypt
	first := h.set.Node == 0
	if !first && c.equal(k.config) {
		return nil
	}
	var box *envelope.Box
	if c != nil {
		var err error
		if box, err = envelope.New(envelope.Config{Cipher: c.Cipher, Hash: c.Hash, Key: c.Key}); err != nil {
			return err
		}
		copied := *c
		copied.Key = append([]byte(nil), c.Key...)
		c = &copied
	}
	if k.config != nil {
		clear(k.config.Key)
	}
	k.config = c
	if first {
		k.active, k.clear = box, box == nil
		return nil
	}
	if k.other != nil {
		k.other.Wipe()
	}
	k.other, k.phase = box, prepared
	k.clear = k.clear || box == nil
	for _, n := range h.hosts {
		n.ahead = false
	}
	h.env.Turns.Next(h.retry)
	return nil
}

// keep keeps a datagram of a host for retry.
func (h *Handle) keep(lo *local, from netip.AddrPort, frame []byte) {
	k := &h.crypt
	if k.phase != settled || len(k.kept) > 0 && h.in.now.Sub(k.kept[0].at) > keepTime {
		clear(k.kept)
		k.kept, k.size = k.kept[:0], 0
	}
	if k.size+len(frame) <= keepBytes {
		k.kept = append(k.kept, kept{lo, from, slices.Clone(frame), h.in.now})
		k.size += len(frame)
	}
}

// retry reads again what was kept, with the new key.
func (h *Handle) retry() {
	list := h.crypt.kept
	h.crypt.kept, h.crypt.size = nil, 0
	for _, d := range list {
		if h.closed || d.local.socket == nil {
			return
		}
		if now := h.env.Turns.Now(); now.Sub(d.at) <= keepTime {
			h.process(d.local, [][]byte{d.frame}, []netip.AddrPort{d.from})
		}
	}
}

// box returns what protects packets to a host; nil is clear.
func (k *crypt) box(n *host) *envelope.Box {
	if k.phase == prepared && n.ahead != k.turned {
		return k.other
	}
	return k.active
}

// noteAhead records whether a host uses the prepared encryption. Its links take their packet sizes from that. A host
// goes back if the cluster has decided against the change.
func (h *Handle) noteAhead(n *host, ahead bool) {
	if n.ahead == ahead {
		return
	}
	n.ahead = ahead
	for _, l := range n.links {
		if l != nil {
			l.configure()
			h.wake(l)
		}
	}
}

// SwitchCrypto sends with the encryption that Apply has prepared. All nodes have to have prepared it.
func (h *Handle) SwitchCrypto() {
	k := &h.crypt
	if k.phase != prepared {
		return
	}
	k.active, k.other, k.phase = k.other, k.active, switched
	for _, n := range h.hosts {
		for _, l := range n.links {
			if l != nil {
				l.configure()
			}
		}
	}
	h.keepWill()
	h.tick()
}

// FinishCrypto ends the change: what is sent with the old encryption is refused. All nodes have to have switched.
func (h *Handle) FinishCrypto() {
	k := &h.crypt
	if k.phase != switched {
		return
	}
	if k.other != nil {
		k.other.Wipe()
	}
	k.other, k.phase, k.clear = nil, settled, k.active == nil
	h.keepWill()
}

func (k *crypt) wipe() {
	for _, b := range []*envelope.Box{k.active, k.other} {
		if b != nil {
			b.Wipe()
		}
	}
	if k.config != nil {
		clear(k.config.Key)
	}
	*k = crypt{}
}

// envelope returns the sizes of what is around a packet to a host.
func (k *crypt) envelope(n *host) (e pathmtu.Envelope) {
	if box := k.box(n); box != nil {
		e.Salt, e.Block, e.Hash = box.Sizes()
	}
	return e
}

// seal protects packets: each of sealed has room for exactly its datagram.
func seal(box *envelope.Box, sealed, plain [][]byte) {
	if box != nil {
		box.SealMany(sealed, plain)
		return
	}
	copy(sealed, plain)
}

// open finds the packets in datagrams, in place. A datagram that nobody can open has none. next says for each whether
// it was opened with the encryption that is only prepared.
func (k *crypt) open(plain, datagrams [][]byte, next []bool) {
	refused := len(datagrams)
	if k.active != nil {
		refused = k.active.OpenMany(plain, datagrams)
	} else {
		clear(plain)
	}
	clear(next)
	if refused == 0 {
		return
	}
	for i, p := range plain {
		if p != nil {
			continue
		}
		if k.other != nil {
			if p, err := k.other.Open(datagrams[i][:0], datagrams[i]); err == nil {
				plain[i], next[i] = p, k.phase == prepared
				continue
			}
		}
		if k.clear {
			plain[i], next[i] = datagrams[i], k.phase == prepared && k.other == nil
		}
	}
}
