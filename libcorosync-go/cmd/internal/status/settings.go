package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/disclose"
)

// perNodeKeys may differ between nodes without harm.
var perNodeKeys = []string{"totem.keyfile", "totem.udp_segmentation", "totem.token_shortcuts", "totem.crypto_model", "quorum.cancel_wait_for_all"}

// setting is a cmap key with its value.
type setting struct{ key, value string }

// difference describes a setting of two nodes, without what may be a secret.
func difference(label string, ours, theirs setting, own, other *Node) string {
	key := cmp.Or(ours.key, theirs.key)
	if !disclose.KnownKey(key) {
		label = "the unknown key " + disclose.Name(key)
	}
	return fmt.Sprintf("%s is %q on %s and %q on %s", label, disclose.Value(key, ours.value), own.called(), disclose.Value(key, theirs.value), other.called())
}

// settings returns the keys that should be equal on all nodes, with each nodelist entry under its node ID.
//
// The addresses of reachable nodes are left out. They evidently work, and behind 1:1 NAT each node lists its own private address.
func (n *Node) settings(reachable map[string]bool) map[string]setting {
	shared := map[string]setting{}
	for key, value := range n.keys {
		if strings.HasPrefix(key, "stats.") {
			continue
		}
		rest, listed := strings.CutPrefix(key, "nodelist.node.")
		position, word, _ := strings.Cut(rest, ".")
		id := n.keys["nodelist.node."+position+".nodeid"]
		switch {
		case listed && id != "":
			if strings.HasSuffix(word, "_addr") && reachable[id] {
				value = "set"
			}
			shared[word+" of node "+id] = setting{key, value}
		case listed || (strings.HasPrefix(key, "totem.") || strings.HasPrefix(key, "quorum.")) && !slices.Contains(perNodeKeys, key):
			shared[key] = setting{key, value}
		}
	}
	return shared
}

// reachable returns the nodes to which every link has worked.
func (c *Cluster) reachable() map[string]bool {
	ids := map[string]bool{}
	for _, n := range c.Nodes {
		ids[decimal(n.ID)] = n.Member || n.stopped()
	}
	for _, n := range c.Nodes {
		for _, l := range n.Links {
			if to := c.Node(l.To); to != nil && to.Member && !l.Up && l.Downs <= 1 && !c.justJoined([]uint32{n.ID, l.To}, time.Minute) {
				ids[decimal(l.To)] = false
			}
		}
	}
	return ids
}

// checkSettings compares the configuration of all nodes.
func (c *Cluster) checkSettings(add adder) {
	own := c.Node(c.Here)
	if own == nil {
		return
	}
	reachable := c.reachable()
	ours := own.settings(reachable)
	for _, n := range c.Nodes {
		if !n.Answers || n == own {
			continue
		}
		theirs, keys := n.settings(reachable), slices.Collect(maps.Keys(ours))
		keys = slices.DeleteFunc(slices.AppendSeq(keys, maps.Keys(theirs)), func(key string) bool { return ours[key].value == theirs[key].value })
		if keys = slices.Compact(slices.Sorted(slices.Values(keys))); len(keys) == 0 {
			continue
		}
		var texts []string
		for _, key := range keys[:min(len(keys), 3)] {
			texts = append(texts, difference(key, ours[key], theirs[key], own, n))
		}
		if len(keys) > len(texts) {
			texts = append(texts, fmt.Sprintf("and %d more", len(keys)-len(texts)))
		}
		add("settings-differ", []uint32{own.ID, n.ID}, strings.Join(texts, "; "),
			"Nodes with different settings may react differently to the same failure.",
			"Run corosyncctl config apply with the right file; or give these keys the same value on all nodes, then run corosync-cfgtool -R. "+
				"On Proxmox VE, edit /etc/pve/corosync.conf instead. "+
				"Restart a node whose log says that it cannot change them, if corosyncctl ok-to-stop agrees.")
	}
}
