//go:build linux

package labcmd

import (
	"fmt"
	"slices"
	"strings"

	cluster "github.com/corosync-go/corosync/daemon/lab"
)

// fault is one thing that is wrong with the network. What passes follows from the list of them.
type fault struct {
	kind  faultKind
	nodes []int   // cut: of whom, and whom he does not hear; cable: whose
	link  int     // cut and cable: -1 is all
	parts [][]int // partition
	share float64 // loss, in percent
}

type faultKind int

const (
	cut       faultKind = iota // node 0 does not hear node 1
	cable                      // the cable of a node is pulled
	partition                  // parts do not hear each other
	loss                       // a node loses a share of what arrives
)

func (f fault) on(link int) bool { return f.link < 0 || f.link == link }

func (f fault) where() string {
	if f.link < 0 {
		return ""
	}
	return fmt.Sprintf(" on link %d", f.link)
}

// String describes a fault; network.lines describes losses.
func (f fault) String() string {
	switch f.kind {
	case cut:
		return fmt.Sprintf("node %d receives no traffic from node %d%s", f.nodes[0], f.nodes[1], f.where())
	case cable:
		return fmt.Sprintf("node %d is disconnected%s", f.nodes[0], f.where())
	case partition:
		parts := make([]string, len(f.parts))
		for i, p := range f.parts {
			parts[i] = list(p)
		}
		return "network partition: " + strings.Join(parts, " / ")
	}
	return fmt.Sprintf("node %d has %g%% inbound packet loss", f.nodes[0], f.share)
}

// network is the list of faults.
type network []fault

// add puts a fault into force. It replaces one that says another thing of the same.
func (w network) add(f fault) network {
	w = slices.DeleteFunc(slices.Clone(w), func(o fault) bool {
		return o.kind == f.kind && (f.kind == partition || slices.Equal(o.nodes, f.nodes) && (f.kind == loss || f.link < 0 || o.link == f.link))
	})
	if f.kind == loss && f.share == 0 {
		return w
	}
	return append(w, f)
}

// pulled tells whether a node has no cable on a link.
func (w network) pulled(link, node int) bool {
	return slices.ContainsFunc(w, func(f fault) bool { return f.kind == cable && f.nodes[0] == node && f.on(link) })
}

// hears tells whether packets pass from one node to another on a link.
func (w network) hears(link, node, from int) bool {
	return !slices.ContainsFunc(w, func(f fault) bool {
		switch f.kind {
		case cut:
			return f.nodes[0] == node && f.nodes[1] == from && f.on(link)
		case cable:
			return (f.nodes[0] == node || f.nodes[0] == from) && f.on(link)
		case partition:
			return !slices.ContainsFunc(f.parts, func(p []int) bool { return slices.Contains(p, node) && slices.Contains(p, from) })
		}
		return f.nodes[0] == node && f.share == 100
	})
}

// connected tells whether two nodes hear each other on a link: one way alone is no use to the daemon.
func (w network) connected(link, a, b int) bool { return w.hears(link, a, b) && w.hears(link, b, a) }

// filter returns the rules for the inbound packets that a node loses.
func (w network) filter(node, links int, address func(node, link int) string) []cluster.DropRule {
	var drop []cluster.DropRule
	for _, f := range w {
		if f.kind != loss && f.kind != cut || f.nodes[0] != node {
			continue
		}
		if f.kind == loss {
			drop = append(drop, cluster.DropRule{Percent: f.share})
			continue
		}
		for l := range links {
			if f.on(l) {
				drop = append(drop, cluster.DropRule{From: address(f.nodes[1], l), Percent: 100})
			}
		}
	}
	return drop
}

// lines describe the faults: a cut of both ways as one, and the nodes that lose the same share together.
func (w network) lines() []string {
	var out []string
	for i, f := range w {
		same := slices.IndexFunc(w, func(o fault) bool { return o.kind == f.kind && o.share == f.share })
		back := slices.IndexFunc(w, func(o fault) bool {
			return f.kind == cut && o.kind == cut && o.link == f.link && o.nodes[0] == f.nodes[1] && o.nodes[1] == f.nodes[0]
		})
		switch {
		case f.kind == loss && same == i:
			var ids []int
			for _, o := range w {
				if o.kind == loss && o.share == f.share {
					ids = append(ids, o.nodes[0])
				}
			}
			out = append(out, fmt.Sprintf("%g%% inbound packet loss on nodes: %s", f.share, list(ids)))
		case f.kind == loss || back >= 0 && back < i: // stands there already
		case back >= 0:
			out = append(out, fmt.Sprintf("traffic between nodes %d and %d is blocked%s", f.nodes[1], f.nodes[0], f.where()))
		default:
			out = append(out, f.String())
		}
	}
	return out
}

// list writes node ids: "1 2 5".
func list(ids []int) string { return strings.Trim(fmt.Sprint(ids), "[]") }
