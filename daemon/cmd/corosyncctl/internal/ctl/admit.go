package ctl

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/invite"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// invitation is the inviter's state across attempts to join.
type invitation struct {
	listener *invite.Listener
	// cluster is the one that the invitation is for. The node may have entered another since.
	cluster string
	// claims are those of the machines that have received the key, and joined counts their successes.
	claims [][]byte
	joined uint
}

func clusterOf(text []byte) string {
	return value(text, "totem.cluster_name") + " " + value(text, api.UUIDKey)
}

func (i *invitation) claimedBy(claim []byte) bool {
	return slices.ContainsFunc(i.claims, func(c []byte) bool { return subtle.ConstantTimeCompare(c, claim) == 1 })
}

// admission is the inviter's side of one attempt.
type admission struct {
	*session
	*invitation
	peer
	entry   *entry
	mark    string        // the value of pendingKey that this attempt owns
	timeout time.Duration // for a membership change
	// plan compares the final file with the one before the join.
	plan *api.Plan
	// starting reports that the node's daemon may be running.
	starting bool
	// certificate is for the quorum device.
	certificate *api.Certificate
}

// serve handles attempts until all nodes have joined, or the invitation ends.
func (s *session) serve(ctx context.Context, inv *invitation) error {
	for inv.joined < s.count {
		conn, err := inv.listener.Accept()
		if err != nil {
			return err
		}
		a := admission{session: s, invitation: inv, peer: peer{conn: conn, out: &s.output}, mark: fmt.Sprintf("%s%x", pendingJoin, random(4))}
		s.relay = func(text string) { a.send(message{Step: stepNote, Note: text}) }
		run := a.run
		if s.forWitness {
			run = a.admitWitness
		}
		if err = run(ctx); err != nil {
			a.undo(context.WithoutCancel(ctx), err)
		}
		s.relay = nil
		switch conn.Close(); {
		case err != nil:
			s.note("An attempt to join has failed: %v", err)
		case s.forWitness:
			s.say("The witness %s has joined.", s.report.Witness.Host)
		default:
			s.report.Node, s.report.NodeID = a.entry.Name, a.entry.ID
			s.say("%s has joined.", describeNode(a.entry.node()))
		}
	}
	return nil
}

func (a *admission) run(ctx context.Context) error {
	hello, err := a.expectHello(ctx)
	if err != nil {
		return err
	}
	if err := a.negotiate(ctx); err != nil {
		return err
	}
	files, err := a.query(ctx, api.Request{Op: api.OpKey})
	if err != nil {
		return err
	}
	if !a.claimedBy(hello.Claim) {
		a.claims = append(a.claims, hello.Claim)
	}
	a.send(message{Step: stepGrant, Entry: a.entry, State: files.State, Key: files.Key, Certificate: a.certificate})
	if err := a.awaitNode(ctx); err != nil {
		return err
	}
	return a.complete(context.WithoutCancel(ctx))
}

// expectHello refuses a further machine once the invited number has claimed the invitation.
func (a *admission) expectHello(ctx context.Context) (message, error) {
	hello, err := a.expect(ctx, stepHello)
	if err == nil && (len(hello.Claim) == 0 || uint(len(a.claims)) == a.count && !a.claimedBy(hello.Claim)) {
		err = invite.ErrInvalid
	}
	return hello, err
}

// invitedState returns the state of the cluster that the invitation is for.
func (a *admission) invitedState(ctx context.Context) (*api.State, error) {
	state, err := a.derive(ctx, &api.Request{}, nil)
	if err == nil && clusterOf(state.Text) != a.cluster {
		return nil, fail(api.Refused, "%v: the inviting node is in another cluster now", invite.ErrInvalid)
	}
	return state, err
}

// negotiate agrees on the node's entry, and adds it to the nodelist.
func (a *admission) negotiate(ctx context.Context) error {
	state, err := a.invitedState(ctx)
	if err != nil {
		return err
	}
	cfg, err := load(state.Text, nil)
	if err != nil {
		return err
	}
	offer := *state
	if offer.Text, err = editor.Unset(state.Text, inlineKey); err != nil {
		return err
	}
	a.send(message{Step: stepOffer, State: &offer, Links: localLinks(cfg)})
	m, err := a.expect(ctx, stepEntry)
	if err != nil {
		return err
	}
	a.entry, a.force, a.accepted, a.timeout = m.Entry, m.Entry.Force, m.Entry.Accept, membershipTimeout(cfg)
	if a.certificate, err = a.certificateForNode(ctx, state.Text); err != nil {
		return err
	}
	if !a.entry.Refresh {
		return a.add(ctx)
	}
	if !a.entry.isListed(state.Text) || isMember(state, a.entry.ID) {
		return fail(api.Refused, "%s is a member, or is not in the nodelist", a.entry.Name)
	}
	return nil
}

