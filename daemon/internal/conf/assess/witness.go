package assess

import (
	"slices"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

func (f *File) value(key string) string {
	value, _ := editor.Get(f.text, key)
	return value
}

// HasDevice reports whether a file has a quorum device. A witness on standby has no vote, and is none.
func HasDevice(text []byte) bool {
	f := File{text: text}
	votes, err := strconv.ParseUint(f.value(deviceVotesKey), 10, 32)
	return f.value(api.DeviceModelKey) != "" && (f.value(api.WitnessKey) == "" || err != nil || votes > 0)
}

// witness reports the changes with which corosync-qnetd would vote for nobody, or would not be the only one that votes.
func (a *assessor) witness() {
	changed := func(keys ...string) string {
		return strings.Join(slices.DeleteFunc(keys, func(key string) bool { return a.base.value(key) == a.file.value(key) }), ", ")
	}
	votes := HasDevice(a.base.text) && HasDevice(a.file.text)
	managed := a.base.value(api.WitnessKey) != "" && a.file.value(api.WitnessKey) != ""
	if keys := changed("quorum.device.net.host", "quorum.device.net.port"); votes && keys != "" {
		a.risk(api.RiskOverlap, "%s changes: two servers could vote for different nodes, or none for these; "+
			"'corosyncctl invite --witness' moves a witness safely", keys)
	}
	keys := changed("quorum.device.net.tls", "quorum.device.net.algorithm", "quorum.device.net.tie_breaker", "quorum.device.timeout")
	if votes && managed && keys != "" {
		a.risk(api.RiskQuorum, "%s changes: corosync-qdevice reads that only when it starts, and may lose the vote; "+
			"'corosyncctl invite --witness' sets safe values, and restarts it on all nodes", keys)
	}
	if managed && changed("totem.cluster_name") != "" {
		a.risk(api.RiskQuorum, "the certificate is for the old name, so each node would lose the vote of the witness when it restarts; "+
			"run 'corosyncctl witness remove' first, and add it again after the last restart")
	}
	if a.base.value(api.WitnessKey) == "" && a.file.value(api.WitnessKey) != "" && a.file.value(api.DeviceModelKey) != "" {
		a.risk(api.RiskQuorum, "the nodes have no certificate for this witness, so it would not vote; 'corosyncctl invite --witness' adds one")
	}
	if managed && a.base.value(api.DeviceModelKey) != "" && a.file.value(api.DeviceModelKey) == "" {
		a.risk(api.RiskVotes, "the nodes would disconnect from the witness, as during its replacement; "+
			"change it with 'corosyncctl invite --witness' or 'corosyncctl witness remove'")
	}
	if votes && managed && a.outgrowsAbsentHalf() {
		a.risk(api.RiskOverlap, "%s: down, and could get quorum from the witness with the old nodelist, once the members no longer need its vote; "+
			"start or remove that first", a.absent(a.running))
	}
	a.formerNodes()
}

// outgrowsAbsentHalf reports a new node while half of the others are absent.
func (a *assessor) outgrowsAbsentHalf() bool {
	var surplus int64 // of the members' votes
	for i := range a.running.Nodes {
		if n := &a.running.Nodes[i]; a.isMember(n.NodeID) {
			surplus += int64(n.Votes)
		} else {
			surplus -= int64(n.Votes)
		}
	}
	return surplus <= 0 && slices.ContainsFunc(a.Next.Nodes, func(n config.Node) bool { return Find(a.running, n.NodeID) == nil })
}

// formerNodes follows api.FormerNodesKey.
func (a *assessor) formerNodes() {
	before, after := strings.Fields(a.base.value(api.FormerNodesKey)), strings.Fields(a.file.value(api.FormerNodesKey))
	if added := slices.DeleteFunc(slices.Clone(after), func(name string) bool { return slices.Contains(before, name) }); len(added) > 0 {
		a.risk(api.RiskOverlap, "if %s still runs and reaches the witness, that gives the members no vote, and they lose quorum; "+
			"make sure that it is powered off", strings.Join(added, ", "))
	}
	freed := slices.DeleteFunc(before, func(name string) bool {
		return a.Next.Quorum.Device != "" && slices.Contains(after, name) ||
			slices.ContainsFunc(a.Next.Nodes, func(n config.Node) bool { return n.Name == name })
	})
	if len(freed) > 0 {
		a.risk(api.RiskOverlap, "%s: removed while absent, and could get quorum from the present witness after this change; "+
			"make sure that corosync.conf is deleted there", strings.Join(freed, ", "))
	}
}
