package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// maxClusterName is the limit of a certificate's common name.
const maxClusterName = 64

func checkClusterName(name string) error {
	if !nameSyntax.MatchString(name) || len(name) > maxClusterName {
		return fail(api.Refused, "a witness needs a totem.cluster_name of at most %d letters, digits, '_', '-' and '.', not %q", maxClusterName, name)
	}
	return nil
}

// witnessObstacle returns why a cluster cannot get a witness now.
func witnessObstacle(state *api.State) error {
	text := state.Text
	cfg, err := load(text, nil)
	if err != nil {
		return err
	}
	absent := absentNodes(state)
	switch w, t := witnessOf(text), count(text); {
	case cfg.Quorum.Provider != config.Votequorum:
		return fail(api.Refused, "a witness needs quorum.provider: %s; set that, and restart each node", config.Votequorum)
	case w.Voting && !w.Managed:
		return fail(api.Refused, "the cluster has a quorum device that another tool has set up; to replace it, first run 'corosyncctl witness remove'")
	case cfg.Crypto.Cipher == "none":
		return fail(api.Refused, "the key for the witness would reach the other nodes unencrypted; first set totem.crypto_cipher")
	case len(pendingNodes(text)) > 0:
		return fail(api.Refused, "%s is joining or being removed; complete that first", pendingNodes(text)[0])
	case t.votes != t.nodes || t.voters != t.nodes:
		return fail(api.Refused, "a witness needs one vote for each node; first unset quorum_votes")
	case !w.Managed && value(text, waitForAllKey) != "" && number(text, waitForAllKey) == 0:
		return fail(api.Refused, "with %s: 0, a witness could vote for a node that starts from an old snapshot; first unset it", waitForAllKey)
	case len(absent) > 0:
		return fail(api.Refused, "%s: down, but each node must get the certificate; start it, or remove it", strings.Join(absent, ", "))
	}
	return checkClusterName(value(text, clusterNameKey))
}

// checkStartOptions refuses the options that exclude a device, and a new name. The daemons keep both until they restart.
func checkStartOptions(ctx context.Context, text []byte) error {
	client, err := votequorum.Dial(ctx, votequorum.Options{})
	if err != nil {
		return explain(ctx, err)
	}
	defer func() { _ = client.Close() }()
	info, _ := client.Info(ctx, 0) // the members' own validation covers the file
	for key, flag := range map[string]uint32{
		tieBreakerKey: votequorum.AutoTieBreaker, "quorum.last_man_standing": votequorum.LastManStanding, "quorum.allow_downscale": votequorum.AllowDownscale,
	} {
		if number(text, key) != 0 || info.Flags&flag != 0 {
			return fail(api.Refused, "%s cannot be combined with a witness; unset it, and then restart corosync on each node", key)
		}
	}
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return explain(ctx, err)
	}
	defer func() { _ = keys.Close() }()
	if running, err := cmap.Get[string](ctx, keys, clusterNameKey); err != nil || running != value(text, clusterNameKey) {
		return fail(api.Refused, "the new totem.cluster_name is not in effect yet; first restart corosync on each node")
	}
	return nil
}

// checkWitnessHost asks all members whether they can use a witness, and returns the plan. Without a host, no port is tested.
func (s *session) checkWitnessHost(ctx context.Context, w witness) (attempt, error) {
	state, err := s.derive(ctx, &api.Request{}, nil)
	if err == nil {
		err = cmp.Or(witnessObstacle(state), checkStartOptions(ctx, state.Text))
	}
	if err != nil {
		return attempt{}, err
	}
	task := api.WitnessTask{Action: api.WitnessCheck}
	if w.Host != "" {
		task.Address = w.address()
	}
	if err := s.onMembers(ctx, task); err != nil || w.Host == "" {
		return attempt{}, err
	}
	w.ID = "new"
	r := s.stepRequest("add the witness")
	r.DryRun = true
	first, err := s.transact(ctx, r, func(state *api.State) ([]byte, error) { return withWitness(state.Text, w) })
	if err != nil {
		return first, err
	}
	// These risks are those of a change in one step.
	r.Accept = append(r.Accept, api.RiskOverlap, api.RiskQuorum)
	whole, err := s.transact(ctx, r, func(*api.State) ([]byte, error) { return fitWitness(first.text) })
	if err == nil && whole.Plan != nil {
		whole.Plan.Risks = without(whole.Plan.Risks, r.Accept...)
	}
	return whole, err
}

// admitWitness is the inviter's side of one attempt of a witness to join.
func (a *admission) admitWitness(ctx context.Context) error {
	hello, err := a.expectHello(ctx)
	if err != nil {
		return err
	}
	offer, err := a.offerToWitness(ctx)
	if err != nil {
		return err
	}
	m, err := a.expect(ctx, stepHost)
	if err != nil {
		return err
	}
	w := m.Witness.witness
	a.force, a.accepted = m.Witness.Force, m.Witness.Accept
	planned, err := a.checkWitnessHost(ctx, w)
	if err != nil {
		return err
	}
	a.claims = [][]byte{hello.Claim}
	certificate, err := a.certify(ctx, offer, &w)
	if err != nil {
		return err
	}
	// From here on, neither a signal nor the end of the connection leaves the cluster without the vote.
	ctx = context.WithoutCancel(ctx)
	if err := a.switchWitness(ctx, w, certificate); err != nil {
		return err
	}
	a.joined++
	a.listener.Close()
	state, err := a.state(ctx)
	if err != nil {
		return fail(api.Uncertain, "on the inviting node: %v", err)
	}
	result := &witnessMessage{witness: witnessOf(state.Text), Cluster: offer.Cluster}
	a.report.Witness = result.report()
	a.send(message{Step: stepServing, Witness: result, Plan: a.currentPlan(ctx, planned.Plan)})
	return nil
}

