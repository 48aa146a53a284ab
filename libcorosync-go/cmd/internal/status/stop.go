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
	// Sites are those that were asked for. Device is true if the quorum device is at one of them.
	Sites  []string `json:"sites"`
	Device bool     `json:"quorum_device"`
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
	return &StopVerdict{Nodes: list(nodes), OK: true, Sites: []string{}, Reasons: []string{}, Notes: []string{}, Risks: []Risk{}}
}

// staying returns the members other than the nodes.
func (c *Cluster) staying(nodes []uint32) []*Node {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Node) bool { return !n.Member || slices.Contains(nodes, n.ID) })
}

// okToStop predicts whether the other members keep quorum and all replicated state if all of the set stops together.
func (c *Cluster) okToStop(o failureSet) *StopVerdict {
	v, stay := newVerdict(o.nodes), c.staying(o.nodes)
	v.Device = o.device
	switch {
	case c.Still:
		v.refuse(riskUnknown, ringStalled)
	case !c.Quorate:
		v.refuse(riskQuorum, "This partition has no quorum. Ask a node of the quorate partition, if there is one.")
	case len(stay) == c.members() && o.device:
		c.predictQuorum(v, stay)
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
	f := c.predict(stay, v.Device)
	// A tie breaker may move to another node meanwhile, so only votes count as a reserve.
	needed := func(n *Node) bool {
		next := c.predict(c.staying(append(list(v.Nodes), n.ID)), v.Device)
		return len(stay) == 1 || next.votes < next.needed
	}
	switch {
	case !f.quorate && f.noDevice != "":
		v.refuse(riskQuorum, "Only %d of %d votes would remain, but %d are needed. The quorum device %s.", f.votes, c.Expected, f.needed, f.noDevice)
	case !f.quorate:
		v.refuse(riskQuorum, "Only %d of %d votes would remain, but %d are needed.", f.votes, c.Expected, f.needed)
	case f.votes < f.needed && stay[0].masterWins:
		v.note("Only %d of %d votes remain, but the quorum device has master_wins.", f.votes, c.Expected)
	case f.votes < f.needed:
		v.note("Half of the votes remain, with the node that breaks ties. No further node may fail meanwhile.")
	case slices.ContainsFunc(stay, needed):
		v.note("%d of %d votes remain; %d are needed. No further node may fail meanwhile.", f.votes, c.Expected, f.needed)
	default:
		v.note("%d of %d votes remain; %d are needed.", f.votes, c.Expected, f.needed)
	}
}

func (v *StopVerdict) text(w io.Writer, c *Cluster) {
	answer := "It is safe to stop "
	if !v.OK {
		answer = "It is NOT safe to stop "
	}
	what := c.names(v.Nodes)
	if v.Device {
		what = strings.TrimPrefix(what+" and "+c.Device.called(), " and ")
	}
	if len(v.Sites) > 0 {
		what += " (site " + strings.Join(v.Sites, ", site ") + ")"
	}
	c.paragraph(w, "", answer+what+".")
	for _, line := range slices.Concat(v.Reasons, v.Notes) {
		c.paragraph(w, "    ", line)
	}
}
