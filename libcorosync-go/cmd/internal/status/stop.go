package status

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
)

// StopVerdict is the answer of --ok-to-stop.
type StopVerdict struct {
	Nodes []uint32 `json:"nodes"`
	OK    bool     `json:"ok"`
	// Reasons say why not. Notes are consequences that do not forbid the stop.
	Reasons []string `json:"reasons"`
	Notes   []string `json:"notes"`
	// Risks are the reasons with the names by which corosyncctl accepts them.
	Risks []Risk `json:"risks"`
}

// Risk is a reason not to stop.
type Risk struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
}

// The kinds of risks.
const (
	riskQuorum  = "quorum"
	riskMember  = "member"
	riskData    = "data"
	riskJobs    = "jobs"
	riskFencing = "fencing"
	riskUnknown = "unknown" // any of them may apply
)

// stopPatterns are the keys that the answer needs.
var stopPatterns = []string{
	"runtime.components.*.state", "service.*.durable", "runtime.votequorum.atb_type", "runtime.votequorum.*est_node_id",
	relayPrefix + "*", filecheck.KeyRequested,
}

func (v *StopVerdict) refuse(kind, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	v.OK, v.Reasons, v.Risks = false, append(v.Reasons, text), append(v.Risks, Risk{kind, text})
}

func (v *StopVerdict) note(format string, args ...any) {
	v.Notes = append(v.Notes, fmt.Sprintf(format, args...))
}

func newVerdict(nodes []uint32) *StopVerdict {
	return &StopVerdict{Nodes: nodes, OK: true, Reasons: []string{}, Notes: []string{}, Risks: []Risk{}}
}

// staying returns the members other than the nodes.
func (c *Cluster) staying(nodes []uint32) []*Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return !n.Member || slices.Contains(nodes, n.ID) })
}

// okToStop predicts whether the other members keep quorum and all replicated state if the nodes stop together.
func (c *Cluster) okToStop(nodes []uint32) *StopVerdict {
	v, stay := newVerdict(nodes), c.staying(nodes)
	switch {
	case c.Still:
		v.refuse(riskUnknown, ringStalled)
	case !c.Quorate:
		v.refuse(riskQuorum, "This partition has no quorum. Ask a node of the quorate partition, if there is one.")
	case len(stay) == c.members():
		v.note("It is not a member, so nothing depends on it.")
	default:
		c.predictQuorum(v, stay)
		c.predictDependents(v, stay)
	}
	return v
}

// okToRemove is okToStop for nodes that do not return. It leaves the votes to the transaction, which first takes theirs.
func (c *Cluster) okToRemove(nodes []uint32) *StopVerdict {
	v, stay := newVerdict(nodes), c.staying(nodes)
	switch {
	case c.Still:
		v.refuse(riskUnknown, ringStalled)
	case len(stay) == c.members():
		c.predictWaits(v)
	default:
		c.predictDependents(v, stay)
	}
	return v
}

const ringStalled = "The ring is stalled, so the state of the other nodes is unknown."

func (c *Cluster) predictDependents(v *StopVerdict, stay []*Node) {
	c.predictPaths(v, stay)
	c.predictServices(v, stay)
	c.predictSilent(v, stay)
	c.predictLocks(v, stay)
	c.predictPmxcfs(v, stay)
}

func (c *Cluster) predictQuorum(v *StopVerdict, stay []*Node) {
	provider := c.key("quorum.provider")
	switch {
	case len(stay) == 0:
		v.refuse(riskQuorum, "No member would remain.")
		return
	case provider == "":
		return
	case c.Expected == 0:
		v.refuse(riskQuorum, "The decision of the quorum provider %s cannot be predicted.", provider)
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
		v.refuse(riskQuorum, "Only %d of %d votes would remain, but %d are needed. The quorum device is not voting.", votes, c.Expected, c.Needed)
	default:
		v.refuse(riskQuorum, "Only %d of %d votes would remain, but %d are needed.", votes, c.Expected, c.Needed)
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
