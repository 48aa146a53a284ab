//go:build linux

package labcmd

import (
	"fmt"
	"slices"
	"strings"

	cluster "github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/daemon/lab/fault"
)

func where(f fault.Fault) string {
	if f.Link < 0 {
		return ""
	}
	return fmt.Sprintf(" on link %d", f.Link)
}

// describe describes a fault; network.lines describes inbound losses.
func describe(f fault.Fault) string {
	switch f.Kind {
	case fault.Cut:
		return fmt.Sprintf("%s receives no traffic from %s%s", hostName(f.Peer), hostName(f.Node), where(f))
	case fault.Disconnect:
		return fmt.Sprintf("%s is disconnected%s", hostName(f.Node), where(f))
	case fault.Partition:
		return "network partition: " + lists(f.Groups)
	}
	return describeShaping(f)
}

// lists writes groups of node IDs: "1 2 / 3".
func lists(groups [][]int) string {
	parts := make([]string, len(groups))
	for i, p := range groups {
		parts[i] = list(p)
	}
	return strings.Join(parts, " / ")
}

// network is the list of faults.
type network []fault.Fault

// add puts a fault into force. It replaces one that says another thing of the same.
func (w network) add(f fault.Fault) network {
	w = slices.DeleteFunc(slices.Clone(w), func(o fault.Fault) bool {
		return o.Kind == f.Kind && (f.Kind == fault.Partition || o.Node == f.Node && o.Peer == f.Peer && f.OnLink(o.Link) && lists(o.Groups) == lists(f.Groups))
	})
	if harmless(f) {
		return w
	}
	return append(w, f)
}

// pulled tells whether a node has no cable on a link.
func (w network) pulled(link, node int) bool {
	return slices.ContainsFunc(w, func(f fault.Fault) bool { return f.Kind == fault.Disconnect && f.Node == node && f.OnLink(link) })
}

// hears tells whether packets pass from one node to another on a link.
func (w network) hears(link, node, from int) bool {
	return !slices.ContainsFunc(w, func(f fault.Fault) bool { return f.Blocks(link, from, node) })
}

// connected tells whether two nodes hear each other on a link: one way alone is no use to the daemon.
func (w network) connected(link, a, b int) bool { return w.hears(link, a, b) && w.hears(link, b, a) }

// filter returns the rules for the inbound packets that a node loses.
func (w network) filter(node, links int, address func(node, link int) string) []cluster.DropRule {
	var drop []cluster.DropRule
	for _, f := range w {
		for l := range links {
			if f.Kind == fault.Cut && f.Peer == node && f.OnLink(l) {
				drop = append(drop, cluster.DropRule{From: address(f.Node, l), Percent: 100})
			}
		}
	}
	return drop
}

// lines describe the faults: a cut of both ways as one, and the nodes that lose the same share together.
func (w network) lines() []string {
	var out []string
	for i, f := range w {
		alike := func(o fault.Fault) bool { return inboundLoss(o) && o.Percent == f.Percent && o.Link == f.Link }
		back := slices.IndexFunc(w, func(o fault.Fault) bool {
			return f.Kind == fault.Cut && o.Kind == fault.Cut && o.Link == f.Link && o.Node == f.Peer && o.Peer == f.Node
		})
		switch {
		case slices.IndexFunc(w, alike) == i:
			var ids []int
			for _, o := range w {
				if alike(o) {
					ids = append(ids, o.Node)
				}
			}
			out = append(out, fmt.Sprintf("%g%% inbound packet loss%s on nodes: %s", f.Percent, where(f), list(ids)))
		case inboundLoss(f) || back >= 0 && back < i: // stands there already
		case back >= 0 && max(f.Node, f.Peer) == witnessID:
			out = append(out, fmt.Sprintf("traffic between node %d and the witness is blocked%s", min(f.Node, f.Peer), where(f)))
		case back >= 0:
			out = append(out, fmt.Sprintf("traffic between nodes %d and %d is blocked%s", f.Node, f.Peer, where(f)))
		default:
			out = append(out, describe(f))
		}
	}
	return out
}

// list writes node ids: "1 2 5".
func list(ids []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), fmt.Sprint(witnessID), witnessName)
}
