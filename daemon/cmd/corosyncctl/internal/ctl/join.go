package ctl

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/invite"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
)

var errAlreadyMember = errors.New("the node is already a member")

// joiner is the new node's side of a join.
type joiner struct {
	*setup
	peer
	offer message
	entry *entry
	// started reports that the inviter may grant the vote at any moment.
	started bool
	// certified reports that the certificate for the quorum device has been installed.
	certified bool
}

func (s *session) join(ctx context.Context, args []string) error {
	if s.nodeID > maxNodeID {
		return fail(badUsage, "--node-id must be at most %d", maxNodeID)
	}
	token, err := s.readToken(args[0])
	if err != nil {
		return err
	}
	if token.ForWitness() {
		return s.joinAsWitness(ctx, token)
	}
	u, err := s.beginSetup(ctx)
	if err != nil {
		return err
	}
	defer u.release()
	if s.ifNeeded && u.hasJoined(token) {
		s.report.NodeID = u.oldState.NodeID
		return s.unchanged("This machine is already a member of the cluster %q.", value(u.oldState.Text, "totem.cluster_name"))
	}
	conn, err := invite.Dial(ctx, token)
	if err != nil {
		return err
	}
	defer conn.Close()
	j := joiner{setup: u, peer: peer{conn: conn, out: &s.output}}
	if err := j.run(ctx, token); err != nil {
		return j.giveUp(context.WithoutCancel(ctx), err)
	}
	return nil
}

// readToken takes "-" for a line of standard input, which may be the whole output of invite.
func (s *session) readToken(text string) (invite.Token, error) {
	if text == "-" && s.stdinText == nil {
		s.stdinText = []byte(s.prompt("Paste the invitation: "))
	}
	if text == "-" {
		text = string(s.stdinText)
	}
	return invite.ParseToken(strings.TrimPrefix(strings.TrimSpace(text), "corosyncctl join "))
}

// machineClaim returns a secret that lasts until the next boot, and differs for each invitation.
func machineClaim(token invite.Token) ([]byte, error) {
	path := fmt.Sprintf("%s/claim-%.8x", runDir, sha256.Sum256([]byte(token.Encode())))
	if claim, err := os.ReadFile(path); err == nil {
		return claim, nil
	}
	claim := random(16)
	return claim, nodestate.WriteFile(path, claim, 0o600)
}

func (j *joiner) run(ctx context.Context, token invite.Token) error {
	grant, err := j.negotiate(ctx, token)
	if err != nil {
		return err
	}
	j.entry.ID = grant.Entry.ID
	if err := j.prepare(ctx, grant); err != nil {
		return err
	}
	j.send(message{Step: stepStarting})
	j.note("Starting corosync.")
	if err := j.start(ctx); err != nil {
		return err
	}
	j.startDevice(ctx, grant.State.Text)
	j.started = true
	j.send(message{Step: stepStarted})
	done, err := j.expect(context.WithoutCancel(ctx), stepDone)
	if err != nil {
		return err
	}
	j.finish()
	j.reportSuccess(done)
	if done.State.Quorate {
		j.followTransfer(ctx)
	}
	return nil
}

// negotiate agrees on this node's entry, and returns the files.
func (j *joiner) negotiate(ctx context.Context, token invite.Token) (grant message, err error) {
	claim, err := machineClaim(token)
	if err != nil {
		return grant, err
	}
	j.send(message{Step: stepHello, Claim: claim})
	if j.offer, err = j.expect(ctx, stepOffer); err != nil {
		return grant, err
	}
	if j.entry, err = j.chooseEntry(); err != nil {
		return grant, err
	}
	if err := cmp.Or(j.checkOldCluster(ctx), j.services.CheckPacemaker(), j.checkEntry()); err != nil {
		return grant, err
	}
	if err := j.checkDevice(ctx); err != nil {
		return grant, err
	}
	j.send(message{Step: stepEntry, Entry: j.entry})
	return j.expect(ctx, stepGrant)
}

// sameCluster reports whether this node's file is a version of the offered one. Names such as "debian" are common, so
// without a UUID the two must also share a node.
func (j *joiner) sameCluster() bool {
	const uuid, name = api.UUIDKey, "totem.cluster_name"
	old, offered := j.oldText, j.offer.State.Text
	if value(old, uuid) != "" && value(offered, uuid) != "" {
		return value(old, uuid) == value(offered, uuid)
	}
	return value(old, name) == value(offered, name) && slices.ContainsFunc(nodesOf(old), func(n editor.Node) bool {
		other, ok := nodeWithID(offered, n.ID)
		return ok && cmp.Or(other.Links[:]...) == cmp.Or(n.Links[:]...)
	})
}

// checkOldCluster decides whether this node may give up its present configuration.
func (j *joiner) checkOldCluster(ctx context.Context) error {
	member := isMember(j.offer.State, j.entry.ID)
	switch {
	case member && j.entry.Refresh && j.sameCluster() && host.DaemonRunning():
		return errAlreadyMember
	case member && j.entry.Refresh:
		return fail(api.Refused, "duplicate node: %s is a member; if this machine has just stopped, repeat the command", describeNode(j.entry.node()))
	case !j.sameCluster():
		return j.checkReplaceable()
	}
	return j.checkDirection(ctx)
}