// add lists the node without a vote, once the members have validated the file in which it has one.
func (a *admission) add(ctx context.Context) error {
	used, err := a.highestPastID(ctx)
	if err != nil {
		return err
	}
	wanted := *a.entry
	adding := func(state *api.State) (text []byte, err error) {
		if err := errors.Join(context.Cause(ctx), a.conn.Err()); err != nil {
			return nil, err
		}
		if a.entry.ID, err = wanted.assignID(state.Text, used); err != nil {
			return nil, err
		}
		if text, err = markPending(state.Text, a.entry.node(), a.mark); err != nil {
			return nil, err
		}
		return withSite(text, a.entry.ID, a.entry.Site)
	}
	whole, err := a.transact(ctx, api.Request{DryRun: true, Force: true}, keepFencing(func(state *api.State) ([]byte, error) {
		text, err := adding(state)
		if err != nil {
			return nil, err
		}
		return withVote(text, a.entry.ID)
	}))
	if a.plan = whole.Plan; err == nil && a.plan != nil { // the dry run cannot count on the new member's vote
		err = a.weigh(without(a.plan.Risks, append([]api.Kind{api.RiskQuorum, api.RiskOverlap}, inherentRisks...)...)...)
	}
	if err == nil {
		err = a.suspendSilentWitness(context.WithoutCancel(ctx))
	}
	if err == nil { // undo must know the outcome, so a signal does not interrupt the transaction
		_, err = a.step(context.WithoutCancel(ctx), "begin to add "+wanted.Name, adding)
	}
	return err
}

func (a *admission) awaitNode(ctx context.Context) error {
	if _, err := a.expect(ctx, stepStarting); err != nil {
		return err
	}
	a.starting = true
	if _, err := a.expect(ctx, stepStarted); err != nil {
		return err
	}
	return a.awaitMembership(ctx, true)
}

func (a *admission) awaitMembership(ctx context.Context, member bool) error {
	late := fmt.Errorf("%s has not become a member within %v; check its log, and that the firewalls permit the cluster's UDP ports", a.entry.Name, a.timeout)
	return a.awaitState(ctx, a.timeout, late, func(state *api.State) bool { return isMember(state, a.entry.ID) == member })
}

// complete grants the vote, and closes the invitation after its last node.
func (a *admission) complete(ctx context.Context) error {
	if !a.entry.Refresh {
		last, err := a.step(ctx, "add "+a.entry.Name, func(state *api.State) ([]byte, error) {
			if !isMember(state, a.entry.ID) || pending(state.Text, a.entry.ID) == pendingRemove {
				return nil, fmt.Errorf("%s has left the cluster again; see 'corosyncctl incidents' on a member", a.entry.Name)
			}
			return withVote(state.Text, a.entry.ID)
		})
		if err != nil {
			return err
		}
		if a.plan != nil && last.Plan != nil { // the dry run could not count on the new member
			a.plan.After, a.plan.Risks = last.Plan.After, last.Plan.Risks
		}
	} else if a.entry.Site != "" {
		label := func(state *api.State) ([]byte, error) { return withSite(state.Text, a.entry.ID, a.entry.Site) }
		if _, err := a.step(ctx, "set the site of "+a.entry.Name, label); err != nil {
			a.note("Warning: the site of %s was not set: %v", a.entry.Name, err)
		}
	}
	if fitted := a.refitWitness(ctx); fitted != nil && a.plan != nil {
		a.plan.After = fitted.After
	}
	if a.joined++; a.joined == a.count {
		a.listener.Close()
	}
	state, err := a.state(ctx)
	if err != nil {
		return fail(api.Uncertain, "on the inviting node: %v", err)
	}
	a.send(message{Step: stepDone, State: state, Plan: a.plan, Extras: extraFiles(filepath.Dir(state.Path))})
	return nil
}

// extraFiles lists the other configuration files in dir, relative to it.
func extraFiles(dir string) (names []string) {
	for _, sub := range []string{"uidgid.d", "uidgid.d/read-only", "service.d", "."} {
		for _, path := range (config.OS{}).ReadDir(filepath.Join(dir, sub)) {
			if name := filepath.Base(path); sub != "." || name == "fence.conf" || name == "amf.conf" {
				names = append(names, filepath.Join(sub, name))
			}
		}
	}
	return names
}

// undo reports a failure, lets the node restore its files, and withdraws its entry.
func (a *admission) undo(ctx context.Context, cause error) {
	if !a.aborted {
		a.abort(cause)
	}
	if a.entry == nil || a.entry.Refresh || a.starting && outcomeOf(cause) == api.Uncertain {
		return
	}
	if !a.aborted {
		wait, cancel := context.WithTimeout(ctx, a.timeout)
		_, _ = a.expect(wait, stepAbort)
		cancel()
	}
	if a.starting { // a node that has aborted is leaving; otherwise it must arrive to be retired
		_ = a.awaitMembership(ctx, !a.aborted)
	}
	if err := a.withdraw(ctx); err != nil {
		a.note("Warning: %s may still be listed; repeat the join, or run 'corosyncctl remove %d' on a member: %v", a.entry.Name, a.entry.ID, err)
	} else {
		a.refitWitness(ctx)
	}
}

// withdraw deletes the entry, unless a later attempt has taken it over.
func (a *admission) withdraw(ctx context.Context) error {
	id := a.entry.ID
	state, err := a.state(ctx)
	if err != nil || pending(state.Text, id) != a.mark {
		return err
	}
	if isMember(state, id) {
		if err := a.retire(ctx, a.entry.node()); err != nil {
			return err
		}
	}
	_, err = a.step(ctx, "undo the join of "+a.entry.Name, func(state *api.State) ([]byte, error) {
		if pending(state.Text, id) != a.mark {
			return state.Text, nil
		}
		return withoutNode(state.Text, id)
	})
	if err == nil {
		a.note("The addition of %s is undone. The same command can be repeated there until the invitation expires.", a.entry.Name)
	}
	return err
}
