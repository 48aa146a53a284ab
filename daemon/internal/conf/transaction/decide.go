package transaction

import (
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/totem"
)

// maxFindings bounds each list of a response, which has to fit into one IPC message.
const maxFindings = 64

type reports = map[totem.NodeID]*report

// decide turns the members' checks into a plan, and lets the transaction continue if the request accepts its risks.
func (s *Sync) decide(t *transaction, checks reports) {
	if t.coordinator != s.self {
		s.report(t, report{})
		return
	}
	response := s.verdict(t, checks)
	if s.requested(s.self, t.id) {
		s.client.response = response
	}
	if response.Outcome == "" && s.planStep(t, checks) {
		response.Outcome = api.Busy
	}
	if response.Outcome != "" || t.Op == api.OpRetire {
		s.report(t, report{Abort: response.Outcome})
		return
	}
	d := decision{Key: checks[s.self].Check.Key}
	for _, r := range checks {
		d.Number = max(d.Number, r.Check.Promised+1, r.Check.Newest.Number+1)
		d.ConfigVersion = max(d.ConfigVersion, r.Check.ConfigVersion)
	}
	if t.Op != api.OpRotate {
		s.report(t, report{Decision: d})
		return
	}
	s.write(func() error { return d.sealNewKey(checks) }, func(err error) {
		if err != nil {
			s.abort(t, api.Refused, fmt.Sprintf("cannot encrypt the new key: %v", err))
		} else {
			s.report(t, report{Decision: d})
		}
	})
}

// verdict returns a response whose outcome is empty if the transaction continues.
func (s *Sync) verdict(t *transaction, checks reports) api.Response {
	if t.Op == api.OpWitness {
		return s.witnessVerdict(t, checks)
	}
	if len(s.errorsOf(t, checks)) == 0 && t.Op != api.OpRetire {
		for _, id := range t.members {
			if c := &checks[id].Check; c.Revision.After(s.newest()) && !c.Uncommitted && s.Behind() == "" {
				return failure(api.Busy, "%s has a newer configuration, which this node is about to fetch", s.name(id))
			}
		}
		s.compareFiles(t, checks)
		s.compareKeys(t, checks)
		s.compareServices(checks)
	}
	r := api.Response{Errors: s.errorsOf(t, checks), Plan: s.plan(t, checks)}
	switch {
	case len(r.Errors) > 0:
		r.Outcome = api.Refused
	case t.Op == api.OpChange && s.unchanged(t, checks):
		r.Outcome, r.Plan.Risks = api.Unchanged, nil
	case !t.Force && slices.ContainsFunc(r.Plan.Risks, func(f api.Finding) bool { return !slices.Contains(t.Accept, f.Kind) }):
		r.Outcome = api.NeedsForce
	case t.DryRun:
		r.Outcome = api.Done
	case len(r.Plan.Dropped) > 0:
		r.Outcome = api.Refused
		r.Errors = []api.Finding{{Text: fmt.Sprintf("%s is still a member; run 'corosyncctl remove' on another node", s.name(totem.NodeID(r.Plan.Dropped[0])))}}
	}
	r.Plan.Risks = truncate(r.Plan.Risks)
	return r
}

func (s *Sync) plan(t *transaction, checks reports) *api.Plan {
	plan := checks[s.self].Check.Plan
	plan.Risks = s.merge(t, checks, func(r *report) []api.Finding { return r.Check.Plan.Risks })
	plan.Warnings = truncate(s.merge(t, checks, func(r *report) []api.Finding { return r.Check.Plan.Warnings }))
	plan.Restart, plan.Kept = nil, nil
	for _, r := range checks {
		plan.Restart = append(plan.Restart, r.Check.Plan.Restart...)
		plan.Kept = append(plan.Kept, r.Check.Plan.Kept...)
	}
	slices.Sort(plan.Restart)
	plan.Restart = slices.Compact(plan.Restart)
	if !s.env.Quorate() {
		const text = "this partition has no quorum, so other nodes may be running with another configuration; make sure that they are off"
		plan.Risks = slices.Insert(plan.Risks, 0, api.Finding{Kind: api.RiskQuorum, Text: text})
	} else if t.split.impossible {
		const text = "a majority of the old votes and one of the new need not share a node, so an interruption could leave two quorums; " +
			"add or change one vote at a time"
		plan.Risks = append(plan.Risks, api.Finding{Kind: api.RiskOverlap, Text: text})
	}
	return &plan
}

func (r *report) overwrites(text string) {
	r.Check.Plan.Risks = append(r.Check.Plan.Risks, api.Finding{Kind: api.RiskOverwrite, Text: text})
}

