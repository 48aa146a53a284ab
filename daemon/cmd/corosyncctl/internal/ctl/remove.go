package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

var errRemoveSelf = fail(api.Refused, "a node cannot remove itself; run the command on another member")

func (s *session) remove(ctx context.Context, args []string) error {
	state, err := s.derive(ctx, &api.Request{}, nil)
	if err != nil {
		return err
	}
	node, err := editor.Find(nodesOf(state.Text), args[0])
	switch {
	case err != nil && s.ifNeeded && !slices.ContainsFunc(nodesOf(state.Text), func(n editor.Node) bool { return n.Is(args[0]) }):
		return s.unchanged("%s is not in the nodelist.", args[0])
	case err != nil:
		return err
	case len(state.Nodes) == 1:
		return fail(api.Refused, "%s is the last node; stop the cluster with 'systemctl disable --now corosync'", node)
	case node.ID == state.NodeID:
		return errRemoveSelf
	}
	s.report.Node, s.report.NodeID = node.String(), node.ID
	a, err := s.planRemoval(ctx, node)
	if s.showPlan(s.withFittedWitness(ctx, a)); err != nil {
		return err
	}
	if s.dryRun {
		s.say("Dry run: %s can be removed. Nothing was changed.", node)
		return nil
	}
	return s.removeNode(ctx, node, isMember(a.state, node.ID))
}

func deleting(id uint32) edit {
	return func(state *api.State) ([]byte, error) {
		text, err := noteFormerNode(state, id)
		if err != nil {
			return nil, err
		}
		return withoutNode(text, id)
	}
}

// planRemoval has the members validate the final file before the node is stopped.
func (s *session) planRemoval(ctx context.Context, node editor.Node) (attempt, error) {
	r := s.stepRequest("remove " + node.String())
	r.DryRun, r.Accept = true, append(r.Accept, api.RiskMember)
	a, err := s.transact(ctx, r, keepFencing(deleting(node.ID)))
	if a.Plan != nil { // one member and one vote less are the purpose
		a.Plan.Risks = without(a.Plan.Risks, api.RiskMember, api.RiskVotes)
		warnOfTwoNode(a.Plan)
	}
	if err == nil || a.Outcome == api.NeedsForce {
		_, err = s.checkDropped(ctx, a, risksOf(err))
	}
	return a, err
}

// omitted returns the nodes that the running file lists, and the new one does not.
func (a attempt) omitted() []editor.Node {
	if a.text == nil {
		return nil
	}
	return slices.DeleteFunc(nodesOf(a.state.Text), func(n editor.Node) bool {
		_, listed := nodeWithID(a.text, n.ID)
		return listed || n.ID == 0
	})
}

// checkDropped finds out whether the nodes that a file omits can go, before any of them loses its vote. It reports their risks
// together with the others of the change, and returns those that it has added to the plan.
func (s *session) checkDropped(ctx context.Context, a attempt, risks []api.Finding) (more []api.Finding, err error) {
	if a.Plan == nil {
		return nil, s.weigh(risks...)
	}
	for _, id := range a.Plan.Dropped {
		if id == a.state.NodeID {
			return nil, errRemoveSelf
		}
		r := s.retirement(id)
		r.DryRun, r.Force = true, r.Force || !needsOneVoteEach(a.state.Text) // without its vote, its exit cannot cost quorum
		if _, err := s.query(ctx, r); outcomeOf(err) == api.NeedsForce {
			risks = append(risks, risksOf(err)...)
		} else if err != nil {
			return nil, err
		}
	}
	var gone []uint32
	for _, n := range a.omitted() {
		gone = append(gone, n.ID)
	}
	more, err = s.departureRisks(ctx, gone)
	if err != nil {
		return nil, err
	}
	if err = s.weigh(append(risks, more...)...); err != nil {
		return nil, err
	}
	a.Plan.Risks = append(a.Plan.Risks, more...)
	return more, nil
}

func (s *session) retirement(id uint32) api.Request {
	return api.Request{Op: api.OpRetire, Node: id, Force: s.force, Accept: s.accepted}
}

