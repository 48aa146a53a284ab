package machine

import (
	"errors"
	"net/netip"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// Transmit sends each datagram on each way, in the order of the lists, without a [Socket]. Datagrams that the kernel refuses
// are left out. The errors say why.
func Transmit(datagrams [][]byte, ways []net.Way) error {
	// The ways of one link follow each other. They share a socket.
	type source struct {
		from       netip.Addr
		scope      uint32
		group      netip.Addr
		ttl, class uint8
	}
	var errs []error
	var last source
	fd := -1
	for i := range ways {
		w := &ways[i]
		s := source{from: w.From, scope: w.Scope, class: w.TOS}
		o := net.Options{Priority: net.Interactive, TOS: w.TOS, Scope: w.Scope, FreeBind: true}
		if to := w.To.Addr().Unmap(); to.IsMulticast() || to == broadcast {
			s.group, s.ttl = to, w.TTL
			o.Multicast = &net.Multicast{Group: to, Local: w.From, TTL: int(w.TTL)}
		}
		if fd < 0 || s != last {
			if fd >= 0 {
				unix.Close(fd)
			}
			var err error
			if fd, err = open(netip.AddrPortFrom(w.From, 0), &o); err != nil {
				errs = append(errs, err)
				continue
			}
			last = s
		}
		to := sockaddr(w.To, w.Scope)
		for _, d := range datagrams {
			if err := unix.Sendto(fd, d, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, to); err != nil {
				errs = append(errs, err)
			}
		}
	}
	if fd >= 0 {
		unix.Close(fd)
	}
	return errors.Join(errs...)
}
