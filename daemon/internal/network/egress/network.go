package egress

import (
	"net/netip"

	"github.com/corosync-go/corosync/daemon/net"
)

// Wrap returns a network whose sockets transmit through the controller.
func (c *Controller) Wrap(n net.Network) net.Network { return network{n, c} }

type network struct {
	net.Network
	c *Controller
}

func (n network) Listen(addr netip.AddrPort, o net.Options) (net.Socket, error) {
	s, err := n.Network.Listen(addr, o)
	if err != nil {
		return nil, err
	}
	return &socket{s, n.c}, nil
}

type socket struct {
	net.Socket
	c *Controller
}

func (s *socket) Send(b *net.Batch) {
	c := s.c
	if c.burst.payload > 0 {
		c.burst.measure(b)
	}
	b.Unsegmented = !c.maySegment()
	if c.bypass {
		s.Socket.Send(b)
		return
	}
	c.pacer.send(s.Socket, b)
}

func (s *socket) Close() {
	s.c.Flush()
	s.Socket.Close()
}

// measure adds the datagrams of a batch to the burst.
func (b *burst) measure(batch *net.Batch) {
	run, bytes := -1, 0
	for _, d := range batch.Deliveries() {
		if d.Run != run {
			run, bytes = d.Run, 0
			previous := 0
			for _, f := range batch.Runs()[run].Frames {
				b.segmentable = b.segmentable || len(f) <= previous
				bytes, previous = bytes+len(f), len(f)
			}
		}
		b.bytes += bytes
	}
}
