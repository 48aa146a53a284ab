//go:build vm

package vm

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"testing"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
)

// network is a bridge in an anonymous network namespace, so guests reach only each other.
type network struct {
	ns     netns.NsHandle
	bridge *netlink.Bridge
}

func newNetwork(t *testing.T) *network {
	n := &network{bridge: &netlink.Bridge{LinkAttrs: netlink.NewLinkAttrs()}}
	n.bridge.Name = "br0"
	must(t, inNamespace(func() (err error) {
		if n.ns, err = netns.New(); err != nil {
			return fmt.Errorf("creating a network namespace: %w", err)
		}
		if err := netlink.LinkAdd(n.bridge); err != nil {
			return fmt.Errorf("creating a bridge: %w", err)
		}
		return netlink.LinkSetUp(n.bridge)
	}))
	t.Cleanup(func() { must(t, n.ns.Close()) })
	return n
}

// newPort adds a TAP device to the bridge. The device exists as long as the file is open.
func (n *network) newPort() (*os.File, error) {
	tap := &netlink.Tuntap{
		LinkAttrs: netlink.NewLinkAttrs(), Mode: netlink.TUNTAP_MODE_TAP, Queues: 1, NonPersist: true,
		Flags: netlink.TUNTAP_NO_PI | netlink.TUNTAP_VNET_HDR,
	}
	err := inNamespace(func() error {
		if err := netns.Set(n.ns); err != nil {
			return err
		}
		if err := netlink.LinkAdd(tap); err != nil {
			return err
		}
		return errors.Join(netlink.LinkSetMaster(tap, n.bridge), netlink.LinkSetUp(tap))
	})
	if err != nil {
		return nil, fmt.Errorf("creating a TAP device: %w", err)
	}
	return tap.Fds[0], nil
}

// inNamespace runs f, which may switch the thread's network namespace, and then switches back. Letting
// the thread exit instead would send the parent-death signal to the guests that it has started.
func inNamespace(f func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	original, err := netns.Get()
	if err != nil {
		return err
	}
	return errors.Join(f(), netns.Set(original), original.Close())
}