// checkDirection finds out whether the inviting node should take the files of this one instead.
func (j *joiner) checkDirection(ctx context.Context) error {
	const reverse = "invite that node from here instead"
	own, offered := storage.RevisionOf(j.oldText).Number, storage.RevisionOf(j.offer.State.Text).Number
	if own > offered && j.entry.Refresh {
		return j.weigh(risk(api.RiskOverwrite, "this node has revision %d and the inviting node only %d, so the later changes would be lost; "+reverse, own, offered))
	}
	switch state, err := j.state(ctx); {
	case err != nil || !state.Quorate || j.offer.State.Quorate || isMember(j.offer.State, j.entry.ID):
		return nil
	case own < offered:
		return j.weigh(risk(api.RiskQuorum, "this node needs the later revision, but only it has quorum, which ends until it has rejoined"))
	}
	return j.weigh(risk(api.RiskQuorum, "this node has quorum and the inviting node has not; "+reverse))
}

// checkEntry validates the future file on this node before the cluster changes.
func (j *joiner) checkEntry() (err error) {
	node, text := j.entry.node(), j.offer.State.Text
	if !j.entry.isListed(text) {
		node.ID = cmp.Or(node.ID, freeID(nodesOf(text), 0))
		if text, err = editor.AddNode(text, node); err != nil {
			return err
		}
	}
	if _, err = loadAs(node, text, nil); err != nil {
		return err
	}
	if err = checkServices(node.Name, text); err != nil && j.entry.Refresh { // it has its vote already, and needs the files
		j.note("Warning: %v", err)
		return nil
	}
	return err
}

// prepare tests the links of a new node, and installs the files.
func (j *joiner) prepare(ctx context.Context, grant message) error {
	cfg, err := loadAs(j.entry.node(), grant.State.Text, grant.Key)
	if err == nil && j.services.WasRunning && !isPlaceholder(j.oldText) {
		err = j.stop() // it may have the ports
	}
	if err == nil && !j.entry.Refresh {
		err = j.checkLinks(ctx, cfg, grant.State)
	}
	if err == nil {
		err = cmp.Or(j.stop(), context.Cause(ctx))
	}
	if err == nil {
		err = j.install(grant.State.Text, grant.Key, !j.entry.Refresh || !j.sameCluster())
	}
	if err == nil {
		err = j.installCertificate(ctx, grant)
	}
	if err != nil {
		return err
	}
	return j.admit(grant.State)
}

// admit replaces the record, because the daemon follows no revision below one that it remembers, and passes on only one that it
// knows to be committed.
func (j *joiner) admit(state *api.State) error {
	store := storage.Store{Disk: storage.OS{}, Conf: config.DefaultPath, StateDir: stateDir(state.Text)}
	if record := store.RecordPath(); nodestate.Exists(record) {
		if err := j.backup.Preserve(record); err != nil {
			return err
		}
	}
	inviter, _ := nodeWithID(state.Text, state.NodeID)
	return store.Admit(api.Entry{Time: time.Now(), Summary: "received from " + inviter.String(), Text: state.Text})
}

// giveUp undoes the join on both sides, unless the node may have its vote.
func (j *joiner) giveUp(ctx context.Context, cause error) error {
	switch {
	case j.started && j.entry.Refresh: // the new files are right in any case
		j.finish()
		return cause
	case j.started && (!j.aborted || outcomeOf(cause) == api.Uncertain):
		j.finish()
		return fail(api.Uncertain, "%v\nthis node keeps running, but may lack its vote; repeat the join with a new invitation", cause)
	}
	if j.certified && !j.entry.Refresh {
		_ = qdevice.Uninstall(ctx) // a certificate that remains is replaced by the next join
	}
	j.undo()
	if errors.Is(cause, errPeerLost) { // the end of the connection also stops an inviter that is waiting for its turn
		return fmt.Errorf("%w\nrepeat the join, with a new invitation if necessary", cause)
	}
	j.abort(cause)
	if errors.Is(cause, errAlreadyMember) {
		j.report.Outcome = api.Unchanged
		j.say("This machine is already a member, as %s. The invitation remains open.", describeNode(j.entry.node()))
		return nil
	}
	_, _ = j.expect(ctx, stepDone) // prints the inviter's notes until it has withdrawn the entry
	return cause
}

func (j *joiner) reportSuccess(done message) {
	j.report.Node, j.report.NodeID, j.report.Revision, j.report.Plan = j.entry.Name, j.entry.ID, done.State.Revision, done.Plan
	if done.Plan != nil {
		warnOfTwoNode(done.Plan)
		j.print(planText(done.Plan))
	}
	text := done.State.Text
	j.say("Joined the cluster %q as %s. It has %d nodes.", value(text, "totem.cluster_name"), describeNode(j.entry.node()), count(text).nodes)
	j.adviseOnQuorum(text)
	dir := filepath.Dir(config.DefaultPath)
	if slices.Contains(done.Extras, "fence.conf") && !j.entry.Refresh {
		j.note("fence.conf needs a device for %s on all nodes.", j.entry.Name)
	}
	if missing := slices.DeleteFunc(done.Extras, func(name string) bool { return nodestate.Exists(filepath.Join(dir, name)) }); len(missing) > 0 {
		j.note("The inviting node has more files in %s, which you may need to copy: %s", dir, strings.Join(missing, " "))
	}
}
