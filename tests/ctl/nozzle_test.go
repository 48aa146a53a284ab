//go:build system

package ctl

import (
	"errors"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// Transactions create, change and remove the device on all members, and the status reports one that has failed.
func TestNozzleTransactions(t *testing.T) {
	harness.Require(t, harness.Root, "/dev/net/tun", "ip")
	c := newCluster(t, netns.Options{Nodes: 2, Listed: 2})
	for _, step := range []struct{ change, check string }{
		{"set nozzle.name=noz0 nozzle.ipaddr=192.168.9.0 nozzle.ipprefix=24", "ip address show noz0 | grep 192.168.9.2"},
		{"set nozzle.name=lo", "corosync-status --check | grep 'nozzle-failed.*in use'"},
		{"set nozzle.name=noz0 nozzle.ipaddr=192.168.8.0", "ip address show noz0 | grep 192.168.8.2"},
		{"unset nozzle", "! ip link show noz0 && ! corosync-status --check | grep nozzle-failed"},
	} {
		c.ctl(1, done, "config "+step.change)
		c.Eventually(timeout, func() error {
			if out, err := c.Node(2).Try(c.argv(step.check)...); err != nil {
				return errors.New(step.check + ": " + out)
			}
			return nil
		})
	}
}
