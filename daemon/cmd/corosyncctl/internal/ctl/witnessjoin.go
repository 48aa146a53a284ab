package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/invite"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

var errAlreadyWitness = errors.New("the host is already the witness")

// candidate is the witness's side of a join.
type candidate struct {
	*session
	peer
	server *qdevice.Server
	token  invite.Token
}

// joinAsWitness leaves any corosync on this host alone.
func (s *session) joinAsWitness(ctx context.Context, token invite.Token) error {
	switch {
	case s.nodeID != 0 || s.nodeName != "" || len(s.links.Value()) > 1:
		return fail(badUsage, "this invitation is for a witness, which takes neither --node-id nor --node-name, and only one --link")
	case os.Geteuid() != 0:
		return errNotRoot
	}
	release, err := lockSetup()
	if err != nil {
		return err
	}
	defer release()
	server, err := qdevice.FindServer(ctx)
	if err != nil {
		return fail(api.Refused, "%v", err)
	}
	conn, err := invite.Dial(ctx, token)
	if err != nil {
		return err
	}
	defer conn.Close()
	c := candidate{session: s, peer: peer{conn: conn, out: &s.output}, server: server, token: token}
	switch err = c.run(ctx); {
	case errors.Is(err, errPeerLost):
		return fmt.Errorf("%w\nsee 'corosyncctl witness status' on a member; the two commands can be repeated", err)
	case errors.Is(err, errAlreadyWitness):
		c.abort(err)
		return s.unchanged("this host is already the witness of the cluster. The invitation remains open.")
	case err != nil && !c.aborted && ctx.Err() != nil:
		err = errors.New("interrupted; the same command can be repeated until the invitation expires")
		c.abort(err)
	case err != nil && !c.aborted:
		c.abort(err)
	}
	return err
}

func (c *candidate) run(ctx context.Context) error {
	offer, request, err := c.negotiate(ctx)
	if err != nil {
		return err
	}
	c.note("Starting corosync-qnetd.")
	warning, err := c.server.Start(context.WithoutCancel(ctx))
	if err != nil {
		return err
	}
	if warning != "" {
		c.note("Warning: %s", warning)
	}
	ca, issued, err := c.server.Sign(ctx, offer.Cluster, request.UUID, request.DER)
	if err != nil {
		return err
	}
	c.send(message{Step: stepSigned, Witness: &witnessMessage{witness: witness{Port: c.server.Port()}, CA: ca, DER: issued}})
	done, err := c.expect(ctx, stepServing)
	if errors.Is(err, errPeerLost) && ctx.Err() != nil {
		c.note("The cluster completes or undoes the change in any case. Waiting for the result; a second signal ends that.")
		done, err = c.expect(context.WithoutCancel(ctx), stepServing)
	}
	if err != nil {
		return err
	}
	c.report.Witness, c.report.Plan = done.Witness.report(), done.Plan
	if done.Plan != nil {
		c.print(planText(done.Plan))
	}
	c.say("This host is the witness of the cluster %q, at %s.", offer.Cluster, done.Witness.address())
	if !done.Witness.Voting {
		c.note("It gets its vote once the number of nodes is even.")
	}
	if !c.server.Systemd() {
		c.note("corosync-qnetd has no systemd unit here, so its start at boot was not enabled.")
	}
	return nil
}

// negotiate lets both sides check all that they can before anything changes.
func (c *candidate) negotiate(ctx context.Context) (offer, request *witnessMessage, err error) {
	claim, err := machineClaim(c.token)
	if err != nil {
		return nil, nil, err
	}
	c.send(message{Step: stepHello, Claim: claim})
	m, err := c.expect(ctx, stepCluster)
	if err != nil {
		return nil, nil, err
	}
	offer = m.Witness
	if slices.ContainsFunc(offer.Members, isLocal) {
		return nil, nil, fail(api.Refused, "this host is a node of the cluster, and would take two votes with it; run the command on a third host")
	}
	address, err := c.address()
	if err = cmp.Or(err, checkClusterName(offer.Cluster)); err == nil {
		err = c.checkName(ctx, offer)
	}
	if err != nil {
		return nil, nil, err
	}
	if c.ifNeeded && c.server.Running() && offer.Host == address && offer.Port == c.server.Port() && offer.Site == cmp.Or(c.site, offer.Site) {
		return nil, nil, errAlreadyWitness
	}
	stop, err := c.server.Listen(ctx)
	if err != nil {
		return nil, nil, err
	}
	defer stop()
	c.send(message{Step: stepHost, Witness: &witnessMessage{
		witness: witness{Host: address, Port: c.server.Port(), Site: c.site}, Force: c.force, Accept: c.accepted,
	}})
	m, err = c.expect(ctx, stepRequest)
	return offer, m.Witness, err
}

// address returns where the nodes are to reach this host. That of --link need not be local, because NAT may translate it.
func (c *candidate) address() (string, error) {
	name, _ := os.Hostname()
	inviter := c.token.Addr.Addr()
	if links := c.links.Value(); len(links) > 0 {
		if addr, ok := config.ParseAddr(links[0]); ok && (addr.IsLoopback() || addr.IsUnspecified() || host.Temporary(addr)) {
			return "", fail(api.Refused, "--link %s is not a permanent address at which the nodes can reach this host", links[0])
		}
		address, err := resolveLink(links[0], name, inviter)
		if _, ok := config.ParseAddr(address); err == nil && !ok && !nameSyntax.MatchString(address) {
			return "", fail(badUsage, "--link needs an address without a port, an interface, a subnet or a host name, not %q", address)
		}
		return address, err
	}
	switch sources := host.Sources(name, inviter); len(sources) {
	case 0:
		return "", fail(api.Refused, "this host has no permanent address towards %s; name one with --link", inviter)
	case 1:
		return sources[0].String(), nil
	default:
		return "", ambiguous("the witness", sources)
	}
}

// checkName refuses a second cluster with one name, because corosync-qnetd would take the two for partitions of one.
func (c *candidate) checkName(ctx context.Context, offer *witnessMessage) error {
	const advice = "use another host, or change this cluster's totem.cluster_name and restart its nodes"
	usage, err := c.server.Usage(ctx, offer.Cluster)
	same := usage.UUID != "" && usage.UUID == offer.UUID
	switch {
	case err != nil:
		return err
	case usage.Connected && (!same || offer.Current == ""): // a clone of a cluster has its UUID
		return fail(api.Refused, "this witness already serves another cluster with the name %q; %s", offer.Cluster, advice)
	case usage.Known && !same:
		return c.weigh(risk(api.RiskIdentity, "this witness was set up for a cluster with the name %q, and can serve only one; "+
			"unless that was this cluster, or will never use it again, %s", offer.Cluster, advice))
	}
	return nil
}
