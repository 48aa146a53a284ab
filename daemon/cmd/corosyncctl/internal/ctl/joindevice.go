package ctl

import (
	"cmp"
	"context"
	"fmt"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// certificateForNode returns what a joining node needs for the cluster's quorum device, or nil.
func (a *admission) certificateForNode(ctx context.Context, text []byte) (*api.Certificate, error) {
	w := witnessOf(text)
	if !w.exists() || !w.usesTLS(text) {
		return nil, nil
	}
	certificate, err := qdevice.Export(ctx)
	switch {
	case !w.Managed: // its database may be elsewhere
		return certificate, nil
	case err == nil && qdevice.ID(certificate.CA) == w.ID:
		return certificate, nil
	case a.entry.Refresh: // it needs the other files in any case
		return nil, nil
	}
	return nil, fail(api.Refused, "the inviting node lacks the certificate of the witness; invite on another member, or remove the witness, or first %s",
		repeatAdvice)
}

// checkDevice finds out whether this node can use the witness. One that is down does not prevent a join.
func (j *joiner) checkDevice(ctx context.Context) error {
	w := witnessOf(j.offer.State.Text)
	if w.exists() && w.Host != "" && isLocal(w.Host) && !j.entry.Refresh {
		const text = "this host is the cluster's witness, and its failure would cost two votes"
		if w.Managed {
			return fail(api.Refused, text+"; first run 'corosyncctl witness remove' on a member")
		}
		j.note("Warning: " + text + ".")
	}
	if !w.Managed {
		return nil
	}
	err := qdevice.CheckNode()
	if err != nil && !j.entry.Refresh {
		return fail(api.Refused, "the cluster has a witness, but on this host %v", err)
	}
	if err = cmp.Or(err, qdevice.Probe(ctx, w.address())); err != nil {
		j.note("Warning: %v", err)
	}
	return nil
}

// installCertificate runs while the daemon is stopped. Its start then starts corosync-qdevice for a witness of corosyncctl.
func (j *joiner) installCertificate(ctx context.Context, grant message) error {
	if grant.Certificate == nil || qdevice.CheckNode() != nil {
		return nil
	}
	if err := qdevice.Install(ctx, grant.Certificate, witnessOf(grant.State.Text).Managed, &j.backup); err != nil {
		return fmt.Errorf("install the certificate for the witness: %w", err)
	}
	j.certified = true
	return nil
}

// startDevice starts corosync-qdevice for a device that another tool has set up.
func (j *joiner) startDevice(ctx context.Context, text []byte) {
	w := witnessOf(text)
	switch {
	case w.Managed || !w.Voting:
	case w.Host == "" || qdevice.CheckNode() != nil || w.usesTLS(text) && !j.certified:
		if !j.entry.Refresh {
			j.note("The cluster has a quorum device: set up corosync-qdevice and its certificate on this node.")
		}
	default:
		if err := qdevice.Start(ctx, w.Host, w.Port, value(text, algorithmKey)); err != nil {
			j.note("Warning: %v", err)
		}
	}
}
