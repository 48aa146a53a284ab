package transaction

import (
	"cmp"
	"crypto/hpke"
	"errors"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
)

func (s *Sync) hello(t *transaction) {
	outdated := t.coordinator == s.self && t.Op != api.OpRetire && t.Op != api.OpWitness && t.Base != s.running().digest
	switch occupation := s.occupation(); {
	case t.Op != api.OpChange && t.Op != api.OpRotate && t.Op != api.OpRetire && (t.Op != api.OpWitness || t.Witness == nil || s.env.Witness == nil):
		s.abort(t, api.Refused, "it runs an earlier release, which lacks this operation; upgrade it")
	case occupation != "":
		s.abort(t, api.Busy, "the node is "+occupation)
	case s.env.Synchronizing(): // the votes of the members are not known yet
		s.abort(t, api.Busy, "the cluster is synchronizing after a membership change")
	case outdated && t.Op == api.OpRotate:
		s.abort(t, api.Busy, "another change came first")
	case outdated:
		s.abort(t, api.Conflict, "another change has replaced the configuration meanwhile")
	default:
		s.report(t, report{})
	}
}

// inspection is what a member finds out off the loop.
type inspection struct {
	enabled    bool
	base, file *assess.File
	onDisk     string
	key        string
	private    hpke.PrivateKey
	kept       []string
	split      split
}

func (in *inspection) read(m assess.Machine, store storage.Store, running []byte, p *proposal) (err error) {
	in.enabled = store.Enabled()
	if err = store.Obstacle(); err != nil || p.Op == api.OpRetire {
		return err
	}
	in.onDisk = storage.Digest(running) // a missing file has no edits to lose
	if text, err := store.Disk.ReadFile(store.Conf); err == nil {
		in.onDisk = storage.Digest(text)
	}
	in.base = m.Read(running, nil)
	if p.Op != api.OpRotate {
		in.file = m.Read(p.Text, nil)
		m.CheckServices(in.base, in.file)
		return nil
	}
	if in.base.AtStart != nil {
		in.key = fingerprint(in.base.AtStart.Crypto.Key)
	}
	in.file = m.Read(p.Text, newKey()) // any other key has the same consequences
	in.private, err = kem().GenerateKey()
	return cmp.Or(err, store.CanReplace(store.KeyFile))
}

func (s *Sync) check(t *transaction) {
	if err := s.obstacle(); err != nil {
		s.report(t, report{Errors: []string{err.Error()}})
		return
	}
	if t.store = s.store(); t.Op == api.OpWitness {
		s.runWitnessTask(t)
		return
	}
	var in inspection
	running := s.running().text
	s.write(func() error {
		switch {
		case t.Op == api.OpChange && t.coordinator == s.self:
			in.split = splitChange(running, t.Text, t.members)
		case t.Op == api.OpRetire && t.Node == uint32(s.self) && s.env.Kept != nil:
			in.kept = s.env.Kept()
		}
		return in.read(s.env.Machine, t.store, running, t.proposal)
	}, func(err error) {
		s.enabled, t.split = in.enabled, in.split
		var r report
		switch {
		case s.retired:
			r = report{Abort: api.Busy, Errors: []string{"the node has been removed, and is stopping"}}
		case err != nil:
			r.Errors = []string{err.Error()}
		case t.Op == api.OpRetire:
			r = s.checkRetirement(t)
			r.Check.Plan.Kept = in.kept
		default:
			r = s.assess(t, &in)
		}
		t.valid = len(r.Errors) == 0
		s.report(t, r)
	})
}

func (s *Sync) assess(t *transaction, in *inspection) report {
	a, f := assess.Assess(s.env.Daemon, in.base, in.file), s.running()
	c := check{
		Plan: a.Plan, Revision: f.revision, Newest: s.newest(), Promised: s.promised(), Uncommitted: !s.committed(),
		ConfigVersion: s.env.Config().Totem.ConfigVersion, Running: f.digest, OnDisk: in.onDisk, Key: in.key,
		Services: a.AddedServices,
	}
	if s.mayMissChanges() {
		const text = "the absent nodes may have changed the configuration while they had the vote of the quorum device, and one of the two " +
			"changes would be lost; start them first, unless they are gone for good"
		c.Plan.Risks = append(c.Plan.Risks, api.Finding{Kind: api.RiskOverlap, Text: text})
	}
	if t.private = in.private; t.private != nil {
		c.PublicKey = t.private.PublicKey().Bytes()
	} else if a.Next != nil {
		c.Key = fingerprint(a.Next.Crypto.Key)
	}
	if len(a.Errors) > 0 && s.Behind() != "" && in.onDisk == t.Base && t.Base != f.digest {
		a.Errors = []string{s.Behind()} // the errors compare the file with one that is out of date
	}
	return report{Errors: a.Errors, Check: c}
}

