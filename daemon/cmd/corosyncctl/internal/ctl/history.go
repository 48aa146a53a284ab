package ctl

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

var entryID = regexp.MustCompile(`^\d+(\.\d+)?$`)

func (s *session) entries(ctx context.Context) ([]api.Entry, error) {
	res, err := s.query(ctx, api.Request{Op: api.OpHistory})
	return res.History, err
}

func (s *session) entryText(ctx context.Context, id string) ([]byte, error) {
	if !entryID.MatchString(id) {
		return nil, fail(badUsage, "%q is not an ID of 'corosyncctl config history'", id)
	}
	res, err := s.query(ctx, api.Request{Op: api.OpHistory, Entry: id})
	if err != nil {
		return nil, err
	}
	if len(res.History) == 0 {
		return nil, fmt.Errorf("this node's history has no entry %s; see 'corosyncctl config history'", id)
	}
	return res.History[0].Text, nil
}

func (s *session) history(ctx context.Context, _ []string) (err error) {
	s.allowOffline(ctx)
	if s.report.History, err = s.entries(ctx); err != nil {
		return err
	}
	var b strings.Builder
	table := hostio.NewTable(&b, hostio.TerminalWidth(s.stdout))
	_, _ = fmt.Fprintln(table, "ID\tTIME\tNODE\tCHANGE")
	for _, e := range s.report.History {
		summary := strings.Join(strings.Fields(e.Summary), " ")
		if !e.Applied {
			summary += " (never applied)"
		}
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", e.ID, e.Time.Local().Format(time.DateTime), cmp.Or(e.Author, "-"), summary)
	}
	_ = table.Flush()
	s.print(b.String())
	return s.writeErr
}

// diff compares two versions, the older first: a history entry precedes the running file, and a file follows it.
func (s *session) diff(ctx context.Context, names []string) error {
	const running = "running"
	if len(names) > 0 {
		s.allowOffline(ctx)
	}
	state, err := s.state(ctx)
	switch {
	case err != nil:
		return err
	case len(names) == 0:
		names = []string{running, state.Path}
	case len(names) == 1 && entryID.MatchString(names[0]):
		names = []string{names[0], running}
	case len(names) == 1:
		names = []string{running, names[0]}
	}
	texts := [2][]byte{state.Text, state.Text}
	for i, name := range names {
		if entryID.MatchString(name) {
			texts[i], err = s.entryText(ctx, name)
		} else if name != running {
			texts[i], err = s.readFile(name)
		}
		if err != nil {
			return err
		}
	}
	if s.showDiff(names[0], restoreKey(texts[0], state.Text), names[1], restoreKey(texts[1], state.Text)); s.report.Diff == "" {
		s.report.Outcome = api.Unchanged
		s.note("No difference between %s and %s.", names[0], names[1])
	}
	return s.writeErr
}

func (s *session) rollback(ctx context.Context, args []string) error {
	if s.ifNeeded && len(args) == 0 {
		return fail(badUsage, "--if-needed needs an ID, because a second rollback would undo the first")
	}
	s.allowOffline(ctx)
	state, err := s.state(ctx)
	if err != nil {
		return err
	}
	var id string
	if len(args) > 0 {
		id = args[0]
	} else if id, err = s.previousEntry(ctx, state); err != nil {
		return err
	}
	text, err := s.entryText(ctx, id)
	if err != nil {
		return err
	}
	text = copyKey(text, state.Text, inlineKey) // an earlier key may be known to a removed node
	if len(args) == 0 && sameContent(text, state.Text) {
		return fail(api.Refused, "the last change, such as a key rotation, has altered no setting; name an ID of 'corosyncctl config history'")
	}
	if s.offline {
		return s.rollBackOffline(id, state.Text, text)
	}
	return s.change(ctx, api.Request{Summary: "roll back to " + id}, replaceWith(state.Text, text))
}

// previousEntry returns the file that ran before the current one. A join or a removal counts as one change.
func (s *session) previousEntry(ctx context.Context, state *api.State) (string, error) {
	entries, err := s.entries(ctx)
	if err != nil {
		return "", err
	}
	for _, e := range slices.Backward(entries) {
		text, err := s.entryText(ctx, e.ID)
		if err != nil {
			return "", err
		}
		if e.Applied && !strings.HasPrefix(e.Summary, api.StepPrefix) && !slices.Equal(text, state.Text) && len(pendingNodes(text)) <= len(pendingNodes(state.Text)) {
			return e.ID, nil
		}
	}
	return "", fail(api.Refused, "this node's history has no earlier configuration")
}