// offerToWitness describes the cluster, without its configuration.
func (a *admission) offerToWitness(ctx context.Context) (*witnessMessage, error) {
	state, err := a.invitedState(ctx)
	if err != nil {
		return nil, err
	}
	offer := &witnessMessage{Cluster: value(state.Text, clusterNameKey), UUID: value(state.Text, api.UUIDKey), Current: witnessOf(state.Text).ID}
	for _, n := range nodesOf(state.Text) {
		offer.Members = append(offer.Members, slices.DeleteFunc(n.Links[:], func(addr string) bool { return addr == "" })...)
	}
	if witnessWorks(ctx, state) {
		offer.witness = witnessOf(state.Text)
	}
	a.send(message{Step: stepCluster, Witness: offer})
	return offer, nil
}

// witnessWorks reports whether all nodes have the vote that the present witness should give them.
func witnessWorks(ctx context.Context, state *api.State) bool {
	fitted, _ := fitWitness(state.Text) // the running file is valid
	installed, _ := qdevice.Inspect(ctx)
	nodes, _, err := deviceStates(ctx, state)
	w := witnessOf(state.Text)
	return err == nil && w.Managed && installed.ID == w.ID && slices.Equal(fitted, state.Text) && (!w.Voting || lackingVote(nodes) == "")
}

// certify has the witness start its server and sign a new key. It completes w.
func (a *admission) certify(ctx context.Context, offer *witnessMessage, w *witness) (*api.Certificate, error) {
	if offer.UUID == "" { // the witness tells clusters with one name apart by it
		named, err := a.step(ctx, "identify the cluster to a witness", func(state *api.State) ([]byte, error) {
			return editor.Set(state.Text, api.UUIDKey, cmp.Or(value(state.Text, api.UUIDKey), fmt.Sprintf("%x", random(16))))
		})
		if err != nil {
			return nil, err
		}
		offer.UUID, a.cluster = value(named.text, api.UUIDKey), clusterOf(named.text)
	}
	request, err := qdevice.NewRequest(offer.Cluster)
	if err != nil {
		return nil, err
	}
	a.send(message{Step: stepRequest, Witness: &witnessMessage{UUID: offer.UUID, DER: request.DER}})
	m, err := a.expect(ctx, stepSigned)
	if err != nil {
		return nil, err
	}
	w.ID, w.Port = qdevice.ID(m.Witness.CA), m.Witness.Port
	if err := a.onMembers(ctx, api.WitnessTask{Action: api.WitnessCheck, Address: w.address()}); err != nil {
		return nil, err
	}
	return request.Complete(m.Witness.CA, m.Witness.DER)
}

// switchWitness puts a witness in place, or else returns to the previous state.
func (s *session) switchWitness(ctx context.Context, w witness, certificate *api.Certificate) error {
	before, err := s.state(ctx)
	if err == nil {
		err = witnessObstacle(before)
	}
	if err != nil {
		return err
	}
	old := witnessOf(before.Text)
	var oldCertificate *api.Certificate
	if old.Managed {
		oldCertificate, _ = qdevice.Export(ctx) // this node may lack it
	}
	if old.ID == w.ID {
		w.Site = cmp.Or(w.Site, old.Site)
	}
	replaces := old.Managed && old.Host != w.Host && old.ID != w.ID
	if replaces { // a command that is repeated after an interruption no longer knows of it
		s.note("Stop the witness %s once this one has replaced it.", old.Host)
	}
	s.note("Installing the certificate on all nodes.")
	last, cause := s.placeWitness(ctx, w, certificate)
	if cause == nil && hasDevice(last.text) {
		cause = s.awaitVotes(ctx)
	} else if cause == nil {
		cause = qdevice.AwaitConnection(ctx, w.address())
	}
	if cause == nil {
		if replaces {
			s.note("This replaces the witness %s. %s", old.Host, retirementAdvice(old.Host))
		}
		return nil
	}
	switch now, stateErr := s.state(ctx); {
	case stateErr != nil || errors.Is(cause, errWitnessChanged):
		err = cause
	case slices.Equal(now.Text, before.Text):
		return cause
	case !old.Managed:
		_, err = s.dropWitness(ctx, func(state *api.State) ([]byte, error) {
			return withoutWitness(state.Text, number(before.Text, twoNodeKey) != 0)
		})
	case oldCertificate != nil && qdevice.ID(oldCertificate.CA) == old.ID:
		_, err = s.placeWitness(ctx, old, oldCertificate)
	default:
		err = cause
	}
	if err != nil {
		return fail(api.Uncertain, "%v\nthe cluster may lack the vote of a witness; see 'corosyncctl witness status', and repeat the command", cause)
	}
	return fail(api.Reverted, "%v\nthe change is undone", cause)
}

// placeWitness changes the witness while it has no vote, so that two witnesses never vote for different nodes. Each step
// needs all nodes, which have quorum by themselves.
func (s *session) placeWitness(ctx context.Context, w witness, certificate *api.Certificate) (attempt, error) {
	a, err := s.step(ctx, "begin to add the witness "+w.Host, func(state *api.State) ([]byte, error) { return withWitness(state.Text, w) })
	if err == nil {
		err = s.onMembers(ctx, api.WitnessTask{Action: api.WitnessInstall, Certificate: certificate})
	}
	if err != nil {
		return a, err
	}
	return s.step(ctx, "add the witness "+w.Host, func(state *api.State) ([]byte, error) {
		if now := witnessOf(state.Text); now.ID != w.ID || now.Host != w.Host {
			return nil, errWitnessChanged
		}
		return fitWitness(state.Text)
	})
}
