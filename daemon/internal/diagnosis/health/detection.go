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
	evidence := ""
	for _, id := range nodes {
		if text := d.Evidence[id]; text != "" {
			evidence += " " + nodeName(cfg, uint32(id)) + ": " + text + "."
		}
	}
	return []finding{{"quarantined", "quarantined for stalling delivery: " + nodeNames(cfg, nodes),
		"It held up the ring for token + consensus, or repeatedly for longer than token. It has no quorum, and may be fenced." + evidence,
		"Look for packet loss, a flapping link or overload there. It rejoins within seconds of the repair, " +
			"or after a longer probation from its third eviction in a row. Do not lower its expected votes."}}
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
	what, advice := "with "+obstacle, "Remove the key. For faster detection lower totem.token, but keep it above the longest pause of a healthy node."
	if obstacle == "" {
		what, advice = "because of "+nodeNames(cfg, members), "Run the current corosync-go with the key on all nodes, if no healthy node ever pauses for that long."
	}
	return []finding{{"silence-inactive", "silence_timeout does not apply " + what,
		fmt.Sprintf("A node that is cut off might keep quorum, so failure detection takes token + consensus, %v.",
			cfg.Totem.Token()+cfg.Totem.Consensus()), advice}}
}
