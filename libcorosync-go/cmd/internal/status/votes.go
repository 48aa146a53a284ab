package status

import (
	"context"

	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// QuorumDevice is the configured quorum device. [Node].Device has its state on each member.
type QuorumDevice struct {
	Model string `json:"model"`
	Host  string `json:"host"`
	Votes uint32 `json:"votes"`
}

// The states of the quorum device on a node.
const (
	deviceVoting       = "voting"
	deviceNotVoting    = "not voting"
	deviceNotAlive     = "not alive"
	deviceUnregistered = "not registered"
)

// readVotes adds what votequorum knows of the cluster and of each member.
func (s *Source) readVotes(ctx context.Context, c *Cluster) {
	if s.votes == nil {
		return
	}
	here, err := s.votes.Info(ctx, c.Here)
	if err != nil {
		return
	}
	c.Votes, c.Needed, c.Expected = here.TotalVotes, here.Quorum, here.ExpectedVotes
	if model := c.key("quorum.device.model"); model != "" || here.Flags&votequorum.QdeviceRegistered != 0 {
		c.Device = &QuorumDevice{Model: model, Host: c.key("quorum.device.net.host"), Votes: here.QdeviceVotes}
	}
	for _, n := range c.Nodes {
		if !n.Member {
			continue
		}
		if info, err := s.votes.Info(ctx, n.ID); err == nil { // otherwise it has just joined
			if n.Votes = info.Votes; c.Device != nil {
				n.Device = deviceState(info.Flags)
			}
		}
	}
}

func deviceState(flags uint32) string {
	switch {
	case flags&votequorum.QdeviceRegistered == 0:
		return deviceUnregistered
	case flags&votequorum.QdeviceAlive == 0:
		return deviceNotAlive
	case flags&votequorum.QdeviceCastVote == 0:
		return deviceNotVoting
	}
	return deviceVoting
}

func (c *Cluster) checkDevice(add adder) {
	if c.Device == nil {
		return
	}
	for state, nodes := range c.nodesBy(func(n *Node) string { return n.Device }) {
		advice := "Start or restart corosync-qdevice on those nodes."
		switch state {
		case deviceVoting:
			continue
		case deviceNotVoting:
			advice = "Check that corosync-qnetd runs and is reachable; corosync-qdevice-tool -s shows the connection."
		}
		add("qdevice-down", nodes, "the quorum device is "+state+" on "+c.names(nodes),
			"Without its votes, the failure of a node can cost the cluster its quorum.", advice)
	}
}
