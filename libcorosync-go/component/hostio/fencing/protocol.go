package fencing

import (
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// PollInterval is how often a client that waits reads the status.
const PollInterval = 100 * time.Millisecond

// State is how far the fencing of a node has come.
type State string

// The states. Member and Unfenced are those of a node without a record.
const (
	Member    State = "member"
	Unfenced  State = "unfenced"
	Pending   State = "pending"
	Failed    State = "failed"
	Fenced    State = "fenced"
	Confirmed State = "confirmed"
	Stopped   State = "stopped"
)

// Down reports whether the node is known to have stopped.
func (s State) Down() bool { return s == Fenced || s == Confirmed || s == Stopped }

// Key identifies a record. It covers the rings of Node whose sequence numbers are below Ring.
type Key struct {
	Node uint32 `json:"node"`
	Ring uint64 `json:"ring"`
}

// Covers reports whether the record applies to the incarnation that has left.
func (k Key) Covers(a ipcmsg.Absence) bool { return k.Node == a.ID && a.Seen < k.Ring }

// Record is the replicated state for one absent node. The service answers each question with all records.
type Record struct {
	Key Key `json:"key"`
	// Seen is the latest [ipcmsg.Absence.Seen] of all requests.
	Seen   uint64 `json:"seen"`
	State  State  `json:"state"`
	Detail string `json:"detail"`
}

// Op is the kind of a change.
type Op string

// Clients send the first three, and the service's processes the others.
const (
	OpRequest  Op = "request"
	OpRetry    Op = "retry" // a request that also repeats a failed attempt at once
	OpConfirm  Op = "confirm"
	OpClaim    Op = "claim" // the sender will run the agents, unless another process does
	OpSucceed  Op = "succeed"
	OpFail     Op = "fail"
	OpWithdraw Op = "withdraw" // the node has rejoined
	OpAnnounce Op = "announce" // Detail has the settings from which the sender derives its turns in a race
)

// Change is a change of the service's state, in JSON. For a client, Key has the current ring.
type Change struct {
	Op     Op     `json:"op"`
	Key    Key    `json:"key"`
	Seen   uint64 `json:"seen"`
	Clean  bool   `json:"clean"`
	Detail string `json:"detail"`
}
