package ctl

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/qdevice"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

const (
	twoNodesPage = `"Two nodes and two sites" (docs/two-nodes.md in the package corosync-doc)`
	repeatAdvice = "run 'corosyncctl invite --witness', and the command that it prints on the witness"
	stateVoting  = "voting"
)

// witnessReport is the result of witness status.
type witnessReport struct {
	witness
	Algorithm string    `json:"algorithm,omitempty"`
	Votes     uint32    `json:"votes"`
	Expires   time.Time `json:"certificate_expires,omitzero"`
	// Nodes has the state of the device on each node, while it has votes.
	Nodes []witnessNode `json:"nodes,omitempty"`
}

// report describes a witness that has just joined.
func (w witness) report() *witnessReport {
	r := &witnessReport{witness: w}
	if w.Voting {
		r.Votes = 1
	}
	return r
}

type witnessNode struct {
	Name  string `json:"name"`
	State string `json:"state"`
	// fails reports a member without the vote.
	fails bool
}

func (s *session) witnessCommand() *cli.Command {
	return &cli.Command{Name: "witness", Usage: "show or remove the third vote", Subcommands: []*cli.Command{
		{Name: "status", Usage: "show the witness, and whether each node has its vote", Action: s.action(s.witnessStatus, 0, 0)},
		{Name: "remove", Usage: "remove a running or a dead witness", Flags: s.changeFlags(), Action: s.action(s.removeWitness, 0, 0)},
	}}
}

// onMembers runs a task on all members.
func (s *session) onMembers(ctx context.Context, task api.WitnessTask) error {
	_, err := s.query(ctx, api.Request{Op: api.OpWitness, Witness: &task})
	return err
}

// deviceStates asks votequorum about the device of each node, and returns the device's votes too.
func deviceStates(ctx context.Context, state *api.State) (nodes []witnessNode, votes uint32, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	client, err := votequorum.Dial(ctx, votequorum.Options{})
	if err != nil {
		return nil, 0, explain(ctx, err)
	}
	defer func() { _ = client.Close() }()
	for _, n := range state.Nodes {
		info, _ := client.Info(ctx, n.ID) // a node that has never been a member has no flags
		node := witnessNode{Name: cmp.Or(n.Name, fmt.Sprint("node ", n.ID)), State: stateVoting}
		switch votes = max(votes, info.QdeviceVotes); {
		case !n.Member:
			node.State = "not a member"
		case info.Flags&votequorum.QdeviceRegistered == 0:
			node.State, node.fails = "corosync-qdevice is not running", true
		case info.Flags&votequorum.QdeviceAlive == 0:
			node.State, node.fails = "corosync-qdevice is silent: it has failed, or waits for a decision", true
		case info.Flags&votequorum.QdeviceCastVote == 0:
			node.State, node.fails = "no vote", true
		}
		nodes = append(nodes, node)
	}
	return nodes, votes, nil
}

// lackingVote names the members that do not have the vote.
func lackingVote(nodes []witnessNode) string {
	var names []string
	for _, n := range nodes {
		if n.fails {
			names = append(names, n.Name)
		}
	}
	return strings.Join(names, ", ")
}

func (s *session) witnessStatus(ctx context.Context, _ []string) error {
	state, err := s.state(ctx)
	if served := qdevice.Clusters(); len(served) > 0 && (err != nil || isPlaceholder(state.Text)) {
		s.say("This host was made the witness of: %s. 'corosync-qnetd-tool -l' lists the connected nodes; "+
			"run this command on one of them for more.", strings.Join(served, ", "))
		return nil
	} else if err != nil {
		return err
	}
	text := state.Text
	r := &witnessReport{witness: witnessOf(text)}
	if !r.exists() {
		s.say("This cluster has no witness. To add one, run 'corosyncctl invite --witness'.")
		return nil
	}
	installed, certificateErr := qdevice.Inspect(ctx)
	if r.usesTLS(text) {
		r.Expires = installed.Expires
	}
	if r.Voting {
		if r.Nodes, r.Votes, err = deviceStates(ctx, state); err != nil {
			return err
		}
	}
	if r.Host != "" && r.Voting {
		r.Algorithm = cmp.Or(value(text, algorithmKey), "ffsplit")
	}
	s.report.Witness = r
	s.print(r.text(count(text).nodes))
	fitted, _ := fitWitness(text) // the running file is valid
	switch lacking := lackingVote(r.Nodes); {
	case r.Managed && (certificateErr != nil || installed.ID != r.ID):
		return fmt.Errorf("this node lacks the certificate of the witness; %s", repeatAdvice)
	case len(pendingNodes(text)) == 0 && !slices.Equal(fitted, text):
		return fmt.Errorf("a change was interrupted, so the vote does not suit the number of nodes; %s", repeatAdvice)
	case lacking != "" && value(text, api.FormerNodesKey) != "":
		return cmp.Or(qdevice.Probe(ctx, r.address()), fmt.Errorf("no vote on %s; make sure that the removed %s is off", lacking, value(text, api.FormerNodesKey)))
	case lacking != "" && r.Host != "":
		return cmp.Or(qdevice.Probe(ctx, r.address()), fmt.Errorf("no vote on %s; see 'journalctl -u corosync-qdevice' there", lacking))
	case lacking != "":
		return fmt.Errorf("no vote on %s", lacking)
	case !r.Voting:
		return qdevice.AwaitConnection(ctx, r.address())
	}
	return nil
}

