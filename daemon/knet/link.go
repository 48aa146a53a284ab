package knet

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/knet/liveness"
	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/knet/pathmtu"
	"github.com/corosync-go/corosync/daemon/net"
)

// link is one link to one host.
type link struct {
	host  *host          `handover:"-"`
	local *local         `handover:"-"`
	addr  *net.Addr      `handover:"-"` // the other end
	live  liveness.Link  `handover:"live"`
	mtu   pathmtu.Search `handover:"mtu"`
	told  int            `handover:"told"`  // fragment size as it was logged last
	alien bool           `handover:"alien"` // a packet that cannot be decrypted has come since the last answer
	// doubt is since when something on it seems to be lost; 0: it does not. Other links are better until a later ping is answered.
	doubt  clock.Instant `handover:"doubt"`
	proved clock.Instant `handover:"proved"` // the last end of a doubt
	// spared says that other links are better until spare has passed since then, as this one loses messages again and again.
	spared bool          `handover:"spared"`
	spare  time.Duration `handover:"spare"`
	narrow bool          `handover:"narrow"` // it has been told that the path carries less than the interface
	stats  LinkStats     `handover:"stats"`
	// egressMTU is the limit that the kernel last reported for the interface towards the host, or 0. That interface need not
	// be the one with the local address.
	egressMTU int `handover:"egressMTU,optional"`
	// settledLength is the probe length after the last search, and formerLength the one before the path narrowed.
	settledLength int `handover:"-"`
	formerLength  int `handover:"-"`
}

// hasAlternative reports whether another link to the same host is up.
func (l *link) hasAlternative() bool {
	for _, other := range l.host.links {
		if other != nil && other != l && other.live.Up() {
			return true
		}
	}
	return false
}

// applyLink makes a link to a host what the settings say.
func (h *Handle) applyLink(n *host, id uint8) {
	lo, l := h.locals[id], n.links[id]
	if lo == nil || !n.Addrs[id].IsValid() {
		if l != nil {
			h.down(l, "the link was removed")
			n.links[id] = nil
		}
		return
	}
	to := netip.AddrPortFrom(n.Addrs[id].Unmap().WithZone(""), lo.set.Port)
	if l == nil || l.local != lo || l.addr.AddrPort != to {
		if l != nil {
			h.down(l, "the address has changed")
		}
		l = &link{host: n, local: lo, addr: net.NewAddr(to, uint32(lo.state.Index))}
		l.stats.DownCount = 1
		n.links[id] = l
	}
	l.configure()
	if l.told == 0 {
		l.told = l.mtu.Payload()
	}
}

// configure takes the parameters from the settings and from the interface.
func (l *link) configure() {
	h := l.local.handle
	l.live.SetTimers(l.local.set.Timers)
	l.live.SetDamping(len(h.set.Hosts) == 1) // with more nodes, a majority can quarantine one that flaps
	if scope := uint32(l.local.state.Index); scope != l.addr.Scope {
		l.addr = net.NewAddr(l.addr.AddrPort, scope)
	}
	set := pathmtu.Settings{
		IPv6: l.addr.Addr().Is6(), Interface: l.local.state.MTU, Fixed: h.set.MTU, Interval: h.set.MTUInterval,
		Envelope: h.crypt.envelope(l.host), Watch: time.Duration(len(h.set.Hosts)) * time.Second / time.Duration(tuning.MTUChecks),
	}
	if set != l.mtu.Settings() {
		l.settledLength, l.formerLength = 0, 0 // they hold only for one overhead and interface MTU
	}
	l.mtu.Set(set)
	l.host.touch()
	h.routes.stale = true
}

// next is when check has something to do.
func (l *link) next() clock.Instant {
	at := l.live.Next()
	if l.live.Answered() {
		at = min(at, l.mtu.Next())
	}
	return at
}

// lostLinkDue reports whether it is time to ping a lost link. The others are then pinged early, so that they come to share one timer.
func lostLinkDue(hosts []*host, now clock.Instant) bool {
	due := func(l *link) bool { return l != nil && l.live.Lost() && l.local.socket != nil && l.live.Due(now) }
	return slices.ContainsFunc(hosts, func(n *host) bool { return slices.ContainsFunc(n.links[:], due) })
}

