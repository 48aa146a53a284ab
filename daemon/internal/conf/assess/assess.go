package assess

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/totem"
)

// maxErrors bounds the errors of one node, because all members send theirs to all.
const maxErrors = 20

// Daemon is the running node.
type Daemon interface {
	Config() *config.Config
	Keys() *icmap.Map
	Members() []totem.NodeID
	NodeStatus(totem.NodeID) (totem.NodeStatus, bool)
	// Votes returns the quorum calculation with these keys, or the current one for nil. It is nil without votequorum.
	Votes(keys *icmap.Map) *api.Votes
}

// Assessment is the opinion of one node.
type Assessment struct {
	api.Plan
	Errors []string
	// AddedServices are those that [Machine.CheckServices] has tested.
	AddedServices []string
	// Next is what the daemon would run with; nil if a reload refuses the file.
	Next *config.Config
}

type assessor struct {
	Assessment
	daemon     Daemon
	running    *config.Config
	base, file *File
}

// Assess compares a new file with base, the one that the daemon runs.
func Assess(d Daemon, base, file *File) Assessment {
	a := &assessor{daemon: d, running: d.Config(), base: base, file: file}
	a.lint()
	next, keys, err := file.Candidate.Preview(d.Keys(), a.running)
	if err != nil {
		err = cmp.Or(a.nodelistError(), err)
	} else if Find(next, a.running.NodeID) != nil {
		err = cmp.Or(file.StartErr, errors.Join(a.serviceErrors()...))
	}
	if err != nil {
		lines := strings.Split(err.Error(), "\n")
		a.Warnings, a.Risks = append(a.Warnings, a.Risks...), nil // --force does not help
		a.Errors = lines[:min(len(lines), maxErrors)]
		return a.Assessment
	}
	a.Next = next
	a.nodes()
	a.encryption()
	a.riskyKeys()
	if Find(next, a.running.NodeID) != nil {
		a.Restart = file.Candidate.NeedRestart(d.Keys(), a.running)
		a.votes(keys)
		a.links()
		a.nextStart()
		a.hazards()
		a.rejoin()
		a.servicesWithoutQuorum()
		a.stoppedLocks()
		a.sideEffects(d.Keys())
	}
	return a.Assessment
}

func (a *assessor) risk(kind api.Kind, format string, args ...any) {
	a.Risks = append(a.Risks, api.Finding{Kind: kind, Text: fmt.Sprintf(format, args...)})
}

func (a *assessor) warn(format string, args ...any) {
	a.Warnings = append(a.Warnings, api.Finding{Text: fmt.Sprintf(format, args...)})
}

// lineReference matches what changes in a warning when lines move.
var lineReference = regexp.MustCompile(`\blines? \d+`)

// lint reports the linter's warnings as risks if they are new, and new health findings as warnings.
func (a *assessor) lint() {
	known := map[string]int{}
	for _, p := range a.base.lint {
		known[lineReference.ReplaceAllString(p.Text, "")]++
	}
	for _, p := range a.file.lint {
		p.File = "corosync.conf" // the same on all nodes
		text := lineReference.ReplaceAllString(p.Text, "")
		if known[text]--; known[text] < 0 {
			a.risk(api.RiskLint, "%s", p)
		} else {
			a.warn("%s", p)
		}
	}
	for _, finding := range a.file.findings {
		if !slices.Contains(a.base.findings, finding) {
			a.warn("%s", finding)
		}
	}
}

func (a *assessor) isMember(id uint32) bool {
	return slices.Contains(a.daemon.Members(), totem.NodeID(id))
}

// absent names the running configuration's nodes that miss this change, and that c lists too.
func (a *assessor) absent(c *config.Config) string {
	var names []string
	for i := range a.running.Nodes {
		if id := a.running.Nodes[i].NodeID; !a.isMember(id) && Find(c, id) != nil {
			names = append(names, Name(a.running, id))
		}
	}
	return strings.Join(names, ", ")
}

func (a *assessor) nodes() {
	for i := range a.running.Nodes {
		old := &a.running.Nodes[i]
		name := Name(a.running, old.NodeID)
		switch n := Find(a.Next, old.NodeID); {
		case n == nil && a.isMember(old.NodeID):
			a.Dropped = append(a.Dropped, old.NodeID)
			a.risk(api.RiskMember, "%s (node ID %d) is a member, but missing from the new nodelist; to remove it, run 'corosyncctl remove'", name, old.NodeID)
		case n == nil:
			a.risk(api.RiskVotes, "%s is missing from the new nodelist, so it cannot return", name)
		case old.Name != "" && n.Name != old.Name:
			a.risk(api.RiskMember, "%s is renamed to %q, but Pacemaker and fence devices identify a node by its name", name, n.Name)
		}
	}
	var added []string
	for i := range a.Next.Nodes {
		if n := &a.Next.Nodes[i]; n.Votes > 0 && Find(a.running, n.NodeID) == nil {
			added = append(added, fmt.Sprintf("%s (%s)", Name(a.Next, n.NodeID), cmp.Or(n.Addrs[:]...)))
		}
	}
	if len(added) > 0 {
		a.risk(api.RiskVotes, "the vote of %s would be expected before its address is known to work; 'corosyncctl invite' avoids that", strings.Join(added, ", "))
	}
}

func (a *assessor) encryption() {
	old, next := &a.running.Crypto, &a.Next.Crypto
	switch {
	case next.Hash == "none":
		a.risk(api.RiskEncryption, "encryption and authentication would be off, because crypto_hash is none or missing; corosyncctl could make no further change")
	case next.Cipher == "none" && old.Cipher != "none":
		a.risk(api.RiskEncryption, "encryption would be off, because crypto_cipher is none or missing")
	}
	switch absent := a.absent(a.Next); {
	case absent == "":
	case old.Cipher != next.Cipher || old.Hash != next.Hash || !slices.Equal(old.Key, next.Key):
		a.risk(api.RiskMember, "%s: down, and locked out by a new key or algorithm; start it first, or afterwards run 'corosyncctl invite' here and 'corosyncctl join' there", absent)
	default:
		a.warn("%s: down, and will catch up on return", absent)
	}
}

// Find returns a node of the nodelist, or nil.
func Find(c *config.Config, id uint32) *config.Node {
	for i := range c.Nodes {
		if c.Nodes[i].NodeID == id {
			return &c.Nodes[i]
		}
	}
	return nil
}

// Name returns what messages call a node.
func Name(c *config.Config, id uint32) string {
	if n := Find(c, id); n != nil && n.Name != "" {
		return n.Name
	}
	return fmt.Sprintf("node %d", id)
}
