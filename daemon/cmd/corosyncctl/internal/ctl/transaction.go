package ctl

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

const (
	// busyTimeout is how long a command waits for other changes.
	busyTimeout = 3 * time.Minute
	// busyPause is the least time between two attempts. A random addition separates competing commands.
	busyPause       = 200 * time.Millisecond
	uncertainAdvice = "all nodes will have either the old or the new version, and 'corosyncctl config history' shows which"
)

// edit derives a file from the running one. It runs again if another change comes first.
type edit func(*api.State) ([]byte, error)

// whileBusy repeats an attempt while its outcome is Busy, and prints each new reason. That also restarts the timeout, so
// that many nodes can join in turn. Reasons differ only in the nodes that they name, so the wait is bounded.
func (s *session) whileBusy(ctx context.Context, attempt func() error) error {
	seen := map[string]bool{}
	for deadline := time.Now().Add(busyTimeout); ; {
		err := attempt()
		if outcomeOf(err) != api.Busy {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("still waiting after %v: %w", busyTimeout, err)
		}
		if reason := err.Error(); !seen[reason] {
			seen[reason], deadline = true, time.Now().Add(busyTimeout)
			s.note("Waiting: %s", reason)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(busyPause + rand.N(3*busyPause)):
		}
	}
}

// derive completes a request with the result of an edit, unless that is nil.
func (s *session) derive(ctx context.Context, r *api.Request, change edit) (*api.State, error) {
	state, err := s.state(ctx)
	switch {
	case err != nil:
		return nil, err
	case state.Obstacle != "":
		return nil, fail(api.Refused, "%s", state.Obstacle)
	}
	if r.Base = state.Digest; change == nil {
		return state, nil
	}
	r.Op = api.OpChange
	if r.Text, err = change(state); len(r.Text) > api.MaxText {
		err = fail(api.Refused, "the file has %d bytes; the limit is %d", len(r.Text), api.MaxText)
	}
	return state, err
}

// attempt is the last try of a transaction.
type attempt struct {
	api.Response
	state *api.State
	text  []byte
}

// transact runs one transaction without printing it. The attempt is also valid with an error.
func (s *session) transact(ctx context.Context, r api.Request, change edit) (a attempt, err error) {
	err = s.whileBusy(ctx, func() (err error) {
		a = attempt{}
		if a.state, err = s.derive(ctx, &r, change); err != nil {
			return err
		}
		a.text = r.Text
		if a.Response, err = s.call(ctx, r); err != nil {
			return err
		}
		return responseError(a.Response, r.Accept...)
	})
	return a, err
}

// step is one of the transactions of join and remove. Their edits are idempotent, so an interrupted one is repeated.
func (s *session) step(ctx context.Context, summary string, change edit) (attempt, error) {
	return s.repeatable(ctx, s.stepRequest(summary), keepFencing(change))
}

func (s *session) repeatable(ctx context.Context, r api.Request, change edit) (attempt, error) {
	a, err := s.transact(ctx, r, change)
	if a.Outcome == api.Uncertain {
		if again, err := s.transact(ctx, r, change); err == nil {
			return again, nil
		}
	}
	return a, err
}

func (s *session) stepRequest(summary string) api.Request {
	return api.Request{Summary: summary, Force: s.force, Accept: slices.Concat(s.accepted, inherentRisks)}
}

// inherentRisks are the purpose of a join or a removal. Two nodes with a fence device get two_node, even if the
// newcomer does not know that device yet.
var inherentRisks = []api.Kind{api.RiskVotes, api.RiskLint, api.RiskSplitBrain}

// warnOfTwoNode shows that risk as a warning, because the command does not ask for it.
func warnOfTwoNode(p *api.Plan) {
	for _, f := range p.Risks {
		if f.Kind == api.RiskSplitBrain {
			p.Warnings = append(p.Warnings, api.Finding{Nodes: f.Nodes, Text: f.Text})
		}
	}
	p.Risks = without(p.Risks, api.RiskSplitBrain)
}

func responseError(res api.Response, accepted ...api.Kind) error {
	causes := describe(res.Errors)
	switch res.Outcome {
	case api.Done, api.Unchanged:
		return nil
	case api.Conflict:
		return fail(api.Busy, "another administrator has just changed the configuration")
	case api.NeedsForce:
		return refusal(without(res.Plan.Risks, accepted...))
	case api.Reverted:
		return fail(res.Outcome, "the change has failed its trial, and was reverted on all nodes:\n%s", causes)
	case api.Uncertain:
		return fail(res.Outcome, "the commit was interrupted; %s\n%s", uncertainAdvice, causes)
	}
	return fail(res.Outcome, "%s", causes)
}

func describe(findings []api.Finding) string {
	lines := make([]string, len(findings))
	for i, f := range findings {
		if lines[i] = f.Text; len(f.Nodes) > 0 {
			lines[i] = strings.Join(f.Nodes, ", ") + ": " + f.Text
		}
	}
	return strings.Join(lines, "\n")
}
