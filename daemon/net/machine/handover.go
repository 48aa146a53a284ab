package machine

import (
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand passes the open sockets on, with all that waits in them. [Network.Listen] gives out those that were received, until
// [Network.Forget].
func (n *Network) Hand(s *handover.State) {
	var addrs []string
	for _, k := range n.sockets {
		key := k.addr.String()
		if slices.Contains(addrs, key) {
			key = scopedKey(k.addr, k.opts.Scope)
		}
		addrs = append(addrs, key)
	}
	s.Value("sockets", &addrs)
	if !s.Saving() {
		n.inherited = make(map[string]int, len(addrs))
	}
	for i, a := range addrs {
		fd := -1
		if s.Saving() {
			fd = n.sockets[i].fd
		}
		if s.File(a, &fd); !s.Saving() && fd >= 0 {
			n.inherited[a] = fd
		}
	}
}

// Forget closes the received sockets that nobody has asked for.
func (n *Network) Forget() {
	for _, fd := range n.inherited {
		unix.Close(fd)
	}
	n.inherited = nil
}

// open returns the received socket of an address, or a new one.
func (n *Network) open(addr netip.AddrPort, o *net.Options) (int, error) {
	for _, key := range []string{scopedKey(addr, o.Scope), addr.String()} {
		if fd, ok := n.inherited[key]; ok && inScope(fd, o.Scope) {
			delete(n.inherited, key)
			if o.Multicast != nil {
				// The previous daemon may have chosen another interface. If not, the join fails and the membership stays.
				_ = setMulticast(fd, o.Multicast, int(o.Scope))
			}
			return fd, nil
		}
	}
	return open(addr, o)
}

// scopedKey distinguishes sockets that have the same link-local address and port on different interfaces.
func scopedKey(addr netip.AddrPort, scope uint32) string { return fmt.Sprintf("%v%%%d", addr, scope) }

// inScope reports whether a socket is bound to the given interface or to none.
func inScope(fd int, scope uint32) bool {
	sa, err := unix.Getsockname(fd)
	v6, ok := sa.(*unix.SockaddrInet6)
	return err == nil && (!ok || v6.ZoneId == 0 || v6.ZoneId == scope)
}
