package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/snapshot"
)

// store is the state, equal on all nodes. It implements component.Service.
type store struct {
	server   component.Server
	values   map[string]string
	watchers map[string]component.Client // by text, since JSON wants that
}

// Change makes a change on this node. All others make it too.
func (s *store) Change(by component.Client, change []byte) []byte {
	var words []string
	if err := json.Unmarshal(change, &words); err != nil || len(words) == 0 {
		return []byte("invalid request")
	}
	switch {
	case words[0] == "watch":
		s.watchers[watcherKey(by)] = by
	case words[0] == "set" && len(words) == 3:
		before := s.values[words[1]]
		s.values[words[1]] = words[2]
		for _, w := range s.watchers {
			s.server.Tell(w, []byte(words[1]+" = "+words[2]))
		}
		return []byte(before)
	}
	return nil
}

// Ask answers from the copy of this node.
func (s *store) Ask(question []byte) []byte {
	var words []string
	if err := json.Unmarshal(question, &words); err != nil || len(words) == 0 {
		return []byte("invalid request")
	}
	if words[0] == "get" && len(words) == 2 {
		return []byte(s.values[words[1]])
	}
	var lines []string
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		lines = append(lines, key+" = "+s.values[key])
	}
	return []byte(strings.Join(lines, "\n"))
}

// Gone forgets a client.
func (s *store) Gone(c component.Client) { delete(s.watchers, watcherKey(c)) }

// watcherKey is part of the snapshot format.
func watcherKey(c component.Client) string { return fmt.Sprintf("{%d %d}", c.Node, c.Number) }

// saved is the state on its way to another node, or to the next version of this program. The tags define the
// format, and testdata/schema.txt pins it. To change it, see docs/snapshot-format.md.
type saved struct {
	Values   map[string]string           `json:"Values"`
	Watchers map[string]component.Client `json:"Watchers"`
}

// Save returns the whole state.
func (s *store) Save() ([]byte, error) {
	return snapshot.Marshal(saved{Values: s.values, Watchers: s.watchers})
}

// Load takes over the state of another node. After an error, the process that this one was to replace keeps serving.
func (s *store) Load(b []byte) error {
	var all saved
	if err := snapshot.Unmarshal(b, &all); err != nil {
		return err
	}
	if all.Values == nil || all.Watchers == nil {
		return errors.New("the snapshot has null in place of a map")
	}
	for key, c := range all.Watchers {
		if key != watcherKey(c) {
			return fmt.Errorf("the snapshot has watcher %v under the key %q", c, key)
		}
	}
	s.values, s.watchers = all.Values, all.Watchers
	return nil
}
