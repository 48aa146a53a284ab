package status

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// QuorumDevice is the configured quorum device. [Node].Device has its state on each member.
type QuorumDevice struct {
	Model string `json:"model"`
	Host  string `json:"host"`
	Votes uint32 `json:"votes"`

	Site      string `json:"site"`
	Algorithm string `json:"algorithm"`
	// Witness is true if corosyncctl manages the device. On standby it is configured, but has no votes.
	Witness bool `json:"witness"`
	Standby bool `json:"standby"`
}

func (d *QuorumDevice) called() string {
	if d.Witness {
		return "the witness"
	}
	return "the quorum device"
}

// The states of the quorum device on a node.
const (
	deviceVoting       = "voting"
	deviceNotVoting    = "not voting"
	deviceNotAlive     = "not alive"
	deviceUnregistered = "not registered"
)

// readVotes adds what votequorum knows of the cluster and of each member.
func (c *Cluster) readVotes(ask func(node uint32) (votequorum.Info, error)) {
	here, err := ask(c.Here)
	if err != nil {
		return
	}
	c.Votes, c.Needed, c.Expected, c.twoNode = here.TotalVotes, here.Quorum, here.ExpectedVotes, here.Flags&votequorum.TwoNode != 0
	model, witness := c.key("quorum.device.model"), c.key("quorum.device.witness") != ""
	if model != "" || witness || here.Flags&votequorum.QdeviceRegistered != 0 {
		c.Device = &QuorumDevice{Model: model, Host: c.key("quorum.device.net.host"), Votes: here.QdeviceVotes,
			Site: c.key("quorum.device.site"), Witness: witness, Standby: witness && here.QdeviceVotes == 0}
		if model == "net" || witness {
			c.Device.Algorithm = cmp.Or(c.key("quorum.device.net.algorithm"), "ffsplit")
		}
	}
	for _, n := range c.Nodes {
		if !n.Member {
			continue
		}
		if info, err := ask(n.ID); err == nil { // otherwise it has just joined
			if n.Votes = info.Votes; c.Device != nil && !c.Device.Standby {
				n.Device, n.masterWins = deviceState(info.Flags), info.Flags&votequorum.QdeviceMasterWins != 0
			}
		}
	}
}

func (c *Cluster) deviceText(w io.Writer) {
	d := c.Device
	if d == nil {
		return
	}
	text := "quorum device " + strings.TrimSpace(d.Model+" "+d.Host)
	if d.Witness {
		text = "witness " + d.Host
	}
	if d.Site != "" {
		text += ", site " + d.Site
	}
	switch {
	case d.Standby && len(c.Nodes)%2 == 1:
		text += ": no vote with an odd number of nodes"
	case d.Standby:
		text += ": no vote"
	default:
		var states []string
		for state, nodes := range c.nodesBy(func(n *Node) string { return n.Device }) {
			states = append(states, state+" on "+c.memberList(nodes, ", "))
		}
		text += fmt.Sprintf(", %d vote(s): %s", d.Votes, strings.Join(states, "; "))
	}
	c.paragraph(w, "", text)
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
	const waiting = "waiting"
	for state, nodes := range c.nodesBy(func(n *Node) string {
		if n.voteWaits() {
			return waiting
		}
		return n.Device
	}) {
		advice := "Start or restart corosync-qdevice on those nodes."
		switch state {
		case deviceVoting:
			continue
		case waiting:
			add("qdevice-waiting", nodes, "the new vote of "+c.Device.called()+" does not count yet on "+c.names(nodes),
				"The other nodes may still have it, until they notice its loss.", "Wait. The vote then counts by itself.")
			continue
		case deviceNotVoting:
			advice = "Check that corosync-qnetd runs and is reachable; corosync-qdevice-tool -s shows the connection."
		}
		if c.Device.Witness {
			advice = "Run corosyncctl witness status on those nodes. If its host is lost, replace it with corosyncctl invite --witness."
		}
		add("qdevice-down", nodes, "the quorum device is "+state+" on "+c.names(nodes),
			"Without its votes, the failure of a node can cost the cluster its quorum.", advice)
	}
}
