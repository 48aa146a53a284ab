package knet

import (
	"fmt"

	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand saves what is known of the other nodes, or restores it. Then apply calls [Handle.Apply] with the settings that were in force.
// The sockets are passed on by the network.
func (h *Handle) Hand(s *handover.State, apply func() error) {
	if !s.Saving() {
		h.still = true
		if err := apply(); err != nil {
			s.Fail(err)
			return
		}
	} else if h.crypt.phase != settled {
		s.Later("a crypto reconfiguration is in progress")
		return
	}
	sent, received := h.Sent(), h.in.box.Stats
	s.Value("sent", &sent)
	s.Value("received", &received)
	s.Value("sequence", &h.out.seq)
	tracked := s.Optional("incarnation", &h.env.Incarnation)
	s.Value("stats", &h.stats)
	s.Value("own", &h.own)
	s.Value("mtu", &h.mtu)
	for _, n := range h.hosts {
		s.In(fmt.Sprint(n.ID), func(s *handover.State) { n.hand(s) })
		if !tracked {
			n.runs.Accepts(h.env.Turns.Now(), 0) // a member needs no vetting
		}
	}
	if !s.Restored() {
		return
	}
	h.sent, h.in.box.Stats = sent, received
	h.still = false
	h.routes.stale = true
	h.tick()
}

func (n *host) hand(s *handover.State) {
	heard := -1
	if n.heard != nil {
		heard = int(n.heard.local.id)
	}
	s.Value("host", n)
	s.Value("heard", &heard)
	n.handle.tunnel.handQueue(s, n)
	for i, l := range n.links {
		if l == nil {
			continue
		}
		if s.Value(fmt.Sprintf("link %d", i), l); s.Saving() {
			continue
		}
		l.configure()
		l.live.Hurry(l.doubt != 0)
		if i == heard {
			n.heard = l
		}
	}
}
