package ctl

import (
	"context"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/internal/confapi"
	"github.com/corosync-go/corosync/daemon/internal/confedit"
	"github.com/corosync-go/corosync/daemon/internal/ctl/host"
)

var errRemoveSelf = fail(confapi.Refused, "a node cannot remove itself; run the command on another member")

func (s *session) remove(ctx context.Context, args []string) error {
	state, err := s.derive(ctx, &confapi.Request{}, nil)
	if err != nil {
		return err
	}
	node, err := confedit.Find(nodesOf(state.Text), args[0])
	switch {
	case err != nil:
		return err
	case len(state.Nodes) == 1:
		return fail(confapi.Refused, "%s is the last node; stop the cluster with 'systemctl disable --now corosync'", node)
	case node.ID == state.NodeID:
		return errRemoveSelf
	}
	s.report.Node, s.report.NodeID = node.String(), node.ID
	a, err := s.planRemoval(ctx, node)
	if s.showPlan(a); err != nil {
		return err
	}
	if s.dryRun {
		s.say("Dry run: %s can be removed. Nothing was changed.", node)
		return nil
	}
	return s.removeNode(ctx, node, isMember(a.state, node.ID))
}

func deleting(id uint32) edit {
	return func(state *confapi.State) ([]byte, error) { return withoutNode(state.Text, id) }
}

// planRemoval has the members validate the final file before the node is stopped.
func (s *session) planRemoval(ctx context.Context, node confedit.Node) (attempt, error) {
	r := s.stepRequest("remove " + node.String())
	r.DryRun, r.Accept = true, append(r.Accept, confapi.RiskMember)
	a, err := s.transact(ctx, r, deleting(node.ID))
	if a.Plan != nil { // one member and one vote less are the purpose
		a.Plan.Risks = slices.DeleteFunc(a.Plan.Risks, func(f confapi.Finding) bool { return f.Kind == confapi.RiskMember || f.Kind == confapi.RiskVotes })
		err = responseError(a.Response)
	}
	if err == nil {
		err = s.checkDropped(ctx, a)
	}
	return a, err
}

// checkDropped finds out whether the members that a file omits can stop, before any of them loses its vote.
func (s *session) checkDropped(ctx context.Context, a attempt) error {
	if a.Plan == nil {
		return nil
	}
	for _, id := range a.Plan.Dropped {
		if id == a.state.NodeID {
			return errRemoveSelf
		}
		force := s.force || !needsOneVoteEach(a.state.Text) // without its vote, its exit cannot cost quorum
		if _, err := s.query(ctx, confapi.Request{Op: confapi.OpRetire, Node: id, DryRun: true, Force: force}); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) removeNode(ctx context.Context, node confedit.Node, running bool) (err error) {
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
		s.note("%s was not a member, and may still have the old configuration. It must stay off until its corosync.conf is deleted.", node)
	}
	s.removeFromPacemaker(ctx, node)
	s.adviseOnQuorum(a.text)
	s.note("If %s leaves your control, replace the key that it knew: corosyncctl key rotate", node)
	return nil
}

// drain takes a member's vote, so that its exit cannot cost quorum, and then retires it.
func (s *session) drain(ctx context.Context, node confedit.Node) error {
	_, err := s.step(ctx, "begin to remove "+node.String(), func(state *confapi.State) ([]byte, error) {
		if _, listed := nodeWithID(state.Text, node.ID); !listed {
			return state.Text, nil
		}
		return markPending(state.Text, node, pendingRemove)
	})
	if err != nil {
		return err
	}
	return s.retire(ctx, node)
}

// retire makes a node give up its files, and waits until it has left the membership.
func (s *session) retire(ctx context.Context, node confedit.Node) error {
	s.note("Stopping %s. If it runs Pacemaker, its resources move first.", node)
	if _, err := s.query(ctx, confapi.Request{Op: confapi.OpRetire, Node: node.ID, Force: s.force}); err != nil {
		return err
	}
	late := fmt.Errorf("%s is still a member after %v; see 'systemctl status pacemaker corosync' there", node, host.StopTimeout)
	return s.awaitState(ctx, host.StopTimeout, late, func(state *confapi.State) bool { return !isMember(state, node.ID) })
}

// retireDropped stops the members that a forced change omits, and returns the edit that completes the change.
func (s *session) retireDropped(ctx context.Context, a attempt) (_ edit, err error) {
	base := a.state.Text
	for _, id := range a.Plan.Dropped {
		node, _ := nodeWithID(base, id)
		if base, err = markPending(base, node, pendingRemove); err != nil {
			return nil, err
		}
		if err = s.drain(ctx, node); err != nil {
			return nil, err
		}
	}
	return replaceWith(base, a.text), nil
}

func (s *session) removeFromPacemaker(ctx context.Context, node confedit.Node) {
	if !host.PacemakerRunning() {
		return
	}
	if err := host.RemoveFromPacemaker(ctx, node.String()); err != nil {
		s.note("Warning: Pacemaker may still list %s; remove it with 'crm_node --force --remove': %v", node, err)
		return
	}
	s.say("Removed %s from Pacemaker. Constraints and fence devices that name it remain.", node)
}