// check sends the ping and the probe that are due, and takes the link down if answers are missing. retry is the result of lostLinkDue.
func (h *Handle) check(l *link, now clock.Instant, retry bool) {
	if gone, silence := l.live.Expire(now); gone {
		why := fmt.Sprintf("no reply for %d ms", silence.Milliseconds())
		if l.alien {
			why += ", and incoming packets cannot be decrypted: the keys differ"
		}
		h.ended(l, why)
	}
	if l.live.Abandon(now) {
		h.routes.stale = true
	}
	if l.live.Due(now) || retry && l.live.Lost() && l.live.HalfDue(now) {
		h.ping(l, now, true)
		l.live.Pinged(now)
	}
	if !l.live.Answered() {
		return
	}
	if size, length := l.mtu.Probe(now, l.live.RoundTrip()); size != 0 {
		p := h.control(l.host, length)
		packet.PutProbe(p, uint16(h.set.Node), l.local.id, uint16(size))
		n := h.sendControl(l)
		l.stats.TxPMTUPackets++
		l.stats.TxPMTUBytes += n
	}
	h.resized(l)
	narrow, top := l.mtu.Narrow()
	if !l.mtu.Searching() {
		l.noteMTU(now, narrow && l.mtu.Size() != l.egressMTU)
	}
	if !narrow || l.mtu.Size() == l.egressMTU {
		l.narrow = l.narrow && l.mtu.Searching()
	} else if !l.narrow {
		l.narrow = true
		if l.egressMTU > l.mtu.Size() {
			top = min(top, l.egressMTU)
		}
		h.log.Warningf("pmtud: possible MTU misconfiguration detected. kernel is reporting MTU: %d bytes for host %d link %d "+
			"but the other node is not acknowledging packets of this size. Messages are fragmented at %d bytes.",
			top, l.host.ID, l.local.id, l.mtu.Payload())
	}
}

// ping sends a ping. One that is not timed announces the next Data.
//
// A peer takes the number 0 for a new beginning, and forgets which numbers it has seen of the daemon that was here before. So it
// is told 0 until the first message goes to it, however many the others have had by then.
func (h *Handle) ping(l *link, now clock.Instant, timed bool) {
	p := packet.PingHeader{Link: l.local.id, Time: int64(now), Seq: h.out.seq, Timed: timed, Expands: true, Relays: h.relay.enabled}
	p.Incarnation, p.Tunnels = h.env.Incarnation, true
	if timed && !l.host.told {
		p.Seq = 0
	}
	p.Put(h.control(l.host, packet.PingLen), uint16(h.set.Node))
	l.stats.TxPingBytes += h.sendControl(l)
	l.stats.TxPingPackets++
}

// up follows a link that has come up.
func (h *Handle) up(l *link) {
	l.stats.UpCount++
	h.log.Infof("rx: host: %d link: %d is up", l.host.ID, l.local.id)
	h.changed(l.host)
}

// down takes a link down for a reason that is known.
func (h *Handle) down(l *link, why string) {
	if l.live.Down() {
		h.ended(l, why)
	}
}

// ended follows a link that has gone down.
func (h *Handle) ended(l *link, why string) {
	l.stats.DownCount++
	l.mtu.Forget()
	l.alien, l.doubt, l.spared = false, 0, false
	h.log.Infof("link: host: %d link: %d is down: %s", l.host.ID, l.local.id, why)
	h.changed(l.host)
}

// changed follows a host with other links than before.
func (h *Handle) changed(n *host) {
	n.touch()
	h.routes.stale = true
	use := h.set.Policy.preferred(n)
	n.best = best(use)
	switch {
	case len(use) == 0:
		h.log.Warningf("host: host: %d has no active links", n.ID)
		n.rx.Clear(0)
		n.zstd = false              // another daemon may come in its place
		h.wakeAt(h.env.Turns.Now()) // for the search for a relay
	case h.set.Policy == Passive:
		h.log.Infof("host: host: %d (passive) best link: %d (pri: %d)", n.ID, use[0].local.id, use[0].local.set.Priority)
	default:
		h.log.Infof("host: host: %d has %d active links", n.ID, len(use))
	}
}

func best(use []*link) int {
	if len(use) == 0 {
		return 0
	}
	return int(use[0].local.id) + 1
}

// resized tells of another fragment size.
func (h *Handle) resized(l *link) {
	now := l.mtu.Payload()
	if now == l.told {
		return
	}
	h.log.Infof("pmtud: PMTUD link change for host: %d link: %d from %d to %d", l.host.ID, l.local.id, l.told, now)
	l.told = now
	h.routes.stale = true
	least := 0
	for _, n := range h.hosts {
		for _, l := range n.links {
			switch {
			case l == nil || !l.live.Answered():
			case l.mtu.Searching():
				return
			case least == 0 || l.told < least:
				least = l.told
			}
		}
	}
	if least != 0 && least != h.mtu {
		h.mtu = least
		h.log.Infof("pmtud: Global data MTU changed to: %d", least)
	}
}
