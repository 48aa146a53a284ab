package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Finding is something that hurts, or will.
type Finding struct {
	// ID is a word that programs can go by. corosync-status(8) lists all.
	ID string `json:"id"`
	// Nodes are those that it is about; none for the whole cluster.
	Nodes []uint32 `json:"nodes"`
	What  string   `json:"what"`
	Why   string   `json:"why"`
	Do    string   `json:"do"`
}

// Bounds of the findings.
const (
	// So many rings that lost a member within restlessTime are too many.
	restlessRings = 3
	restlessTime  = 10 * time.Minute
	lossyPart     = 0.02 // of the pings on a link
	slowTurns     = 3    // turns of the loop that came late
)

// check looks for what hurts people.
func (c *Cluster) check() []Finding {
	found := []Finding{}
	add := func(id string, nodes []uint32, what, why, do string) {
		for i := range found {
			if f := &found[i]; f.ID == id && f.What == what { // several nodes find the same at home
				f.Nodes = append(f.Nodes, nodes...)
				return
			}
		}
		found = append(found, Finding{id, list(nodes), what, why, do})
	}
	c.checkMembership(add)
	c.checkLinks(add)
	c.checkSettings(add)
	c.checkNodes(add)
	c.checkServices(add)
	c.checkUpgrades(add)
	return found
}

type adder func(id string, nodes []uint32, what, why, do string)

func (c *Cluster) names(ids []uint32) string {
	var s []string
	for _, id := range ids {
		s = append(s, c.name(id))
	}
	return strings.Join(s, ", ")
}

func (c *Cluster) checkMembership(add adder) {
	if c.Still {
		c.checkStandstill(add)
		return
	}
	var out, silent []uint32
	for _, n := range c.Nodes {
		switch {
		case !n.Member:
			out = append(out, n.ID)
		case !n.Answers:
			silent = append(silent, n.ID)
		}
	}
	if here := c.Node(c.Here); here != nil && len(out) > 0 && len(out) == len(c.Nodes)-1 && here.deaf() {
		add("cut-off", []uint32{here.ID}, here.called()+" cannot reach any other node",
			"Either its network has failed or all other nodes are down.", "Check this node's cabling, interfaces and firewall first.")
	} else if len(out) > 0 {
		add("node-missing", out, "missing from the membership: "+c.names(out),
			"The cluster tolerates fewer further failures.", "Check the corosync log and the network on those nodes.")
	}
	if len(silent) > 0 {
		add("node-silent", silent, "no status response from "+c.names(silent),
			"Upstream corosync does not support status queries. A corosync-go node that does not respond is probably overloaded.",
			"If the node runs corosync-go, check its load.")
	}
	if !c.Quorate {
		add("no-quorum", nil, fmt.Sprintf("this partition has no quorum: %d of %d votes, %d needed", c.Votes, c.Expected, c.Needed),
			"Resources that require quorum cannot run in this partition.", "Restore the missing nodes. If they are permanently down, lower the expected votes with corosync-quorumtool -e.")
	}
	for _, n := range c.Nodes {
		if n.Answers && n.Member && n.Quorate != c.Quorate {
			add("quorum-differs", []uint32{n.ID}, fmt.Sprintf("%s reports %s, but %s reports %s", n.Name, words(n.Quorate), c.name(c.Here), words(c.Quorate)),
				"Members of a ring must agree on quorum, except briefly after a membership change.", "If this persists, check the logs of both nodes.")
		}
	}
	for _, n := range c.Nodes {
		if pairs := n.keys["runtime.totem.unheard"]; pairs != "" {
			add("unheard", nil, "partial partition: "+pairs,
				"Excluded nodes cannot rejoin until full connectivity is restored.", "Check the switches and firewalls between these nodes.")
			break
		}
	}
	recent := 0
	for _, x := range c.Changes {
		if len(x.Left) > 0 && c.Time.Sub(x.Time) < restlessTime {
			recent++
		}
	}
	if recent >= restlessRings {
		add("restless", nil, fmt.Sprintf("membership is flapping: the ring lost a member %d times in 10 minutes", recent),
			"Each membership change pauses message delivery and may cause a failover.", "Find the affected node in the list of membership changes, and check its load and network.")
	}
}

// checkStandstill names the nodes that may hold the token: a daemon that does nothing does not answer pings either.
func (c *Cluster) checkStandstill(add adder) {
	here := c.Node(c.Here)
	var dead []uint32
	for _, n := range c.Nodes {
		if n.Member && slices.ContainsFunc(here.Links, func(l Link) bool { return l.To == n.ID && !l.Up }) {
			dead = append(dead, n.ID)
		}
	}
	what := "the ring is stalled"
	if len(dead) > 0 {
		what += "; no heartbeat replies from " + c.names(dead)
	}
	add("standstill", dead, what, "A node is not forwarding the token. No messages are delivered until it resumes or is declared failed.",
		"Retry in a few seconds. Other nodes cannot be queried while the ring is stalled.")
}

// deaf tells whether all links of a node are down.
func (n *Node) deaf() bool {
	return len(n.Links) > 0 && !slices.ContainsFunc(n.Links, func(l Link) bool { return l.Up })
}

func (n *Node) called() string { return cmp.Or(n.Name, "node "+decimal(n.ID)) }

func words(quorate bool) string {
	if quorate {
		return "quorum"
	}
	return "no quorum"
}

// checkSettings compares the configuration of all nodes.
func (c *Cluster) checkSettings(add adder) {
	own := c.Node(c.Here)
	if own == nil {
		return
	}
	for _, n := range c.Nodes {
		if !n.Answers || n == own {
			continue
		}
		var keys []string
		for _, m := range []map[string]string{own.keys, n.keys} {
			for key := range m {
				config := strings.HasPrefix(key, "totem.") || strings.HasPrefix(key, "quorum.") || strings.HasPrefix(key, "nodelist.")
				if config && own.keys[key] != n.keys[key] && !slices.Contains(keys, key) {
					keys = append(keys, key)
				}
			}
		}
		if len(keys) == 0 {
			continue
		}
		slices.Sort(keys)
		var texts []string
		for _, key := range keys[:min(len(keys), 3)] {
			texts = append(texts, fmt.Sprintf("%s is %q on %s and %q on %s", key, own.keys[key], own.Name, n.keys[key], n.Name))
		}
		if len(keys) > len(texts) {
			texts = append(texts, fmt.Sprintf("and %d more", len(keys)-len(texts)))
		}
		add("settings-differ", []uint32{own.ID, n.ID}, strings.Join(texts, "; "),
			"Nodes with different settings may react differently to the same failure.", "Copy the same corosync.conf to all nodes, then run: corosync-cfgtool -R")
	}
}

// checkNodes passes on what each daemon has found at home, and looks at its pace.
func (c *Cluster) checkNodes(add adder) {
	for _, n := range c.Nodes {
		late := 0
		for _, key := range slices.Sorted(maps.Keys(n.keys)) {
			if strings.HasPrefix(key, "stats.schedmiss.") {
				late++
			}
			if id, ok := strings.CutPrefix(key, "runtime.findings."); ok {
				parts := append(strings.SplitN(n.keys[key], " | ", 3), "", "")
				add(id, []uint32{n.ID}, parts[0], parts[1], parts[2])
			}
		}
		if late >= slowTurns {
			add("late", []uint32{n.ID}, fmt.Sprintf("%s: the daemon missed its scheduling deadline %d times", n.Name, late),
				"Other nodes may declare it failed.", "Give the node more CPU time or raise totem.token. To list the pauses, run: corosync-cmapctl -m stats stats.schedmiss.")
		}
	}
}
