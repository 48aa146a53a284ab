package rekey

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/totem"
)

// State is what a node reports about its own configuration.
type State struct {
	// Active is the fingerprint of the settings with which it sends, as CIPHER/HASH/DIGEST.
	Active string `json:"active,omitempty"`
	// Busy says that it is still reading its files, so another report follows.
	Busy bool `json:"busy,omitempty"`
	// Refusal is the reason why it has refused its file at the last reload.
	Refusal string `json:"refusal,omitempty"`
}

// Kinds of messages.
const (
	kindQuery   = "query"
	kindReport  = "report"
	kindTimeout = "timeout"
	kindBarrier = "barrier"
)

// message is specified in docs/wire-extensions.md. The fields after Round belong to a report.
type message struct {
	Kind  string `json:"kind"`
	Round string `json:"round,omitempty"`
	State
	// Next is the prepared fingerprint, which the nodes of Needed must have too.
	Next   string         `json:"next,omitempty"`
	Needed []totem.NodeID `json:"needed,omitempty"`
	// Left have been outside the sender's ring at some time since the request.
	Left []totem.NodeID `json:"left,omitempty"`
}

// round is the last query on this ring, with the responses.
type round struct {
	id      string
	members []totem.NodeID
	reports map[totem.NodeID]*message
	expired bool
}

// decide returns the objections to a fingerprint, by node. They count only if the result is final.
func (r *round) decide(next string, self totem.NodeID) (objections map[totem.NodeID]string, final bool) {
	needed, inUse := r.needed(next)
	needed[self] = true
	objections = map[totem.NodeID]string{}
	var pending, absent, lacking bool
	for id := range needed {
		switch report := r.reports[id]; {
		case report != nil && (report.Next == next || report.Active == next):
		case !slices.Contains(r.members, id):
			if !inUse { // otherwise a refusal would evict the member that has switched
				absent, objections[id] = true, "left the membership during the reload"
			}
		case report == nil && r.expired && r.unobserved(id, next):
		case report == nil:
			pending, objections[id] = true, "did not confirm them (an earlier release or upstream confirms only a valid, changed file)"
		case report.Busy:
			pending, objections[id] = true, fmt.Sprintf("was still reading the configuration after %v", Timeout)
		default:
			lacking, objections[id] = true, report.objection(next)
		}
	}
	return objections, r.expired || !pending && (lacking || !absent)
}

// answered reports whether all members have sent their final reports.
func (r *round) answered() bool {
	return !slices.ContainsFunc(r.members, func(id totem.NodeID) bool { return r.reports[id] == nil || r.reports[id].Busy })
}

// needed returns the nodes that must have a fingerprint, and whether a member already sends with it.
func (r *round) needed(next string) (nodes map[totem.NodeID]bool, inUse bool) {
	nodes = map[totem.NodeID]bool{}
	for _, report := range r.reports {
		inUse = inUse || report.Active == next
		if report.Next == next {
			for _, id := range report.Needed {
				nodes[id] = true
			}
		}
	}
	return nodes, inUse
}

// unobserved reports whether all proposers may have missed a silent member's announcement. That is the usual course
// when upstream switches while they are still reading their files: they drop out, and return once they have the key.
func (r *round) unobserved(id totem.NodeID, next string) (missed bool) {
	for _, report := range r.reports {
		if report.Next == next {
			if missed = slices.Contains(report.Left, id); !missed {
				break
			}
		}
	}
	return missed
}

// objection explains why the sender lacks a fingerprint.
func (m *message) objection(next string) string {
	switch {
	case m.Next == "" && m.Refusal != "":
		return "refused the configuration file: " + m.Refusal
	case m.Next == "":
		return "still had the old " + Difference(m.Active, next)
	}
	return "loaded a different " + Difference(m.Next, next)
}

// Difference names the setting in which a fingerprint differs from the wanted one.
func Difference(got, want string) string {
	algorithms := func(s string) string { return s[:max(strings.LastIndexByte(s, '/'), 0)] }
	if algorithms(got) == algorithms(want) {
		return "key"
	}
	return fmt.Sprintf("cipher or hash (%s instead of %s)", algorithms(got), algorithms(want))
}

// refusal joins the objections, with one entry for each cause. It is nil if there are none.
func refusal(objections map[totem.NodeID]string, name func(totem.NodeID) string) error {
	if len(objections) == 0 {
		return nil
	}
	names := map[string][]string{}
	for _, id := range slices.Sorted(maps.Keys(objections)) {
		names[objections[id]] = append(names[objections[id]], name(id))
	}
	var causes []string
	for cause, nodes := range names {
		causes = append(causes, strings.Join(nodes, ", ")+" "+cause)
	}
	slices.Sort(causes)
	return fmt.Errorf("the new encryption settings were not activated: %s", strings.Join(causes, "; "))
}