func (s *session) removeNode(ctx context.Context, node editor.Node, running bool) (err error) {
	var a attempt
	if running {
		err = s.drain(ctx, node)
	}
	if err == nil {
		a, err = s.step(ctx, "remove "+node.String(), deleting(node.ID))
	}
	if err != nil {
		return fmt.Errorf("%w\nthe removal is incomplete; 'corosyncctl remove %d' resumes it", err, node.ID)
	}
	s.report.Revision = a.Revision
	s.say("Removed %s (node %d) from the cluster.", node, node.ID)
	if !running {
		s.note("%s was not a member, and may still have the old configuration. It must stay off the network until its corosync.conf is deleted.", node)
	}
	s.refitWitness(ctx)
	s.removeFromPacemaker(ctx, node)
	s.adviseOnQuorum(a.text)
	s.note("If %s leaves your control, replace the key that it knew: corosyncctl key rotate", node)
	return nil
}

// drain takes a member's vote, so that its exit cannot cost quorum, and then retires it.
func (s *session) drain(ctx context.Context, node editor.Node) error {
	_, err := s.step(ctx, "begin to remove "+node.String(), func(state *api.State) ([]byte, error) {
		if _, listed := nodeWithID(state.Text, node.ID); !listed {
			return state.Text, nil
		}
		return markPending(state.Text, node, pendingRemove)
	})
	if err != nil {
		return err
	}
	if err := s.retire(ctx, node); err != nil || !nodestate.PacemakerRunning() {
		return err
	}
	risks, err := s.departureRisks(ctx, []uint32{node.ID}) // a resource may have failed to stop
	if err != nil {
		return err
	}
	return s.weigh(slices.DeleteFunc(risks, func(f api.Finding) bool { return f.Kind != api.RiskFencing })...)
}

// retire makes a node give up its files, and waits until it has left the membership.
func (s *session) retire(ctx context.Context, node editor.Node) error {
	s.note("Stopping %s. If it runs Pacemaker, its resources move first.", node)
	res, err := s.query(ctx, s.retirement(node.ID))
	if err != nil {
		return err
	}
	if res.Plan != nil && len(res.Plan.Kept) > 0 {
		s.report.Kept = append(s.report.Kept, res.Plan.Kept...)
		s.note("%s sets its state aside: %s", node, strings.Join(res.Plan.Kept, " "))
	}
	late := fmt.Errorf("%s is still a member after %v; see 'systemctl status pacemaker corosync' there", node, host.StopTimeout)
	return s.awaitState(ctx, host.StopTimeout, late, func(state *api.State) bool { return !isMember(state, node.ID) })
}

// retireDropped stops the members that a forced change omits, and returns the edit that completes the change.
func (s *session) retireDropped(ctx context.Context, a attempt) (_ edit, err error) {
	base := a.state.Text
	for _, id := range a.Plan.Dropped {
		node, _ := nodeWithID(base, id)
		mark := keepFencing(func(state *api.State) ([]byte, error) { return markPending(state.Text, node, pendingRemove) })
		if base, err = mark(&api.State{Text: base, Fences: a.state.Fences}); err != nil {
			return nil, err
		}
		if err = s.drain(ctx, node); err != nil {
			return nil, err
		}
	}
	return replaceWith(base, a.text), nil
}

func (s *session) removeFromPacemaker(ctx context.Context, node editor.Node) {
	if !nodestate.PacemakerRunning() {
		if nodestate.CIBLists(node.String()) {
			s.note("Warning: Pacemaker does not run here, and still lists %[1]s, so it may fence that host when it starts. "+
				"Do not reuse the host until you have run 'crm_node --force --remove %[1]s' on a member.", node)
		}
		return
	}
	if err := host.RemoveFromPacemaker(ctx, node.String()); err != nil {
		s.note("Warning: Pacemaker may still list %s; remove it with 'crm_node --force --remove': %v", node, err)
		return
	}
	s.say("Removed %s from Pacemaker. Constraints and fence devices that name it remain.", node)
}
