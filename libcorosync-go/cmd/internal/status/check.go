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
		add("cut-off", []uint32{here.ID}, here.called()+" reaches no other node",
			"Either its network has failed, or all others are down.", "Look at the cables, interfaces and firewall of this node first.")
	} else if len(out) > 0 {
		add("node-missing", out, "not in the cluster: "+c.names(out),
			"The cluster bears fewer failures now.", "Look at the log of corosync on these nodes, and at their network.")
	}
	if len(silent) > 0 {
		add("node-silent", silent, "no answer from "+c.names(silent),
			"A daemon of corosync 3.1 does not tell about itself. Any other one is overloaded.",
			"If it is not a daemon of 3.1, look at the load of the node.")
	}
	if !c.Quorate {
		add("no-quorum", nil, fmt.Sprintf("no quorum here: %d of %d votes, %d are needed", c.Votes, c.Expected, c.Needed),
			"No resource runs in this part of the cluster.", "Bring missing nodes back. If they are gone for good, see corosync-quorumtool -e.")
	}
	for _, n := range c.Nodes {
		if n.Answers && n.Member && n.Quorate != c.Quorate {
			add("quorum-differs", []uint32{n.ID}, fmt.Sprintf("%s says %s, %s says %s", n.Name, words(n.Quorate), c.name(c.Here), words(c.Quorate)),
				"Members of one ring should agree. They do after a moment, when it has just been formed.", "If it stays so, look at both logs.")
		}
	}
	for _, n := range c.Nodes {
		if pairs := n.keys["runtime.totem.unheard"]; pairs != "" {
			add("unheard", nil, "some nodes do not hear each other: "+pairs,
				"Those left out of the ring cannot come back before the network is whole.", "Look at switches and firewalls between these nodes.")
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
		add("restless", nil, fmt.Sprintf("%d times in ten minutes the ring has lost a member", recent),
			"Each new ring interrupts all clients, and may move resources.", "The list of changes shows who comes and goes. Look at that node's load and network.")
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
	what := "the ring stands still"
	if len(dead) > 0 {
		what += ", and no pings come back from " + c.names(dead)
	}
	add("standstill", dead, what, "A node does not pass the token on. No message gets through before it does, or is taken for dead.",
		"Look again in some seconds. What is shown of other nodes is older.")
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
			"The nodes may judge the same failure differently.", "Copy one corosync.conf to all nodes, then: corosync-cfgtool -R")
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
			add("late", []uint32{n.ID}, fmt.Sprintf("%s: the daemon was not scheduled in time, %d times", n.Name, late),
				"Other nodes may take it for dead.", "See corosync-cmapctl -m stats stats.schedmiss. for when. Give the node more processor time, or raise totem.token.")
		}
	}
}
