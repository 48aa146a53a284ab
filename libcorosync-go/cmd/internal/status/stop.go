package status

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
	"github.com/corosync-go/corosync/libcorosync-go/internal/problem"
)

// StopVerdict is the answer of --ok-to-stop.
type StopVerdict struct {
	Nodes []uint32 `json:"nodes"`
	OK    bool     `json:"ok"`
	// Reasons say why not. Notes are consequences that do not forbid the stop.
	Reasons []string `json:"reasons"`
	Notes   []string `json:"notes"`
}

// stopPatterns are the keys that the answer needs.
var stopPatterns = []string{
	"runtime.components.*.state", "service.*.durable", "runtime.votequorum.atb_type", "runtime.votequorum.*est_node_id",
	relayPrefix + "*", filecheck.KeyRequested,
}

// ephemeralServices hold only the state of connected clients.
var ephemeralServices = []string{"openais_amf", "openais_clm", "openais_lck", "openais_tmr"}

func (v *StopVerdict) refuse(format string, args ...any) {
	v.Reasons = append(v.Reasons, fmt.Sprintf(format, args...))
}

func (v *StopVerdict) note(format string, args ...any) {
	v.Notes = append(v.Notes, fmt.Sprintf(format, args...))
}

// okToStop predicts whether the other members keep quorum and all replicated state if the nodes stop together.
func (c *Cluster) okToStop(nodes []uint32) *StopVerdict {
	v := &StopVerdict{Nodes: nodes, Reasons: []string{}, Notes: []string{}}
	var stay []*Node
	for _, n := range c.Nodes {
		if n.Member && !slices.Contains(nodes, n.ID) {
			stay = append(stay, n)
		}
	}
	switch {
	case c.Still:
		v.refuse("The ring is stalled, so the state of the other nodes is unknown.")
	case !c.Quorate:
		v.refuse("This partition has no quorum. Ask a node of the quorate partition, if there is one.")
	case len(stay) == c.members():
		v.note("It is not a member, so nothing depends on it.")
	default:
		c.predictQuorum(v, stay)
		c.predictPaths(v, stay)
		c.predictServices(v, stay)
		c.predictPmxcfs(v, stay)
	}
	v.OK = len(v.Reasons) == 0
	return v
}

func (c *Cluster) predictQuorum(v *StopVerdict, stay []*Node) {
	provider := c.key("quorum.provider")
	switch {
	case len(stay) == 0:
		v.refuse("No member would remain.")
		return
	case provider == "":
		return
	case c.Expected == 0:
		v.refuse("The decision of the quorum provider %s cannot be predicted.", provider)
		return
	}
	var votes, largest uint32
	for _, n := range stay {
		votes, largest = votes+n.Votes, max(largest, n.Votes)
	}
	device := c.Device != nil && !slices.ContainsFunc(stay, func(n *Node) bool { return n.Device != deviceVoting })
	if device {
		votes += c.Device.Votes
	}
	switch {
	case votes >= c.Needed+largest:
		v.note("%d of %d votes remain; %d are needed.", votes, c.Expected, c.Needed)
	case votes >= c.Needed:
		v.note("%d of %d votes remain; %d are needed. No further node may fail meanwhile.", votes, c.Expected, c.Needed)
	case 2*votes == c.Expected && c.winsTie(stay):
		v.note("Half of the votes remain, with the node that breaks ties. No further node may fail meanwhile.")
	case c.Device != nil && !device:
		v.refuse("Only %d of %d votes would remain, but %d are needed. The quorum device is not voting.", votes, c.Expected, c.Needed)
	default:
		v.refuse("Only %d of %d votes would remain, but %d are needed.", votes, c.Expected, c.Needed)
	}
}

// winsTie applies auto_tie_breaker. With a list, the first node that is a member now decides.
func (c *Cluster) winsTie(stay []*Node) bool {
	var ids []string
	switch c.key("runtime.votequorum.atb_type") {
	case "1":
		ids = []string{c.key("runtime.votequorum.lowest_node_id")}
	case "2":
		ids = []string{c.key("runtime.votequorum.highest_node_id")}
	case "3":
		ids = strings.Fields(c.key("quorum.auto_tie_breaker_node"))
	}
	for _, id := range ids {
		if n := c.Node(uint32(number(id))); n != nil && n.Member {
			return slices.Contains(stay, n)
		}
	}
	return false
}

func (c *Cluster) predictServices(v *StopVerdict, stay []*Node) {
	hosts := map[string][]*Node{}
	for _, n := range c.Nodes {
		for key, state := range n.keys {
			name, isService := strings.CutPrefix(key, "runtime.components.")
			if name, ok := strings.CutSuffix(name, ".state"); isService && ok && state == "running" && n.Member {
				hosts[name] = append(hosts[name], n)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(hosts)) {
		all := hosts[name]
		if slices.Contains(ephemeralServices, name) || name == c.key("quorum.provider") ||
			!slices.ContainsFunc(all, func(n *Node) bool { return !slices.Contains(stay, n) }) {
			continue
		}
		serving := slices.DeleteFunc(slices.Clone(all), func(n *Node) bool {
			return !slices.Contains(stay, n) || n.keys[strings.Replace(problem.Pattern, "*", name, 1)] != ""
		})
		switch voters := c.voters(name, all); {
		case len(serving) == 0 && all[0].keys["service."+name+".durable"] == "yes":
			v.refuse("No other node serves %s. Its state would stay on disk, but be unavailable.", name)
		case len(serving) == 0:
			v.refuse("No other node serves %s, so its state would be lost.", name)
		case 2*len(serving) < voters:
			v.refuse("Service %s would lose more than half of its %d replicas at once, and wait for them.", name, voters)
		default:
			v.note("Service %s keeps %d of %d replicas.", name, len(serving), len(all))
		}
	}
}

// voters estimates the voters of a service. A durable one keeps those whose process has failed, or whose node is down. The
// latter matter only with the former, because the prediction of the quorum covers them otherwise.
func (c *Cluster) voters(service string, running []*Node) int {
	failed, down := 0, 0
	for _, n := range c.Nodes {
		if _, loaded := n.keys["runtime.components."+service+".state"]; !n.Member {
			down++
		} else if loaded && !slices.Contains(running, n) {
			failed++
		}
	}
	if failed == 0 || running[0].keys["service."+service+".durable"] != "yes" {
		return len(running)
	}
	return len(running) + failed + down
}

func (v *StopVerdict) text(w io.Writer, c *Cluster) {
	answer := "It is safe to stop "
	if !v.OK {
		answer = "It is NOT safe to stop "
	}
	c.paragraph(w, "", answer+c.names(v.Nodes)+".")
	for _, line := range slices.Concat(v.Reasons, v.Notes) {
		c.paragraph(w, "    ", line)
	}
}