func (r *witnessReport) text(nodes int) string {
	var b strings.Builder
	line := func(label, format string, args ...any) {
		fmt.Fprintf(&b, "%-13s%s\n", label+":", fmt.Sprintf(format, args...))
	}
	if r.Host == "" {
		line("Witness", "a quorum device other than corosync-qnetd")
	} else {
		line("Witness", "%s", r.address())
	}
	if r.Site != "" {
		line("Site", "%s", r.Site)
	}
	if !r.Managed {
		line("Set up by", "another tool, such as pcs, crmsh or pvecm")
	}
	switch {
	case !r.Voting && nodes%2 == 1:
		line("Votes", "0, because the number of nodes is odd")
	case r.Algorithm != "":
		line("Votes", "%d, by the algorithm %s", r.Votes, r.Algorithm)
	default:
		line("Votes", "%d", r.Votes)
	}
	if !r.Expires.IsZero() {
		line("Certificate", "valid until %s", r.Expires.Format(time.DateOnly))
	}
	for _, n := range r.Nodes {
		fmt.Fprintf(&b, "  %s: %s\n", n.Name, n.State)
	}
	return b.String()
}

func (s *session) removeWitness(ctx context.Context, _ []string) error {
	state, err := s.derive(ctx, &api.Request{}, nil)
	if err != nil {
		return err
	}
	w := witnessOf(state.Text)
	if err := s.onMembers(ctx, api.WitnessTask{Action: api.WitnessPing}); err != nil {
		return err
	}
	deletion := func(state *api.State) ([]byte, error) { // beside two_node, an absent node would get the vote of the witness
		return withoutWitness(state.Text, state.Fences && len(absentNodes(state)) == 0)
	}
	r := s.stepRequest("remove the witness")
	r.DryRun = true
	a, err := s.transact(ctx, r, deletion)
	if a.Plan != nil {
		a.Plan.Risks = without(a.Plan.Risks, api.RiskVotes) // one vote less is the purpose
		warnOfTwoNode(a.Plan)
	}
	if w.exists() {
		s.showPlan(a)
	}
	switch {
	case err != nil:
		return err
	case s.dryRun && w.exists():
		s.say("Dry run: the witness can be removed. Nothing was changed.")
		return nil
	case s.dryRun:
		return s.unchanged("this cluster has no witness.")
	}
	// Without a witness in the file, this completes an interrupted removal.
	if a, err = s.dropWitness(ctx, deletion); err != nil {
		return fmt.Errorf("%w\nthe removal is incomplete; 'corosyncctl witness remove' resumes it", err)
	}
	if !w.exists() {
		return s.unchanged("this cluster has no witness.")
	}
	s.report.Revision = a.Revision
	s.say("Removed the witness %s.", w.Host)
	s.adviseOnQuorum(a.text)
	if !w.Managed && w.usesTLS(state.Text) {
		s.note("The nodes keep its certificate and key as %s.before.N.", api.CertificateDir)
	}
	s.note("%s", retirementAdvice(cmp.Or(w.Host, "its host")))
	return nil
}

// retirementAdvice is for a witness that the members have left. They cannot tell it so.
func retirementAdvice(host string) string {
	return fmt.Sprintf("corosync-qnetd on %s would still vote for nodes that have missed this change. "+
		"Run 'systemctl disable --now corosync-qnetd' there, or close its port to the nodes if it serves other clusters.", host)
}

// dropWitness deletes the device, and then stops corosync-qdevice, whose vote no longer counts.
func (s *session) dropWitness(ctx context.Context, deletion edit) (attempt, error) {
	a, err := s.repeatable(ctx, s.stepRequest("remove the witness"), deletion)
	if err != nil {
		return a, err
	}
	return a, s.onMembers(ctx, api.WitnessTask{Action: api.WitnessForget})
}
