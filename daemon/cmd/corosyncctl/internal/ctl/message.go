package ctl

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/invite"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
)

// The steps of a join; the package comment shows their order.
const (
	stepHello    = "hello"
	stepOffer    = "offer"
	stepEntry    = "entry"
	stepGrant    = "grant"
	stepStarting = "starting"
	stepStarted  = "started"
	stepDone     = "done"
	stepAbort    = "abort"
	stepNote     = "note" // progress of the inviter, at any time

	// The steps of a witness, after hello.
	stepCluster = "cluster"
	stepHost    = "host"
	stepRequest = "request"
	stepSigned  = "signed"
	stepServing = "serving"
)

// stepTimeout bounds the wait for a peer that is connected but stalled.
const stepTimeout = 10 * time.Minute

var errPeerLost = errors.New("the connection between the new and the inviting node was interrupted")

// message is one step of a join. The two nodes may run different releases, so fields can only be added.
type message struct {
	Step    string   `json:"step"`
	Failure *failure `json:"failure,omitempty"`
	Note    string   `json:"note,omitempty"`

	// Claim, in hello, is a secret of the machine, with which it can repeat a failed join.
	Claim []byte     `json:"claim,omitempty"`
	State *api.State `json:"state,omitempty"` // offer, grant and done
	Links []link     `json:"links,omitempty"` // offer
	Entry *entry     `json:"entry,omitempty"` // entry and grant
	Key   []byte     `json:"key,omitempty"`   // grant
	Plan  *api.Plan  `json:"plan,omitempty"`  // done
	// Extras, in done, lists the inviter's files that a join does not copy.
	Extras []string `json:"extras,omitempty"`
	// Certificate, in grant, is for the quorum device.
	Certificate *api.Certificate `json:"certificate,omitempty"`
	// Witness is in all steps of a witness, which gets neither State nor Key.
	Witness *witnessMessage `json:"witness,omitempty"`
}

type witnessMessage struct {
	witness // cluster: the present one, if it works; host, signed and serving: the new one

	Cluster string `json:"cluster,omitempty"` // cluster
	UUID    string `json:"uuid,omitempty"`    // cluster, if it has one yet, and request
	// Current, in cluster, is the ID of the present witness. Members are the addresses of the nodes.
	Current string   `json:"current,omitempty"`
	Members []string `json:"members,omitempty"`

	Force  bool       `json:"force,omitempty"` // host
	Accept []api.Kind `json:"accept,omitempty"`
	// DER is the signing request in request, and the certificate in signed.
	DER []byte `json:"der,omitempty"`
	CA  []byte `json:"ca,omitempty"` // signed
}

// link is the inviter's end of a link.
type link struct {
	Number int        `json:"number"`
	Addr   netip.Addr `json:"addr"`
	MTU    int        `json:"mtu"`
}

// entry is the new node's request for an entry in the nodelist.
type entry struct {
	ID    uint32                  `json:"id"` // 0 lets the inviter choose
	Name  string                  `json:"name"`
	Links [editor.MaxLinks]string `json:"links"`
	Site  string                  `json:"site,omitempty"`
	// Refresh requests only the files, for a node that is listed.
	Refresh bool       `json:"refresh,omitempty"`
	Force   bool       `json:"force,omitempty"`
	Accept  []api.Kind `json:"accept,omitempty"`
}

func (e *entry) node() editor.Node { return editor.Node{ID: e.ID, Name: e.Name, Links: e.Links} }

// valid reports whether the message has the fields of its step.
func (m message) valid() bool {
	needsState := m.Step == stepOffer || m.Step == stepGrant || m.Step == stepDone
	needsEntry := m.Step == stepEntry || m.Step == stepGrant
	for _, l := range m.Links {
		if l.Number < 0 || l.Number >= editor.MaxLinks {
			return false
		}
	}
	needsWitness := slices.Contains([]string{stepCluster, stepHost, stepRequest, stepSigned, stepServing}, m.Step)
	return (m.State != nil || !needsState) && (m.Entry != nil || !needsEntry) && (m.Witness != nil || !needsWitness)
}

// peer is the other node of a join.
type peer struct {
	conn *invite.Conn
	out  *output
	// aborted reports that the peer has sent abort.
	aborted bool
}

// send closes the connection on an error, which the next call of expect then reports.
func (p *peer) send(m message) {
	if p.conn.Send(m) != nil {
		p.conn.Close()
	}
}

func (p *peer) abort(err error) {
	p.send(message{Step: stepAbort, Failure: &failure{outcomeOf(err), err.Error(), risksOf(err)}})
}

func (p *peer) receive(ctx context.Context, m *message) error {
	ctx, cancel := context.WithTimeoutCause(ctx, stepTimeout, fmt.Errorf("no response for %v", stepTimeout))
	defer cancel()
	return p.conn.Receive(ctx, m)
}

// expect waits for a step, and skips others. If the peer aborts, its failure is the error.
func (p *peer) expect(ctx context.Context, step string) (message, error) {
	for {
		var m message
		switch err := p.receive(ctx, &m); {
		case err != nil:
			return m, fmt.Errorf("%w: %w", errPeerLost, err)
		case !m.valid():
			return m, fmt.Errorf("the other node has sent a malformed %q message", m.Step)
		case m.Failure != nil:
			p.aborted = true
			return m, m.Failure
		case m.Step == step:
			return m, nil
		case m.Step == stepNote:
			p.out.note("%s", m.Note)
		}
	}
}

// membershipTimeout allows for several rounds of the membership protocol.
func membershipTimeout(cfg *config.Config) time.Duration {
	return 20*time.Second + 2*(cfg.Totem.Token()+cfg.Totem.Consensus())
}
