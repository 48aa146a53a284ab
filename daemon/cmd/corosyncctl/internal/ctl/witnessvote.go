package ctl

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// refitWitness follows a change of the nodelist, which stands even if this fails. It returns the plan of a change, or nil.
func (s *session) refitWitness(ctx context.Context) *api.Plan {
	state, err := s.state(ctx)
	if err != nil {
		return nil // the caller's next request reports it
	}
	if fitted, _ := fitWitness(state.Text); slices.Equal(fitted, state.Text) {
		return nil
	}
	a, err := s.step(ctx, "adjust the vote of the witness", func(state *api.State) ([]byte, error) { return fitWitness(state.Text) })
	if err != nil {
		s.note("Warning: the vote of the witness does not suit the number of nodes: %v\nOnce all nodes are up, %s.", err, repeatAdvice)
		return nil
	}
	if !hasDevice(a.text) {
		s.note("The witness has no vote while the number of nodes is odd.")
		return a.Plan
	}
	if hasDevice(state.Text) { // only the list of former nodes has changed
		return nil
	}
	if err = qdevice.Probe(ctx, witnessOf(a.text).address()); err == nil {
		err = s.awaitVotes(ctx)
	}
	if err != nil {
		s.note("Warning: %v", err)
	} else {
		s.note("The witness votes again.")
	}
	return s.currentPlan(ctx, a.Plan)
}

// suspendSilentWitness lets a node join while the witness is down. Beside the witness's vote, that of the node is expected at once,
// and two members would lose quorum.
func (s *session) suspendSilentWitness(ctx context.Context) error {
	state, err := s.state(ctx)
	if err != nil || !witnessOf(state.Text).Managed || !hasDevice(state.Text) || value(state.Text, api.FormerNodesKey) != "" {
		return err
	}
	nodes, _, err := deviceStates(ctx, state)
	if err != nil || slices.ContainsFunc(nodes, func(n witnessNode) bool { return n.State == stateVoting }) {
		return err
	}
	_, err = s.step(ctx, "suspend the vote of the witness", func(state *api.State) ([]byte, error) {
		d := draft{text: state.Text}
		if witnessOf(state.Text).Managed {
			d.setWitnessVote(false)
		}
		return d.text, d.err
	})
	return err
}

// withFittedWitness returns a planned change as it will be after refitWitness.
func (s *session) withFittedWitness(ctx context.Context, a attempt) attempt {
	fitted, err := fitWitness(a.text)
	if err != nil || a.Plan == nil || slices.Equal(fitted, a.text) {
		return a
	}
	if final, err := s.transact(ctx, api.Request{DryRun: true, Force: true}, replaceWith(a.state.Text, fitted)); err == nil && final.Plan != nil {
		plan := *a.Plan
		plan.After = final.Plan.After
		a.text, a.Plan = fitted, &plan
	}
	return a
}

// currentPlan updates the result of a plan, which could not count on a vote that has arrived since.
func (s *session) currentPlan(ctx context.Context, p *api.Plan) *api.Plan {
	now, err := s.transact(ctx, api.Request{DryRun: true, Force: true}, func(state *api.State) ([]byte, error) { return state.Text, nil })
	if err == nil && p != nil && now.Plan != nil {
		p.After = now.Plan.Before
	}
	return p
}

// voteTimeout allows for two attempts of corosync-qdevice to connect.
const voteTimeout = 30 * time.Second

// awaitVotes waits until all members have the vote of the witness.
func (s *session) awaitVotes(ctx context.Context) error {
	// A corosync-qdevice that is about to be restarted still reports its old vote. Any error shows as a missing one.
	_ = s.onMembers(ctx, api.WitnessTask{Action: api.WitnessFollow})
	lacking := "this node"
	err := s.awaitState(ctx, voteTimeout, context.DeadlineExceeded, func(state *api.State) bool {
		if nodes, _, err := deviceStates(ctx, state); err == nil {
			lacking = lackingVote(nodes)
		}
		return lacking == ""
	})
	if err != nil && lacking != "" {
		return fmt.Errorf("the witness does not vote on %s; see 'journalctl -u corosync-qdevice' there, and 'journalctl -u corosync-qnetd' on the witness", lacking)
	}
	return err
}
