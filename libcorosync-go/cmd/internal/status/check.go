package status

import (
	"cmp"
	"fmt"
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

	Severity string `json:"severity"`
	Muted    bool   `json:"muted"`
	// MutedUntil is nil unless a mute has an end.
	MutedUntil *time.Time `json:"muted_until"`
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
		found = append(found, Finding{ID: id, Nodes: list(nodes), What: what, Why: why, Do: do})
	}
	c.checkMembership(add)
	c.checkStalls(add)
	c.checkDevice(add)
	c.checkLinks(add)
	c.checkSettings(add)
	c.checkNodes(add)
	c.checkServices(add)
	c.checkComponents(add)
	c.checkUpgrades(add)
	return found
}

type adder func(id string, nodes []uint32, what, why, do string)

func (c *Cluster) names(ids []uint32) string { return c.joined(ids, ", ") }

func (c *Cluster) checkMembership(add adder) {
	if c.Still {
		c.checkStandstill(add)
		return
	}
	var silent []uint32
	for _, n := range c.Nodes {
		if n.Member && !n.Answers {
			silent = append(silent, n.ID)
		}
	}
	c.checkAbsences(add)
	if len(silent) > 0 {
		add("node-silent", silent, "no status response from "+c.names(silent),
			"Upstream corosync does not support status queries. A corosync-go node that does not respond is probably overloaded.",
			"If the node runs corosync-go, check its load.")
	}
	c.checkQuorum(add)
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
	c.checkFlapping(add)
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

const findingsPrefix = "runtime.findings."

// checkNodes passes on the findings of each daemon, and counts its recent scheduling delays.
func (c *Cluster) checkNodes(add adder) {
	var reports []string
	nodes, answering := map[string][]uint32{}, 0
	for _, n := range c.Nodes {
		late := 0
		for _, key := range n.sortedKeys("stats.schedmiss.", findingsPrefix) {
			if strings.HasPrefix(key, "stats.schedmiss.") && c.Time.Sub(time.UnixMilli(int64(number(n.keys[key])))) < restlessTime {
				late++
			}
			if id, ok := strings.CutPrefix(key, findingsPrefix); ok {
				report := id + " | " + n.keys[key]
				if nodes[report] == nil {
					reports = append(reports, report)
				}
				nodes[report] = append(nodes[report], n.ID)
			}
		}
		if n.Answers {
			answering++
		}
		if late >= slowTurns {
			add("late", []uint32{n.ID}, fmt.Sprintf("%s: the daemon missed its scheduling deadline %d times in 10 minutes", n.called(), late),
				"Other nodes may declare it failed.", "Give the node more CPU time. Raise totem.token only if corosync -t -c FILE "+
					"then reports no conflict with a watchdog. The finding clears 10 minutes later, or with: corosync-cmapctl -C schedmiss")
		}
	}
	for _, report := range reports {
		parts := append(strings.SplitN(report, " | ", 4), "", "")
		if len(nodes[report]) < answering {
			parts[1] += " (on " + c.names(nodes[report]) + ")"
		}
		add(parts[0], nodes[report], parts[1], parts[2], parts[3])
	}
}
