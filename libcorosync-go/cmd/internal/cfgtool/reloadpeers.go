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

const (
	keyReloads     = "stats.daemon.reloads"
	keyReloadError = "config.reload_error_message"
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
}

// watchReloads is called before the request. It returns nil if the local daemon cannot query its peers.
func watchReloads(ctx context.Context) *peerReloads {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	nodes, err := view.Dial(ctx, nil)
	if err != nil {
		return nil
	}
	p := &peerReloads{nodes: nodes, before: map[uint32]string{}, names: map[uint32]string{}}
	views, _ := nodes.Ask(ctx, keyReloads, "nodelist.node.*.nodeid", "nodelist.node.*.name") // the reload itself reports a dead daemon
	for _, v := range views {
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
func (p *peerReloads) failures(ctx context.Context) (lines []string) {
	if p == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peerReloadTimeout)
	defer cancel()
	report := func(node uint32, text string) {
		name := cmp.Or(p.names[node], fmt.Sprint("node ", node))
		lines = append(lines, tool.Printable(fmt.Sprintf("ERROR from reload on %s: %s", name, text)))
		delete(p.before, node)
	}
	for len(p.before) > 0 {
		views, err := p.nodes.Ask(ctx, keyReloads, keyReloadError, "nodelist.node.*.nodeid")
		for _, v := range views {
			if before, waiting := p.before[v.Node]; !waiting || v.Keys[keyReloads] == before {
				continue
			}
			if reason := v.Keys[keyReloadError]; reason != "" {
				report(v.Node, reason)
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
	return lines
}
