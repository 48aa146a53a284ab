package node

import (
	"strconv"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
)

const (
	keyRelayMode = "totem.knet_relay"
	// prefixRelay is followed by the ID of a node that is reached through a relay. The value is the relay.
	prefixRelay = "runtime.totem.relay."

	// dlmGroup is the process group of dlm_controld, which counts the terminating NUL as part of the name. The kernel's DLM
	// connects each pair of nodes directly, and waits without a timeout for a peer that remains a member. Under it, an
	// eviction is what repairs a broken path.
	dlmGroup = "dlm:controld"
)

// configureRelay applies totem.knet_relay.
func (n *Node) configureRelay() {
	if t, ok := n.transport.(*knet.Transport); ok {
		mode, _ := n.db.GetString(keyRelayMode)
		t.SetRelay(!n.env.CRules && (mode == "on" || mode != "off" && !n.hasGroup(dlmGroup)))
	}
}

// publishRelays makes cmap show the relayed paths, and returns them.
func (n *Node) publishRelays() map[uint32]uint32 {
	t, ok := n.transport.(*knet.Transport)
	if !ok {
		return nil
	}
	relayed := map[uint32]uint32{}
	current := map[string]bool{}
	for i := range n.config.Nodes {
		id := n.config.Nodes[i].NodeID
		if via := uint32(t.Relay(totem.NodeID(id))); via != 0 {
			key := prefixRelay + strconv.FormatUint(uint64(id), 10)
			relayed[id], current[key] = via, true
			_ = n.db.SetUint32(key, via) // the name is valid
		}
	}
	for key := range n.db.All(prefixRelay) {
		if !current[key] {
			_ = n.db.Delete(key) // it exists
		}
	}
	return relayed
}