// compareFiles finds the members whose file the administrator has not seen.
func (s *Sync) compareFiles(t *transaction, checks reports) {
	const advice = "; it would be replaced, and kept in that node's history; to use it everywhere instead, run 'corosyncctl config apply --accept overwrite' with it there"
	seen := []string{t.Base, storage.Digest(t.Text)}
	for _, r := range checks {
		switch c := &r.Check; {
		case c.OnDisk != c.Running && !slices.Contains(seen, c.OnDisk):
			r.overwrites("corosync.conf has been edited since it was loaded" + advice)
		case s.running().revision.After(c.Newest) && s.committed(): // the member has only missed a transaction
		case !slices.Contains(seen, c.Running):
			r.overwrites("corosync.conf differs from the file of " + s.name(s.self) + advice)
		}
	}
}

// compareKeys finds key files that were replaced by other means.
func (s *Sync) compareKeys(t *transaction, checks reports) {
	inUse := fingerprint(s.env.Config().Crypto.Key)
	agree := !slices.ContainsFunc(t.members, func(id totem.NodeID) bool { return checks[id].Check.Key != checks[s.self].Check.Key })
	for _, r := range checks {
		switch {
		case r.Check.Key == inUse || r.Check.Key == "":
		case t.Op == api.OpRotate:
			r.overwrites("the key file has another key than the one in use, and would be replaced")
		case agree:
			const text = "the change also activates another key, which all members have; make sure that it is random and secret"
			r.Check.Plan.Risks = append(r.Check.Plan.Risks, api.Finding{Kind: api.RiskEncryption, Text: text})
		default:
			r.Errors = append(r.Errors, "the key file has a key that is not in use, and that other members lack; restore it, or run 'corosyncctl key rotate --force'")
		}
	}
}

// compareServices finds the members that have not tested a new service.
func (s *Sync) compareServices(checks reports) {
	for _, r := range checks {
		for _, name := range checks[s.self].Check.Services {
			if !slices.Contains(r.Check.Services, name) {
				text := "has not checked that it can run the service " + name + "; with release 0.4.0, bundled services need the package corosync-plugin"
				r.Check.Plan.Warnings = append(r.Check.Plan.Warnings, api.Finding{Text: text})
			}
		}
	}
}

// unchanged reports whether the members have the file, and no absent node can have a revision that would replace it.
func (s *Sync) unchanged(t *transaction, checks reports) bool {
	digest, key := storage.Digest(t.Text), fingerprint(s.env.Config().Crypto.Key)
	for _, r := range checks {
		if c := &r.Check; c.Running != digest || c.OnDisk != digest || c.Key != key {
			return false
		}
	}
	return s.settled(t, checks) && s.env.Quorate()
}

// settled reports whether the members have one revision, and no absent node can have a later one.
func (s *Sync) settled(t *transaction, checks reports) bool {
	revision, complete := s.running().revision, len(t.members) >= len(s.env.Config().Nodes)
	for _, r := range checks {
		if r.Check.Revision != revision || !complete && r.Check.Promised > revision.Number {
			return false
		}
	}
	return true
}

func (s *Sync) errorsOf(t *transaction, all reports) []api.Finding {
	return truncate(s.merge(t, all, func(r *report) (list []api.Finding) {
		for _, text := range r.Errors {
			list = append(list, api.Finding{Text: text})
		}
		return list
	}))
}

// merge lists each finding once, with the members that have reported it unless all have, or the text names the only one.
func (s *Sync) merge(t *transaction, all reports, of func(*report) []api.Finding) (merged []api.Finding) {
	index := map[string]int{}
	for _, id := range t.members {
		if all[id] == nil {
			continue
		}
		for _, f := range of(all[id]) {
			i, known := index[f.Text]
			if !known {
				i, index[f.Text] = len(merged), len(merged)
				merged = append(merged, api.Finding{Kind: f.Kind, Text: f.Text})
			}
			merged[i].Nodes = append(merged[i].Nodes, s.name(id))
		}
	}
	for i := range merged {
		f := &merged[i]
		if f.Nodes = slices.Compact(f.Nodes); len(f.Nodes) == len(t.members) || len(f.Nodes) == 1 && strings.HasPrefix(f.Text, f.Nodes[0]+" ") {
			f.Nodes = nil
		}
	}
	return merged
}

func truncate(list []api.Finding) []api.Finding {
	if len(list) <= maxFindings {
		return list
	}
	return append(list[:maxFindings], api.Finding{Text: fmt.Sprintf("and %d more", len(list)-maxFindings)})
}
