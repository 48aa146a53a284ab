package knet

import (
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// complainEvery is the time between two lines about bad packets of the same sender.
const complainEvery = time.Minute

// complainAfter is how long it goes on before the first line. A key that changes may come a moment late.
const complainAfter = time.Second

// complaint counts the bad packets of a sender that have not been told.
type complaint struct {
	count uint64
	since clock.Instant // 0: none
	told  clock.Instant
}

// complaints are those of hosts, by id, and of all strangers together: the memory that they take has a bound.
type complaints struct {
	hosts     map[NodeID]*complaint
	strangers complaint
}

// note counts a bad packet and reports whether it is time to tell, and of how many.
func (c *complaint) note(now clock.Instant) (count uint64, tell bool) {
	c.count++
	if c.since == 0 {
		c.since = now
	}
	if now.Sub(c.since) < complainAfter || c.told != 0 && now.Sub(c.told) < complainEvery {
		return 0, false
	}
	count, c.count, c.since, c.told = c.count, 0, 0, now
	return count, true
}

// source finds who has an address, and its complaint.
func (h *Handle) source(lo *local, from netip.Addr) (string, *complaint, *link) {
	for _, n := range h.byAddr[from] {
		l := n.links[lo.id]
		if l == nil || l.addr.Addr() != from {
			if l = n.at(from); l == nil {
				continue
			}
		}
		if h.bad.hosts == nil {
			h.bad.hosts = map[NodeID]*complaint{}
		}
		c := h.bad.hosts[n.ID]
		if c == nil {
			c = &complaint{}
			h.bad.hosts[n.ID] = c
		}
		return n.String(), c, l
	}
	return "an unknown node", &h.bad.strangers, nil
}

// unreadable counts a datagram that no key fits.
func (h *Handle) unreadable(lo *local, from netip.AddrPort, frame []byte) {
	h.stats.unreadable++
	who, c, l := h.source(lo, from.Addr())
	if l != nil {
		l.alien = true
		l.host.noteRejection(h.in.now, "they cannot be decrypted, so the key, cipher or hash differs")
		h.keep(lo, from, frame)
	}
	if n, tell := c.note(h.in.now); tell {
		h.log.Errorf("rx: Unable to decrypt packet from %v (size %d)! Check crypto key and configuration of %s. "+
			"Packets since the last report: %d", from, len(frame), who, n)
	}
}

// dropped counts a packet that makes no sense.
func (h *Handle) dropped(lo *local, from netip.AddrPort, why error) {
	if why == errUnreachable { //nolint:errorlint // never wrapped; usual while links come up
		return
	}
	h.stats.dropped++
	who, c, l := h.source(lo, from.Addr())
	switch {
	case l == nil:
	case why == errStranger || why == errAddress: //nolint:errorlint // never wrapped
		l.host.noteRejection(h.in.now, "their node ID or link does not match the nodelist, or only that node encrypts")
	default:
		l.host.noteRejection(h.in.now, "they are not valid knet packets, so the encryption or transport differs")
	}
	if n, tell := c.note(h.in.now); tell {
		h.log.Warningf("rx: Packet rejected from %v: %v. The sender is %s. Packets since the last report: %d", from, why, who, n)
	}
}
