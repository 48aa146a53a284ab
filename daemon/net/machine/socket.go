package machine

import (
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/daemon/net"
)

// Socket implements net.Socket.
type Socket struct {
	net   *Network
	addr  netip.AddrPort
	fd    int // -1 when closed
	watch *loop.Watch
	opts  net.Options

	canSegment bool // the kernel knows UDP_SEGMENT

	noSegment int // frames of this size and more are not segmented; 0 means no limit is known
	changes   int // Network.changes when that was found out

	faults  []net.Fault // to be told in the next turn
	telling bool        // that turn has been asked for
	tellFn  func()
	tries   int // repeated calls of one Send
	mtu     int // from the kernel, when it refused a datagram as too large
}

// Listen opens a UDP socket in the network namespace of the calling thread.
func (n *Network) Listen(addr netip.AddrPort, o net.Options) (net.Socket, error) {
	fd, err := n.open(addr, &o)
	if err != nil {
		return nil, err
	}
	s := &Socket{net: n, addr: addr, fd: fd, opts: o, changes: n.changes, canSegment: supportsSegmentation(fd)}
	s.tellFn = s.tell
	if s.watch, err = n.loop.Watch(fd, loop.Readable, loop.High, s.ready); err != nil {
		unix.Close(fd)
		return nil, err
	}
	n.sockets = append(n.sockets, s)
	return s, nil
}

// Close closes the socket.
func (s *Socket) Close() {
	if s.fd < 0 {
		return
	}
	s.watch.Remove()
	unix.Close(s.fd)
	s.fd = -1
	s.net.sockets = slices.DeleteFunc(s.net.sockets, func(o *Socket) bool { return o == s })
}

// ready is called in each turn in which datagrams or errors wait.
func (s *Socket) ready(events uint32) {
	if events&unix.EPOLLERR != 0 && s.opts.Fault != nil {
		s.drain()
	}
	if events&loop.Readable != 0 && s.fd >= 0 && s.opts.Readable != nil {
		s.opts.Readable()
	}
}

// open returns a non-blocking socket that is bound.
func open(addr netip.AddrPort, o *net.Options) (fd int, err error) {
	v4 := addr.Addr().Unmap().Is4()
	family := unix.AF_INET6
	if v4 {
		family = unix.AF_INET
	}
	if fd, err = unix.Socket(family, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0); err != nil {
		return -1, fmt.Errorf("open a UDP socket: %w", err)
	}
	if err = setUp(fd, v4, o); err == nil {
		if err = unix.Bind(fd, sockaddr(addr, o.Scope)); err == nil {
			return fd, nil
		}
		err = fmt.Errorf("bind to %v: %w", addr, err)
	}
	unix.Close(fd)
	return -1, err
}

// setUp sets the options that must be set before bind.
func setUp(fd int, v4 bool, o *net.Options) error {
	// None of these is needed to work, and a container may refuse them.
	setBuffer(fd, unix.SO_RCVBUFFORCE, unix.SO_RCVBUF, o.RecvBuffer)
	setBuffer(fd, unix.SO_SNDBUFFORCE, unix.SO_SNDBUF, o.SendBuffer)
	// The traffic class comes before the priority, which the kernel derives anew from it.
	if o.TOS != 0 {
		_ = setIP(fd, v4, unix.IP_TOS, unix.IPV6_TCLASS, int(o.TOS))
	}
	if o.Priority != 0 {
		_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PRIORITY, o.Priority)
	}
	// Kernels before 5.0 do not join datagrams; each then comes alone.
	_ = unix.SetsockoptInt(fd, unix.SOL_UDP, unix.UDP_GRO, 1)

	if !v4 {
		if err := unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, 1); err != nil {
			return fmt.Errorf("restrict the socket to IPv6: %w", err)
		}
	}
	if o.ReuseAddr {
		if err := unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1); err != nil {
			return fmt.Errorf("set SO_REUSEADDR: %w", err)
		}
	}
	if o.FreeBind {
		// IP_FREEBIND applies to both families; IPV6_FREEBIND needs Linux 4.15.
		if err := unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_FREEBIND, 1); err != nil {
			return fmt.Errorf("set IP_FREEBIND: %w", err)
		}
	}
	if o.Whole {
		if err := setIP(fd, v4, unix.IP_MTU_DISCOVER, unix.IPV6_MTU_DISCOVER, unix.IP_PMTUDISC_PROBE); err != nil {
			return fmt.Errorf("disable IP fragmentation: %w", err)
		}
	}
	if o.Fault != nil {
		if err := setIP(fd, v4, unix.IP_RECVERR, unix.IPV6_RECVERR, 1); err != nil {
			return fmt.Errorf("set IP_RECVERR: %w", err)
		}
	}
	if o.Multicast != nil {
		return setMulticast(fd, o.Multicast, int(o.Scope))
	}
	return nil
}

// setIP sets an option that each version of IP has under another number.
func setIP(fd int, v4 bool, option4, option6, value int) error {
	if v4 {
		return unix.SetsockoptInt(fd, unix.IPPROTO_IP, option4, value)
	}
	return unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, option6, value)
}

func setBuffer(fd, force, plain, size int) {
	if size == 0 {
		return
	}
	if unix.SetsockoptInt(fd, unix.SOL_SOCKET, force, size) != nil {
		_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, plain, size)
	}
}
