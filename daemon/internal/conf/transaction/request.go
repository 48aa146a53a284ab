package transaction

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/totem"
)

const (
	maxSummary = 300
	// stampBytes is what a revision and a longer config_version can add to a file.
	stampBytes = 1 << 10
)

// client is the local request whose proposal has been sent.
type client struct {
	id       uint32
	response api.Response
	respond  func(api.Response)
	// first, unless nil, is the request that must succeed before this one is proposed again.
	request, first *api.Request
}

func failure(outcome api.Outcome, format string, args ...any) api.Response {
	return api.Response{Outcome: outcome, Errors: []api.Finding{{Text: fmt.Sprintf(format, args...)}}}
}

// Request serves a api.Request of root. It calls reply once, with a api.Response.
func (s *Sync) Request(body []byte, reply func([]byte)) {
	respond := func(r api.Response) { reply(encode(r)) }
	var req api.Request
	if err := json.Unmarshal(body, &req); err != nil {
		respond(failure(api.Refused, "malformed request: %v", err))
		return
	}
	switch req.Op {
	case api.OpState, api.OpKey:
		s.state(req.Op == api.OpKey, respond)
	case api.OpHistory:
		s.history(req.Entry, respond)
	case api.OpChange, api.OpRotate, api.OpRetire, api.OpWitness:
		s.propose(&req, respond)
	default:
		respond(failure(api.Refused, "the daemon does not know the operation %q; upgrade it", req.Op))
	}
}

func (s *Sync) state(withKey bool, respond func(api.Response)) {
	store := s.store()
	var enabled, fences bool
	var obstacle error
	fenceService := s.env.FenceService != nil && s.env.FenceService()
	s.env.Offload(func() {
		enabled, obstacle = store.Enabled(), store.Obstacle()
		fences = s.env.FencingGap != nil && s.env.FencingGap(fenceService) == ""
	}, func() {
		s.enabled = enabled
		c, f := s.env.Config(), s.running()
		state := &api.State{
			NodeID: c.NodeID, Path: c.Path, KeyPath: f.keyFile, Digest: f.digest, Revision: f.revision.Number,
			Quorate: s.env.Quorate(), Enabled: enabled, Behind: cmp.Or(s.Behind(), s.Outdated()), Fences: fences,
		}
		if len(f.text) <= api.MaxText {
			state.Text = f.text
		}
		if err := cmp.Or(s.obstacle(), obstacle); err != nil {
			state.Obstacle = err.Error()
		}
		for i := range c.Nodes {
			n := &c.Nodes[i]
			state.Nodes = append(state.Nodes, api.Node{ID: n.NodeID, Name: n.Name, Votes: n.Votes, Member: s.isMember(totem.NodeID(n.NodeID))})
		}
		response := api.Response{Outcome: api.Done, State: state}
		if withKey {
			response.Key = c.Crypto.Key
		}
		respond(response)
	})
}

func (s *Sync) isMember(id totem.NodeID) bool { return slices.Contains(s.env.Members(), id) }

func (s *Sync) history(id string, respond func(api.Response)) {
	store, text, now := s.store(), s.running().text, s.env.Wall()
	var entries []api.Entry
	var err error
	s.env.Offload(func() { entries, err = store.History(text, now, id) }, func() {
		entries = slices.DeleteFunc(entries, func(e api.Entry) bool { return id != "" && e.ID != id })
		switch {
		case err != nil:
			respond(failure(api.Refused, "cannot read the history: %v", err))
		case len(entries) == 0:
			respond(failure(api.Refused, "the history of this node has no entry %q; see 'corosyncctl config history'", id))
		case id != "" && entries[0].Text == nil:
			respond(failure(api.Refused, "cannot read entry %s: %s", id, entries[0].Summary))
		case len(entries[0].Text) > api.MaxText:
			respond(failure(api.Refused, "%v", errTooLarge))
		default:
			respond(api.Response{Outcome: api.Done, History: entries})
		}
	})
}

func (s *Sync) propose(req *api.Request, respond func(api.Response)) {
	f := s.running()
	if req.Op == api.OpRotate {
		req.Base, req.Text = f.digest, f.text
	}
	switch err := s.obstacle(); {
	case err != nil:
		respond(failure(api.Refused, "%v", err))
	case len(req.Text) > api.MaxText-stampBytes:
		respond(failure(api.Refused, "%v", errTooLarge))
	case req.Op == api.OpRotate && f.keyFile == "":
		respond(failure(api.Refused, "the key is in corosync.conf (totem.key); first put a key file on every node, and unset totem.key"))
	case req.Op == api.OpRetire && !s.isMember(totem.NodeID(req.Node)):
		respond(api.Response{Outcome: api.Unchanged})
	case s.client != nil:
		respond(s.busyWith(s.self))
	case s.txn != nil:
		respond(s.busyWith(s.txn.coordinator))
	default:
		req.Summary = strings.ToValidUTF8(req.Summary[:min(len(req.Summary), maxSummary)], "")
		s.client = &client{id: s.env.Random(), respond: respond, request: req}
		s.multicast(&ordered{ID: s.client.id, Proposal: &proposal{*req, s.env.Wall()}})
	}
}

func (s *Sync) busyWith(coordinator totem.NodeID) api.Response {
	return failure(api.Busy, "another change is in progress, requested on %s", s.name(coordinator))
}

// answer completes the local request.
func (s *Sync) answer(r api.Response) {
	c := s.client
	if s.client = nil; c.first != nil {
		s.takeStep(c)
		return
	}
	r.Plan, r.Errors = c.response.Plan, append(c.response.Errors, r.Errors...)
	c.respond(r)
}
