package ctl

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

const (
	applySummary = "apply "
	// basedOn ends the summary for a file with a revision, which began as a copy of the running one.
	basedOn = ", based on revision "
)

func (s *session) apply(ctx context.Context, args []string) error {
	text, err := s.readFile(args[0])
	if err != nil {
		return err
	}
	state, err := s.state(ctx)
	if err != nil {
		return err
	}
	text = restoreKey(text, state.Text)
	if uuid := value(state.Text, api.UUIDKey); uuid != "" && value(text, api.UUIDKey) == "" {
		if withUUID, err := editor.Set(text, api.UUIDKey, uuid); err == nil { // the members report a syntax error
			text = withUUID
		}
	}
	risks, err := s.unseenEdits(ctx, text, state)
	if err != nil {
		return err
	}
	summary := applySummary + args[0]
	if n, ok := revisionOf(text); ok {
		summary += fmt.Sprint(basedOn, n)
	}
	return s.change(ctx, api.Request{Summary: summary}, replaceWith(state.Text, text), risks...)
}

// unseenEdits returns a risk if a file undoes changes that were made after the version from which it descends.
func (s *session) unseenEdits(ctx context.Context, text []byte, state *api.State) ([]api.Finding, error) {
	file, running := contentOf(text), contentOf(state.Text)
	revision, stamped := revisionOf(text)
	if stamped && revision >= state.Revision || len(file) == 0 || len(differingKeys(file, running)) == 0 {
		return nil, nil
	}
	entries, err := s.entries(ctx)
	if err != nil {
		return nil, err
	}
	var base content
	baseID := fmt.Sprint(revision)
	for _, e := range ancestors(entries, revision, stamped) {
		old, err := s.entryText(ctx, e.ID)
		if c := contentOf(old); err == nil && (base == nil || len(differingKeys(c, file)) <= len(differingKeys(base, file))) {
			base, baseID = c, e.ID
		}
	}
	undone := differingKeys(file, running)
	if base != nil {
		undone = slices.DeleteFunc(undone, func(key string) bool { return !undoes(key, base, running, file) })
	}
	if len(undone) == 0 || base == nil && !stamped {
		return nil, nil
	}
	return []api.Finding{risk(api.RiskOverwrite, "the file would undo the changes of %s since version %s; see 'corosyncctl config history', "+
		"and put them into the file", strings.Join(undone, ", "), baseID)}, nil
}

// ancestors returns the versions from which a file may descend, oldest first.
//
// A file with a revision descends from that, or from a later apply if it is kept in version control, where the revision goes
// stale. One without descends from the last such file. Before the first, any version may be its origin.
func ancestors(entries []api.Entry, revision uint64, stamped bool) (list []api.Entry) {
	anchored := false
	for _, e := range entries {
		var number uint64
		_, _ = fmt.Sscanf(e.ID, "%d", &number) // each ID begins with one
		applied := strings.HasPrefix(e.Summary, applySummary)
		switch {
		case !e.Applied:
		case stamped && (number == revision || number > revision && applied):
			list = append(list, e)
		case stamped:
		case applied && !strings.Contains(e.Summary, basedOn):
			list, anchored = []api.Entry{e}, true
		case !anchored:
			list = append(list, e)
		}
	}
	return list
}

// content has the values of each key. Those of repeated sections, such as service.name, have several.
type content map[string][]string

func contentOf(text []byte) content {
	c := content{}
	for _, s := range editor.Settings(text) {
		if s.Key != api.RevisionKey && s.Key != versionKey && s.Key != api.UUIDKey {
			c[s.Key] = append(c[s.Key], s.Value)
			slices.Sort(c[s.Key])
		}
	}
	return c
}

func differingKeys(a, b content) []string {
	keys := slices.Concat(slices.Collect(maps.Keys(a)), slices.Collect(maps.Keys(b)))
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return slices.Equal(a[key], b[key]) })
}

// undoes reports whether a file lacks a value that a key has gained since base, or has one that it has lost.
func undoes(key string, base, running, file content) bool {
	return slices.ContainsFunc(slices.Concat(base[key], running[key]), func(v string) bool {
		now := slices.Contains(running[key], v)
		return slices.Contains(base[key], v) != now && slices.Contains(file[key], v) != now
	})
}
