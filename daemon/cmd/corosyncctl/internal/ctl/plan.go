package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// change prints the plan of a transaction, and then carries it out unless this is a dry run. The risks are those that the
// members do not see.
func (s *session) change(ctx context.Context, r api.Request, change edit, risks ...api.Finding) error {
	r.Force, r.Accept, r.DryRun = s.force, s.accepted, true
	a, err := s.transact(ctx, r, change)
	if s.showPlan(a); err == nil || a.Outcome == api.NeedsForce {
		var more []api.Finding
		if more, err = s.checkDropped(ctx, a, slices.Concat(risks, risksOf(err))); err == nil {
			s.print(planText(&api.Plan{Risks: slices.Concat(risks, more)}))
		}
	}
	if err == nil && s.dryRun && a.Outcome == api.Done {
		s.say("Dry run: all members accept the change. Nothing was changed.")
		return nil
	}
	if err == nil && a.Plan != nil && len(a.Plan.Dropped) > 0 {
		change, err = s.retireDropped(ctx, a)
		r.Accept = slices.Concat(r.Accept, inherentRisks) // these nodes are absent now, which must not refuse the rest
	}
	gone := a.omitted()
	if r.DryRun = false; err == nil && a.Outcome == api.Done {
		a, err = s.transact(ctx, r, change)
	}
	s.report.Outcome, s.report.Revision = a.Outcome, a.Revision
	switch {
	case err != nil:
		return err
	case a.Outcome == api.Unchanged:
		s.say("No change: all members have this configuration.")
	default:
		s.say("Revision %d is active on all members.", a.Revision)
	}
	for _, node := range gone {
		if !slices.ContainsFunc(nodesOf(a.text), func(n editor.Node) bool { return n.String() == node.String() }) { // it may have a new ID
			s.removeFromPacemaker(ctx, node)
		}
	}
	return nil
}

func (s *session) showPlan(a attempt) {
	if a.text != nil {
		s.showDiff("running", a.state.Text, "new", a.text)
	}
	if s.report.Plan = a.Plan; a.Plan == nil {
		return
	}
	plan := *a.Plan
	if a.Outcome == api.NeedsForce {
		plan.Risks = nil // they are the error
	}
	s.print(planText(&plan))
}

func planText(p *api.Plan) string {
	var b strings.Builder
	for i := range p.Warnings {
		fmt.Fprintf(&b, "Warning: %s\n", describe(p.Warnings[i:i+1]))
	}
	for i := range p.Risks {
		fmt.Fprintf(&b, "Risk: %s\n", describeRisks(p.Risks[i:i+1]))
	}
	switch before, after := votesText(p.Before), votesText(p.After); {
	case p.After == nil:
	case before == after:
		fmt.Fprintf(&b, "Quorum: unchanged (%s)\n", after)
	default:
		fmt.Fprintf(&b, "Quorum before: %s\nQuorum after:  %s\n", before, after)
	}
	if len(p.Restart) > 0 {
		fmt.Fprintf(&b, "Needs a restart of corosync on each node: %s\n", strings.Join(p.Restart, ", "))
		b.WriteString("Run 'corosyncctl ok-to-stop' before each one: a loss of quorum stops resources, and can reset hosts.\n")
	}
	return b.String()
}

func votesText(v *api.Votes) string {
	if v == nil {
		return "no votequorum"
	}
	text := fmt.Sprintf("%d of %d votes present, %d needed", v.Present, v.Expected, v.Quorum)
	if !v.Quorate {
		text += ", NOT QUORATE"
	}
	return text
}
