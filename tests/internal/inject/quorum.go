//go:build linux

package inject

import (
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/tests/netns"
)

// deviceLink is the network of the quorum device. The ring does not use it, and no fault affects it.
const deviceLink = 1

func (c *Cluster) qnetd() *netns.Node { return c.Nodes[len(c.Nodes)-1] }

// conf returns corosync.conf with the votes and the quorum device of the scenario.
func (c *Cluster) conf() string {
	opt, s := c.Opt, c.scenario
	opt.Links = 1
	if s.Device != "" {
		opt.QuorumText = fmt.Sprintf("device {\nmodel: net\nvotes: %d\nnet {\ntls: off\nhost: %s\nalgorithm: %s\n}\n}\n",
			s.DeviceVotes(), c.qnetd().IP(deviceLink), s.Device)
	}
	if s.TieBreaker {
		opt.QuorumText = "auto_tie_breaker: 1\n"
	}
	text := opt.Conf()
	for i, votes := range s.Votes {
		line := fmt.Sprintf("nodeid: %d\n", i+1)
		text = strings.Replace(text, line, fmt.Sprintf("%s\t\tquorum_votes: %d\n", line, votes), 1)
	}
	return text
}

// StartDevice starts the scenario's quorum device, if it has one, and waits for its votes. The daemons must be running.
func (c *Cluster) StartDevice(timeout time.Duration) {
	if c.scenario.Device == "" {
		return
	}
	c.qnetd().Spawn("qnetd", "sh", "-c", "mkdir -p /run/corosync-qnetd; exec corosync-qnetd -f -s off")
	for _, n := range c.Members() {
		n.Spawn("qdevice", "sh", "-c", "mkdir -p /run/corosync-qdevice; exec corosync-qdevice -f")
	}
	for _, n := range c.Members() {
		c.Eventually(timeout, func() error {
			status, err := n.Status()
			if err == nil && status.Fields["Total votes"] != status.Fields["Expected votes"] {
				return fmt.Errorf("the device does not vote for %s: %v", n.Name, status.Fields)
			}
			return err
		})
	}
}
