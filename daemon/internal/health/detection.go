package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

func nodeNames(cfg *config.Config, ids []totem.NodeID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = nodeName(cfg, uint32(id))
	}
	return strings.Join(names, ", ")
}

func examineQuarantine(cfg *config.Config, d srp.Detection) []finding {
	nodes := slices.Sorted(maps.Keys(d.Quarantined))
	if d.Isolated {
		nodes = []totem.NodeID{totem.NodeID(cfg.NodeID)}
	}
	if len(nodes) == 0 {
		return nil
	}
	return []finding{{"quarantined", "quarantined for stalling delivery: " + nodeNames(cfg, nodes),
		"Such a node is excluded until it has responded reliably for a while, or is needed for quorum.",
		"Look for packet loss, a flapping link or overload there. After the repair, wait or restart corosync on that node."}}
}

// withSilence returns the configuration with the silence_timeout that is in effect.
func withSilence(cfg *config.Config, timeout time.Duration) *config.Config {
	effective := *cfg
	effective.Totem.SilenceMs = uint32(timeout.Milliseconds())
	return &effective
}

// silenceObstacle names the setting with which a node that is cut off may keep quorum, if there is one.
func silenceObstacle(cfg *config.Config, db *icmap.Map) string {
	switch twoNode, _ := db.GetUint8("quorum.two_node"); {
	case cfg.Quorum.Device != "":
		return "a quorum device"
	case cfg.Quorum.Outside() != "":
		return "an external quorum provider"
	case twoNode != 0 && cfg.Quorum.Provider != "" && len(cfg.Nodes) <= 2:
		return "two_node"
	}
	return ""
}

// examineSilence takes the members that have not announced to give up quorum within silence_timeout.
func examineSilence(cfg *config.Config, db *icmap.Map, members []totem.NodeID) []finding {
	obstacle := silenceObstacle(cfg, db)
	if cfg.Totem.SilenceMs == 0 || obstacle == "" && len(members) == 0 {
		return nil
	}
	what, advice := "with "+obstacle, "Lower totem.token instead, and remove the key."
	if obstacle == "" {
		what, advice = "because of "+nodeNames(cfg, members), "Run the current corosync-go with the key on all nodes."
	}
	return []finding{{"silence-inactive", "silence_timeout does not apply " + what,
		fmt.Sprintf("A node that is cut off might keep quorum, so failure detection takes token + consensus, %v.",
			cfg.Totem.Token()+cfg.Totem.Consensus()), advice}}
}
