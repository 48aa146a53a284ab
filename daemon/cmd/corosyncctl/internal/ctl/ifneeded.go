package ctl

import (
	"context"
	"slices"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/invite"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// unchanged ends a command whose goal is already reached.
func (s *session) unchanged(format string, args ...any) error {
	s.report.Outcome = api.Unchanged
	s.say("No change: "+format, args...)
	return nil
}

// hasCluster reports whether this node's file has all that init was asked for. The cluster may have grown since.
func (u *setup) hasCluster(args []string) bool {
	text := u.oldText
	name, _ := u.localName()
	node, err := editor.Find(nodesOf(text), name)
	settings, settingsErr := parseSettings(args)
	if err != nil || settingsErr != nil || isPlaceholder(text) || !u.hasSite(text, node) {
		return false
	}
	wanted, err := applySettings(text, append([]setting{{"totem.cluster_name", u.clusterName}}, settings...))
	if err != nil || !slices.Equal(editor.Settings(wanted), editor.Settings(text)) {
		return false
	}
	u.report.Node, u.report.NodeID = node.Name, node.ID
	return !slices.ContainsFunc(u.links.Value(), func(link string) bool { return !hasLink(node, link) })
}

func (u *setup) hasSite(text []byte, n editor.Node) bool {
	return u.site == "" || value(text, n.Key("site")) == u.site
}

// keepRunning completes an init whose files exist.
func (u *setup) keepRunning(ctx context.Context) error {
	name := value(u.oldText, "totem.cluster_name")
	switch {
	case u.services.WasRunning:
		return u.unchanged("this node runs the cluster %q.", name)
	case u.dryRun:
		u.say("Dry run: this node has the cluster %q, and its daemon would be started.", name)
		return nil
	}
	if err := u.start(ctx); err != nil {
		return err
	}
	u.say("Started this node of the cluster %q.", name)
	return nil
}

// hasJoined reports whether this node is a full member of the inviting node's cluster. The invitation may have closed.
func (u *setup) hasJoined(token invite.Token) bool {
	state := u.oldState
	if state == nil || !hasPeers(state) || state.Behind != "" || pending(state.Text, state.NodeID) != "" {
		return false
	}
	own, _ := nodeWithID(state.Text, state.NodeID)
	cfg, err := load(state.Text, nil)
	if err != nil || u.nodeName != "" && !own.Is(u.nodeName) || u.nodeID != 0 && uint32(u.nodeID) != own.ID || !u.hasSite(state.Text, own) ||
		slices.ContainsFunc(u.links.Value(), func(link string) bool { return !hasLink(own, link) }) {
		return false
	}
	for i := range cfg.Links {
		if slices.ContainsFunc(cfg.Links[i].Members, func(m config.Member) bool { return m.Addr == token.Addr.Addr() }) {
			return true
		}
	}
	return false
}
