package nozzle

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/internal/network/nozzleconf"
)

// A daemon that has just stopped, or has been replaced, holds its device until it has exited.
const (
	busyTimeout  = 2 * time.Second
	busyInterval = 20 * time.Millisecond
)

// tap is an interface that exists while some process has its descriptor. Its functions block.
type tap struct {
	settings nozzleconf.Settings `handover:"settings"`
	name     string              `handover:"name"` // the kernel expands %d
	index    int                 `handover:"index"`
	fd       int                 `handover:"-"`
}

// openTap creates an interface with its addresses, and leaves it down.
func openTap(s nozzleconf.Settings) (*tap, error) {
	// netlink.Tuntap would register the descriptor with the runtime's poller, which each frame would then wake.
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open /dev/net/tun: %w", err)
	}
	t := &tap{settings: s, fd: fd}
	if err = t.create(); err == nil {
		err = withNetlink(t.setAddresses)
	}
	if err != nil {
		t.close()
		return nil, err
	}
	return t, nil
}

func (t *tap) create() error {
	request, err := unix.NewIfreq(t.settings.Name)
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_TAP | unix.IFF_NO_PI)
	for start := time.Now(); ; time.Sleep(busyInterval) {
		switch err := unix.IoctlIfreq(t.fd, unix.TUNSETIFF, request); {
		case errors.Is(err, unix.EBUSY) && time.Since(start) < busyTimeout:
		case errors.Is(err, unix.EBUSY), errors.Is(err, unix.EINVAL):
			return fmt.Errorf("the name is in use or invalid: %w", err)
		case errors.Is(err, unix.EPERM):
			return fmt.Errorf("the daemon needs CAP_NET_ADMIN: %w", err)
		default:
			t.name = request.Name()
			return err
		}
	}
}

func (t *tap) address() *netlink.Addr {
	s := &t.settings
	return &netlink.Addr{IPNet: &net.IPNet{IP: s.Addr.AsSlice(), Mask: net.CIDRMask(s.Bits, s.Addr.BitLen())}}
}

func (t *tap) link() netlink.Link {
	return &netlink.Device{LinkAttrs: netlink.LinkAttrs{Index: t.index, Name: t.name}}
}

func (t *tap) setAddresses(h *netlink.Handle) error {
	link, err := h.LinkByName(t.name)
	if err != nil {
		return err
	}
	t.index = link.Attrs().Index
	if err := h.LinkSetHardwareAddr(link, t.settings.MAC[:]); err != nil {
		return fmt.Errorf("set the MAC address: %w", err)
	}
	if err := h.AddrReplace(link, t.address()); err != nil {
		return fmt.Errorf("add the address %v: %w", t.settings.Prefix(), err)
	}
	return nil
}

func (t *tap) up() error {
	return withNetlink(func(h *netlink.Handle) error { return h.LinkSetUp(t.link()) })
}

func (t *tap) down() error {
	return withNetlink(func(h *netlink.Handle) error { return h.LinkSetDown(t.link()) })
}

func (t *tap) close() {
	if t.index != 0 { // an interface that the administrator has made persistent would keep the address
		_ = withNetlink(func(h *netlink.Handle) error { return h.AddrDel(t.link(), t.address()) })
	}
	_ = unix.Close(t.fd)
}

func withNetlink(use func(*netlink.Handle) error) error {
	h, err := netlink.NewHandle(unix.NETLINK_ROUTE)
	if err != nil {
		return fmt.Errorf("open a netlink socket: %w", err)
	}
	defer h.Close()
	return use(h)
}
