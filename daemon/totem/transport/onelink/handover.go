package onelink

import (
	"fmt"

	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand implements transport.Hander. The sockets are passed on by the network.
func (b *Base) Hand(s *handover.State, h transport.Handler) {
	up, sent, received := b.binding.up, b.Tx.Stats, b.rx.Stats
	s.Value("up", &up)
	s.Value("sent", &sent)
	s.Value("received", &received)
	s.Value("rejected", &b.rejected)
	s.Value("rejected bytes", &b.rejectedBytes)
	s.Optional("incarnation", &b.env.Incarnation)
	for _, peer := range b.Peers {
		if from := b.senders[peer.ID]; from != nil && !s.Optional(fmt.Sprintf("incarnations %d", peer.ID), &from.runs) {
			from.runs.Accepts(b.env.Turns.Now(), 0) // a member needs no vetting
		}
	}
	if s.Saving() {
		if !b.binding.reported {
			s.Later("the network interface has not been detected yet")
		}
		return
	}
	if err := b.Start(h); err != nil {
		s.Fail(err)
		return
	}
	b.Tx.Stats, b.rx.Stats = sent, received
	b.binding.reported, b.binding.up = true, up
	b.binding.set(b.first)
}
