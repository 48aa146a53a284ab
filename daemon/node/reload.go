package node

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/rekey"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// maxRefusal limits the reason in a report to the other nodes, in bytes.
const maxRefusal = 400

// reloader applies reloads one at a time. New encryption settings stay prepared until package rekey has decided.
type reloader struct {
	n       *Node
	machine *rekey.Machine

	waiting []*reloadRequest // oldest first
	early   []*earlyReload   // oldest first
	current *reloadRun
	refusal string // of the last file
}

// reloadRequest is a reload that has not been applied yet.
type reloadRequest struct {
	done      func(error)
	candidate *config.Candidate // nil while it is being read
	lint      []string
	// What has happened since the request: these nodes have left, and a member has switched without a vote.
	left   []totem.NodeID
	follow bool
}

// reloadRun is a reload that has been applied, and is not finished.
type reloadRun struct {
	requests []*reloadRequest
	warnings []string
	// old and oldKeys are the encryption settings before it.
	old      config.Crypto
	oldKeys  config.CryptoKeys
	switched bool
}

func (n *Node) reloader() *reloader {
	if n.reloadState == nil {
		r := &reloader{n: n}
		r.machine = rekey.New(totem.NodeID(n.config.NodeID), n.router.Members(), r, n.env.Turns)
		n.reloadState = r
	}
	return n.reloadState
}

// Reloading reports whether the configuration is being read, or a new key is being voted on.
func (n *Node) Reloading() bool { return n.reloads > 0 }

// request reads the files at once, and applies them when no change of the encryption is open.
func (r *reloader) request(done func(error)) {
	n, request := r.n, &reloadRequest{done: done}
	r.waiting = append(r.waiting, request)
	n.reloads++
	err := n.readConfig(func(c *config.Candidate) {
		n.lintCandidate(c, func(lint []string) {
			request.candidate, request.lint = c, lint
			r.machine.Hurry()
			r.advance()
		})
	})
	if err != nil {
		n.log.Errorf("%v", err)
		r.waiting = r.waiting[:len(r.waiting)-1]
		n.reloads--
		done(err)
	}
}

// advance applies the newest request that has been read. It supersedes the earlier ones, whose reads may hang.
func (r *reloader) advance() {
	for i, request := range slices.Backward(r.waiting) {
		if request.candidate != nil && r.current == nil {
			r.current = &reloadRun{requests: r.waiting[:i+1], old: r.n.config.Crypto, oldKeys: config.SaveCryptoKeys(r.n.db)}
			r.waiting = slices.Clone(r.waiting[i+1:])
			r.commit(request)
			break
		}
	}
	r.machine.Wake()
}

func (r *reloader) commit(request *reloadRequest) {
	n, run := r.n, r.current
	restart := request.candidate.NeedRestart(n.db, n.config)
	next, err := request.candidate.Commit(n.db, n.config, n.env.Logs.Logger("CFG"), n.apply)
	run.warnings = request.lint
	if r.refusal = ""; err != nil {
		r.refusal = config.Refusal(n.db)
		r.complete(err)
		return
	}
	n.adopt(next)
	run.warnings = append(restartWarning(restart), run.warnings...)
	if next.Crypto.Equal(&run.old) {
		r.complete(nil)
		return
	}
	r.machine.Propose(next.Crypto.Fingerprint(), request.left)
	if request.follow && r.current == run {
		r.machine.Follow()
	}
}

// adopt makes the result of a reload or a transaction the running configuration.
func (n *Node) adopt(next *config.Config) {
	n.config = next
	n.configureNozzle()
}

// complete publishes the result of the current reload, and responds to its requests.
func (r *reloader) complete(err error) {
	n, run := r.n, r.current
	r.current = nil
	n.publishWarnings(append(n.encryptionWarnings(&run.old), run.warnings...))
	n.reloads -= len(run.requests)
	n.diagnosis.reloaded += uint64(len(run.requests))
	n.inspect()
	for _, request := range run.requests {
		request.done(err)
	}
	r.advance()
}

func (r *reloader) confchg(c *totem.Configuration) {
	for _, request := range r.waiting {
		request.left = rekey.Union(request.left, c.Left)
	}
	if c.Type == totem.RegularConfiguration {
		r.early = nil
	}
	r.machine.Confchg(c)
}

// PeerSwitchedCrypto is called by the cfg service when upstream or an earlier release activates its new settings.
func (h host) PeerSwitchedCrypto() {
	r := h.reloader()
	for _, request := range r.waiting {
		request.follow = true
	}
	r.machine.Follow()
}

// State implements rekey.Host.
func (r *reloader) State() rekey.State {
	return rekey.State{
		Active: r.active().Fingerprint(), Busy: len(r.waiting) > 0, Refusal: r.refusal[:min(len(r.refusal), maxRefusal)],
	}
}

// active returns the settings with which the node sends.
func (r *reloader) active() *config.Crypto {
	if r.current != nil && !r.current.switched {
		return &r.current.old
	}
	return &r.n.config.Crypto
}

// Name implements rekey.Host.
func (r *reloader) Name(id totem.NodeID) (name string, listed bool) {
	nodes := r.n.config.Nodes
	for i := range nodes {
		if nodes[i].NodeID == uint32(id) {
			name, listed = nodes[i].Name, true
		}
	}
	return cmp.Or(name, fmt.Sprintf("node %d", id)), listed
}

// Multicast implements rekey.Host. Barriers count token visits, so they must not be sent through a sequencer.
func (r *reloader) Multicast(body []byte) bool {
	return !r.n.router.Syncing() && r.n.driver.SuspendShortcuts() && r.n.multicaster(execRekey)(body)
}

// Switch implements rekey.Host.
func (r *reloader) Switch() {
	r.current.switched = true
	r.phase(ipcmsg.CfgCryptoPhaseActivate)
}

func (r *reloader) phase(phase int) {
	r.n.env.Logs.Logger("CFG").Debugf("Crypto reconfiguration phase %d", phase)
	_ = host{r.n}.CryptoPhase(phase) // it cannot fail
}

// Finish implements rekey.Host.
func (r *reloader) Finish(refusal error) {
	if refusal != nil {
		r.revert(refusal)
	}
	r.phase(ipcmsg.CfgCryptoPhaseCleanup)
	r.complete(refusal)
}

// revert replaces the prepared settings by the old ones. The rest of the reload stays, as on the members whose
// encryption settings did not change.
func (r *reloader) revert(refusal error) {
	n, log := r.n, r.n.env.Logs.Logger("CFG")
	log.Errorf("Reload is incomplete: %v. Correct the files, then run corosync-cfgtool -R", refusal)
	restored := *n.config
	restored.Crypto = r.current.old
	n.config = &restored
	if err := n.driver.Apply(settings(n.config)); err != nil {
		log.Errorf("Cannot discard the prepared key: %v", err)
	} else {
		r.Switch()
	}
	r.current.oldKeys.Restore(n.db)
	config.SetRefusal(n.db, refusal)
}
