package knet

import (
	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/knet/packet"
)

// openEither is crypt.open while two kinds of encryption are accepted. If they differ only in the cipher, a datagram
// passes the authentication of both. So it is not decrypted in place, and the packet's header decides.
func (h *Handle) openEither(plain, datagrams [][]byte, next []bool) {
	k := &h.crypt
	for i, datagram := range datagrams {
		plain[i], next[i] = nil, false
		for _, box := range [...]*envelope.Box{k.active, k.other} {
			p, err := box.Open(k.opened[:0], datagram)
			if err != nil {
				continue
			}
			k.opened = p
			if _, sender, err := packet.Parse(p); err == nil && h.byID[NodeID(sender)] != nil {
				plain[i], next[i] = datagram[:copy(datagram, p)], box == k.other && k.phase == prepared
				break
			}
		}
	}
}
