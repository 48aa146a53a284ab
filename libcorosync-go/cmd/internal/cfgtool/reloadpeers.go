package cfgtool

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

const (
	keyReloads     = "stats.daemon.reloads"
	keyReloadError = "config.reload_error_message"
	keyWarnings    = "config.reload_warnings"
	// peerReloadTimeout allows for a slow resolver on another node.
	peerReloadTimeout = 40 * time.Second
	queryTimeout      = 5 * time.Second
)

// peerReloads follows a reload on the other members. Those that run upstream or release 06049e7 cannot be followed.
type peerReloads struct {
	nodes *view.Client
	// before is the reload count of each member that has not reloaded yet.
	before map[uint32]string
	names  map[uint32]string
	// votes are the responses to votePatterns before the reload.
	votes map[uint32]view.View
	// mixed says that a member activates a new key without a vote.
	mixed    bool
	warnings messages
}

// watchReloads is called before the request. It returns nil if the local daemon cannot query its peers.
func watchReloads(ctx context.Context) *peerReloads {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	nodes, err := view.Dial(ctx, nil)
	if err != nil {
		return nil
	}
	p := &peerReloads{nodes: nodes, before: map[uint32]string{}, names: map[uint32]string{}, votes: map[uint32]view.View{}}
	views, _ := nodes.Ask(ctx, votePatterns...) // the reload itself reports a dead daemon
	for _, v := range views {
		p.votes[v.Node] = v
	}
	views, _ = nodes.Ask(ctx, keyReloads, filecheck.KeyRequested, "nodelist.node.*.nodeid", "nodelist.node.*.name")
	for _, v := range views {
		p.mixed = p.mixed || !v.Alone && len(views) < len(v.Members) || v.Keys[filecheck.KeyRequested] == ""
		if count, ok := v.Keys[keyReloads]; ok {
			p.before[v.Node] = count
		}
		for key, id := range v.Keys {
			if entry, ok := strings.CutSuffix(key, ".nodeid"); ok && id == fmt.Sprint(v.Node) {
				p.names[v.Node] = v.Keys[entry+".name"]
			}
		}
	}
	return p
}

func (p *peerReloads) close() {
	if p != nil {
		_ = p.nodes.Close()
	}
}

// forgetAbsent stops waiting for the nodes that have left the ring, and for those that the reload has removed.
func (p *peerReloads) forgetAbsent(v view.View) {
	listed := map[string]bool{}
	for key, id := range v.Keys {
		listed[id] = listed[id] || strings.HasSuffix(key, ".nodeid")
	}
	maps.DeleteFunc(p.before, func(node uint32, _ string) bool {
		return !slices.Contains(v.Members, node) || !listed[fmt.Sprint(node)]
	})
}

// failures waits for the members' results, and describes each reload that failed or did not finish.
func (p *peerReloads) failures(ctx context.Context) []string {
	if p == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peerReloadTimeout)
	defer cancel()
	var failed messages
	report := func(node uint32, text string) {
		failed.add(node, text)
		delete(p.before, node)
	}
	for len(p.before) > 0 {
		views, err := p.nodes.Ask(ctx, keyReloads, keyReloadError, keyWarnings, "nodelist.node.*.nodeid")
		for _, v := range views {
			if before, waiting := p.before[v.Node]; !waiting || v.Keys[keyReloads] == before {
				continue
			}
			if reason := v.Keys[keyReloadError]; reason != "" {
				report(v.Node, reason)
			}
			for _, line := range filecheck.Lines(v.Keys[keyWarnings]) {
				p.warnings.add(v.Node, line)
			}
			delete(p.before, v.Node)
		}
		if err == nil && len(views) > 0 {
			p.forgetAbsent(views[0])
		}
		if len(p.before) > 0 && (err != nil || call.Pause(ctx, 20*time.Millisecond) != nil) {
			for node := range p.before {
				report(node, "no result was received; check its log")
			}
		}
	}
	return p.format(failed, "ERROR from reload on %s: %s")
}
