package fencer

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/component/snapshot"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// entry is a record, and the process that runs its agents, if any.
type entry struct {
	Record   fencing.Record   `json:"record"`
	Executor component.Client `json:"executor"`
}

// saved is the snapshot.
type saved struct {
	Entries []entry `json:"entries"`
}

// state is the replicated state machine. It has at most one entry for a node.
type state struct {
	saved
	// changed is called after each input, and concluded with each result for the incident history.
	changed   func()
	concluded func(ipcmsg.FenceResult)
}

var causes = map[fencing.State]string{
	fencing.Fenced: ipcmsg.CauseFenced, fencing.Failed: ipcmsg.CauseFenceFailed, fencing.Confirmed: ipcmsg.CauseFenceConfirmed,
}

// Change ignores what it does not understand.
func (s *state) Change(by component.Client, change []byte) []byte {
	var c fencing.Change
	if json.Unmarshal(change, &c) != nil {
		return nil
	}
	defer s.changed()
	if c.Op == fencing.OpRequest || c.Op == fencing.OpRetry || c.Op == fencing.OpConfirm {
		s.request(by, c)
		return nil
	}
	i := slices.IndexFunc(s.Entries, func(e entry) bool { return e.Record.Key == c.Key })
	if i < 0 { // it is about an earlier incarnation
		return nil
	}
	switch e := &s.Entries[i]; {
	case c.Op == fencing.OpWithdraw:
		s.Entries = slices.Delete(s.Entries, i, i+1)
	case e.Record.State.Down():
	case c.Op == fencing.OpClaim && e.Executor == component.Client{}:
		e.Executor = by
	case c.Op == fencing.OpSucceed && e.Executor == by:
		s.conclude(e, fencing.Fenced, c.Detail)
	case c.Op == fencing.OpFail && e.Executor == by:
		s.conclude(e, fencing.Failed, c.Detail)
	}
	return nil
}

func (s *state) request(by component.Client, c fencing.Change) {
	i := slices.IndexFunc(s.Entries, func(e entry) bool { return e.Record.Key.Node == c.Key.Node })
	if i < 0 {
		i, s.Entries = len(s.Entries), append(s.Entries, entry{})
	}
	e := &s.Entries[i]
	r := &e.Record
	if c.Seen >= r.Key.Ring { // the node has been a member since
		*e = entry{Record: fencing.Record{Key: c.Key, State: fencing.Pending}}
	}
	switch {
	case r.State.Down(), c.Op == fencing.OpConfirm && c.Key.Ring <= r.Seen: // the latter is from an earlier absence
	case c.Clean && c.Seen >= r.Seen:
		// That says nothing about a later ring, which another node may have seen.
		*e = entry{Record: fencing.Record{Key: fencing.Key{Node: c.Key.Node, Ring: c.Seen + 1}, State: fencing.Stopped}}
	case c.Op == fencing.OpConfirm:
		s.conclude(e, fencing.Confirmed, fmt.Sprintf("confirmed on node %d", by.Node))
	case c.Op == fencing.OpRetry:
		r.State, r.Detail = fencing.Pending, ""
	}
	r.Seen = max(r.Seen, c.Seen)
}

func (s *state) conclude(e *entry, result fencing.State, detail string) {
	e.Record.State, e.Record.Detail, e.Executor = result, detail, component.Client{}
	s.concluded(ipcmsg.FenceResult{Node: e.Record.Key.Node, Ring: e.Record.Key.Ring, Cause: causes[result], Detail: detail})
}

// Ask returns all records.
func (s *state) Ask([]byte) []byte {
	records := make([]fencing.Record, len(s.Entries))
	for i, e := range s.Entries {
		records[i] = e.Record
	}
	return fencing.Encode(records)
}

// Gone releases the claims of a process.
func (s *state) Gone(c component.Client) {
	for i := range s.Entries {
		if s.Entries[i].Executor == c {
			s.Entries[i].Executor = component.Client{}
		}
	}
	s.changed()
}

func (s *state) Save() ([]byte, error) { return snapshot.Marshal(s.saved) }

func (s *state) Load(data []byte) error {
	defer s.changed()
	return snapshot.Unmarshal(data, &s.saved)
}
