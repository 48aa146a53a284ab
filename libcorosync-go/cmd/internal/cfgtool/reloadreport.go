package cfgtool

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// message is a text, with the nodes that have reported it.
type message struct {
	text  string
	nodes []uint32
}

type messages []message

func (list *messages) add(node uint32, text string) {
	if i := slices.IndexFunc(*list, func(m message) bool { return m.text == text }); i >= 0 {
		(*list)[i].nodes = append((*list)[i].nodes, node)
	} else {
		*list = append(*list, message{text, []uint32{node}})
	}
}

func (p *peerReloads) name(node uint32) string {
	return cmp.Or(p.names[node], fmt.Sprint("node ", node))
}

// format makes a printable line of each message. The layout takes the names and the text.
func (p *peerReloads) format(list messages, layout string) (lines []string) {
	for _, m := range list {
		var names []string
		for _, node := range slices.Sorted(slices.Values(m.nodes)) {
			names = append(names, p.name(node))
		}
		lines = append(lines, tool.Printable(fmt.Sprintf(layout, strings.Join(names, ", "), m.text)))
	}
	return lines
}

// warn prints the members' warnings, and a loss of quorum. They go to standard error, and do not fail the reload.
func (r *run) warn(ctx context.Context, p *peerReloads) {
	if p == nil {
		return
	}
	_ = r.Stdout.Flush()
	for _, node := range p.lostQuorum(ctx) {
		p.warnings.add(node, "quorum was lost with this reload; check the nodelist and the votes with corosync-quorumtool -s")
	}
	r.printNew(p.format(p.warnings, "warning on %s: %s"))
}

// reportOthers adds the results of the other members to a local failure.
func (r *run) reportOthers(ctx context.Context, p *peerReloads) {
	brief, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	_ = r.Stdout.Flush()
	r.printNew(p.failures(brief))
	r.warn(ctx, p)
}

func (r *run) printNew(lines []string) {
	for _, line := range lines {
		if _, text, _ := strings.Cut(line, ": "); !slices.Contains(r.printed, text) {
			r.Errorf("%s\n", line)
		}
	}
}

// votePatterns are the keys on which quorum depends.
var votePatterns = []string{"quorum.*", "nodelist.node.*.nodeid", "nodelist.node.*.quorum_votes"}

// voteSettleTime is how long new votes may take to reach all members.
const voteSettleTime = time.Second

// lostQuorum returns the nodes that had quorum before the reload, and have none once its changes are in effect.
func (p *peerReloads) lostQuorum(ctx context.Context) (nodes []uint32) {
	ctx, cancel := context.WithTimeout(ctx, peerReloadTimeout)
	defer cancel()
	for settled := time.Now().Add(voteSettleTime); ; {
		views, err := p.nodes.Ask(ctx, votePatterns...)
		if err != nil {
			return nodes
		}
		nodes = nil
		var waiting bool
		for _, v := range views {
			if before := p.votes[v.Node]; before.Quorate {
				changed := !maps.Equal(before.Keys, v.Keys)
				waiting = waiting || changed && (time.Now().Before(settled) || v.Quorate && awaitsEviction(&v))
				if !v.Quorate {
					nodes = append(nodes, v.Node)
				}
			}
		}
		if !waiting || call.Pause(ctx, voteSettleTime/10) != nil {
			return nodes
		}
	}
}

// awaitsEviction reports whether quorum may rest on the votes of members that the reload has removed from the nodelist.
func awaitsEviction(v *view.View) bool {
	listed, present := 0, 0
	for key, id := range v.Keys {
		if strings.HasSuffix(key, ".nodeid") {
			listed++
			if slices.ContainsFunc(v.Members, func(node uint32) bool { return fmt.Sprint(node) == id }) {
				present++
			}
		}
	}
	return present < len(v.Members) && (present < listed || v.Keys["quorum.expected_votes"] != "")
}
