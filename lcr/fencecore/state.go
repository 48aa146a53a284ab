package fencecore

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/component/snapshot"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Entry is a record, and the process that runs its agents, if any.
type Entry struct {
	Record   fencing.Record `json:"record"`
	Executor replica.Client `json:"executor"`
}

// saved is the snapshot.
type saved struct {
	Entries []Entry `json:"entries"`
}

// State is the replicated state machine. It has at most one entry for a node.
type State struct {
	saved
	// Changed is called after each input, and Concluded with each result for the incident history.
	Changed   func()
	Concluded func(ipcmsg.FenceResult)

	// These are hints that the entries do not depend on. They are not in the snapshot, because earlier releases refuse
	// unknown fields. Demanded has, by node, the record that a client has explicitly asked for. Announced has each node's
	// [fencing.OpAnnounce].
	Demanded  map[uint32]fencing.Key
	Announced map[uint32]string
}

var causes = map[fencing.State]string{
	fencing.Fenced: ipcmsg.CauseFenced, fencing.Failed: ipcmsg.CauseFenceFailed, fencing.Confirmed: ipcmsg.CauseFenceConfirmed,
}

// Change ignores what it does not understand.
func (s *State) Change(by replica.Client, change []byte) []byte {
	var c fencing.Change
	if json.Unmarshal(change, &c) != nil {
		return nil
	}
	defer s.Changed()
	if c.Op == fencing.OpAnnounce {
		s.Announced = with(s.Announced, by.Node, c.Detail)
		return nil
	}
	if c.Op == fencing.OpRequest || c.Op == fencing.OpRetry || c.Op == fencing.OpConfirm {
		s.request(by, c)
		return nil
	}
	i := slices.IndexFunc(s.Entries, func(e Entry) bool { return e.Record.Key == c.Key })
	if i < 0 { // it is about an earlier incarnation
		return nil
	}
	switch e := &s.Entries[i]; {
	case c.Op == fencing.OpWithdraw:
		s.Entries = slices.Delete(s.Entries, i, i+1)
	case e.Record.State.Down():
	case c.Op == fencing.OpClaim && e.Executor == replica.Client{}:
		e.Executor = by
	case c.Op == fencing.OpSucceed && e.Executor == by:
		s.conclude(e, fencing.Fenced, c.Detail)
	case c.Op == fencing.OpFail && e.Executor == by:
		s.conclude(e, fencing.Failed, c.Detail)
	}
	return nil
}

func (s *State) request(by replica.Client, c fencing.Change) {
	i := slices.IndexFunc(s.Entries, func(e Entry) bool { return e.Record.Key.Node == c.Key.Node })
	if i < 0 {
		i, s.Entries = len(s.Entries), append(s.Entries, Entry{})
	}
	e := &s.Entries[i]
	r := &e.Record
	if c.Seen >= r.Key.Ring { // the node has been a member since
		*e = Entry{Record: fencing.Record{Key: c.Key, State: fencing.Pending}}
	}
	switch {
	case r.State.Down(), c.Op == fencing.OpConfirm && c.Key.Ring <= r.Seen: // the latter is from an earlier absence
	case c.Clean && c.Seen >= r.Seen:
		// That says nothing about a later ring, which another node may have seen.
		*e = Entry{Record: fencing.Record{Key: fencing.Key{Node: c.Key.Node, Ring: c.Seen + 1}, State: fencing.Stopped}}
	case c.Op == fencing.OpConfirm:
		s.conclude(e, fencing.Confirmed, fmt.Sprintf("confirmed on node %d", by.Node))
	case c.Op == fencing.OpRetry:
		r.State, r.Detail = fencing.Pending, ""
		s.Demanded = with(s.Demanded, r.Key.Node, r.Key)
	}
	r.Seen = max(r.Seen, c.Seen)
}

// with returns a changed copy, so that an observation can keep the map.
func with[V any](m map[uint32]V, node uint32, value V) map[uint32]V {
	changed := make(map[uint32]V, len(m)+1)
	maps.Copy(changed, m)
	changed[node] = value
	return changed
}

func (s *State) conclude(e *Entry, result fencing.State, detail string) {
	e.Record.State, e.Record.Detail, e.Executor = result, detail, replica.Client{}
	s.Concluded(ipcmsg.FenceResult{Node: e.Record.Key.Node, Ring: e.Record.Key.Ring, Cause: causes[result], Detail: detail})
}

// Ask returns all records.
func (s *State) Ask([]byte) []byte {
	records := make([]fencing.Record, len(s.Entries))
	for i, e := range s.Entries {
		records[i] = e.Record
	}
	return fencing.Encode(records)
}

// Gone releases the claims of a process.
func (s *State) Gone(c replica.Client) {
	for i := range s.Entries {
		if s.Entries[i].Executor == c {
			s.Entries[i].Executor = replica.Client{}
		}
	}
	s.Changed()
}

// Save returns a snapshot.
func (s *State) Save() ([]byte, error) { return snapshot.Marshal(s.saved) }

// Load restores a snapshot.
func (s *State) Load(data []byte) error {
	defer s.Changed()
	return snapshot.Unmarshal(data, &s.saved)
}