// stage reads the final text, and then writes it beside the current file.
func (s *Sync) stage(t *transaction) {
	if !t.valid {
		s.abort(t, api.Refused, "this node has not accepted the change")
		return
	}
	if t.Op == api.OpRetire {
		s.retire(t)
		return
	}
	change := &storage.Change{
		Entry:   api.Entry{Time: t.Time, Author: s.name(t.coordinator), Summary: t.Summary, Applied: true},
		Running: s.running().text,
	}
	var candidate *config.Candidate
	s.write(func() (err error) {
		t.breaksTies = assess.ChangesTies(change.Running, t.Text)
		change.Entry.Text, err = storage.Stamp(t.Text, t.revision(), t.decision.ConfigVersion)
		if err == nil && t.private != nil {
			change.Key, err = openKey(t.private, t.decision.Sealed[s.self])
		}
		if err == nil {
			candidate = s.env.Machine.Prepare(change.Entry.Text, change.Key)
		}
		return err
	}, func(err error) {
		if err == nil && s.txn == t {
			t.candidate = candidate
			err = s.stageFiles(t, change)
		}
		if err != nil {
			s.abort(t, api.Refused, err.Error())
		}
	})
}

func (s *Sync) stageFiles(t *transaction, change *storage.Change) (err error) {
	running := s.env.Config()
	if t.next, _, err = t.candidate.Preview(s.env.Keys(), running); err != nil {
		return err
	}
	if fingerprint(t.next.Crypto.Key) != t.decision.Key {
		return errors.New("the key file has changed since the validation")
	}
	t.change, t.previous, t.store.KeyFile = change, s.record.Switch, assess.KeyFile(t.Text)
	s.record.Promised, s.record.Staged, s.record.StagedKey = t.decision.Number, t.revision(), t.decision.Key
	if !t.next.Crypto.Equal(&running.Crypto) {
		s.record.Switch = &storage.Switch{From: storage.Crypto(running.Crypto), To: storage.Crypto(t.next.Crypto)}
	}
	if t.breaksTies {
		s.record.Undecided = votesOf(t.next)
	}
	change.Record = s.record
	s.write(func() error { return t.store.Stage(change) }, func(err error) {
		if err = cmp.Or(err, s.retune()); err != nil {
			s.abort(t, api.Refused, err.Error())
		} else {
			s.report(t, report{})
		}
	})
	return nil
}

// commit runs while the last confirmation is delivered, so the votes change at one point of the total order.
func (s *Sync) commit(t *transaction) {
	if !t.confirmed {
		return // only a forged report leads here
	}
	s.standing.opinions, s.standing.undecided = nil, false
	applyErr := s.apply(t.candidate, true)
	s.env.Log.Noticef("Configuration revision %d, requested on %s: %q", t.decision.Number, s.name(t.coordinator), t.Summary)
	s.installing = true
	s.write(func() error { return t.store.Install(t.change) }, func(err error) {
		s.installing = false
		var r report
		if err != nil {
			r.Errors = []string{fmt.Sprintf("the change is in use, but was not saved: %v; repair the disk, and repeat the change with --force", err)}
		} else if s.installed(t.change); applyErr != nil {
			r.Errors = []string{fmt.Sprintf("the change is saved, but needs a restart: %v", applyErr)}
		}
		for _, text := range r.Errors {
			s.env.Log.Errorf("Configuration revision %d: %s", t.decision.Number, text)
		}
		s.report(t, r)
		s.resumeReloads()
	})
}

func (s *Sync) installed(c *storage.Change) {
	s.record.Installed, s.record.Superseded, s.record.Undecided, s.latest = c.Record.Staged, nil, nil, c.Entry
}

// undo removes what a transaction has staged. The new key stays usable if another member may have committed it.
func (s *Sync) undo(t *transaction, r *api.Response) {
	for _, e := range r.Errors {
		s.env.Log.Warningf("Configuration revision %d was not committed on this node: %s", t.decision.Number, strings.Join(append(e.Nodes[:len(e.Nodes):len(e.Nodes)], e.Text), ": "))
	}
	if r.Outcome != api.Uncertain {
		s.record.Switch = t.previous
	}
	if r.Outcome != api.Uncertain && t.breaksTies {
		s.record.Undecided = nil
	}
	s.write(func() error {
		t.store.Discard()
		return nil
	}, func(error) {})
	s.saveRecord()
}
