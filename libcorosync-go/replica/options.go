package replica

import (
	"io"
	"time"
)

// Options enable protocol 2. See docs/replication.md.
type Options struct {
	// Env is required.
	Env Env
	// Log, optional, makes the state durable. All holders then confirm each change, so the member needs no [Machine.Safe].
	Log Log
	// Ephemeral is for a state that dies with its clients. It never waits for a node.
	Ephemeral bool
	// Leases, optional, implies Ephemeral. The clients of a departed member then stay in the state until [Machine.Expire].
	Leases Leases
}

// Env is what protocol 2 needs besides the [Host]. Its methods may block, and must not call the machine.
type Env interface {
	// ReadRecord returns this node's record, which its processes share. WriteRecord returns when the record is on disk.
	ReadRecord() (Record, error)
	WriteRecord(Record) error
	// SetAside saves the snapshot of a diverged history, which is about to be replaced.
	SetAside(snapshot io.Reader) error
	// Now is the wall clock. Only the fencing tokens of an ephemeral state depend on it.
	Now() time.Time
	// Established reports a new primary.
	Established(Outcome)
}

// Outcome describes how a primary came about.
type Outcome struct {
	// Forced: an administrator has overridden the rule.
	Forced bool
	// Lost: no copy of the latest history has survived. Empty: nor has an older one.
	Lost, Empty bool
	// UnknownLeases: a node may hold a lease that this history does not know. No change is applied until [Machine.Resume].
	// Outsiders: that node may be outside the ring, so that it has not been told.
	UnknownLeases, Outsiders bool
	// Continuous: there has been no primary without this member since its last one.
	Continuous bool
}

// Log stores the history. Its methods do not wait; the host calls [Machine.Stored] as they complete, in their order.
type Log interface {
	// Append adds a record for [Machine.Replay].
	Append(record []byte)
	// Reset atomically replaces the whole log by an image for [Machine.Restore]. It may read the image on any goroutine.
	Reset(image io.Reader)
}

// Heartbeat renews the lease of a member.
type Heartbeat struct {
	// Sent is a reading of the sender's monotonic clock. The lease ends Duration later.
	Sent, Duration time.Duration
}

// Leases keeps the time for a machine with leases.
type Leases interface {
	// Heartbeat returns one to be sent now.
	Heartbeat() Heartbeat
	// Heard reports the delivery of any member's heartbeat.
	Heard(from Member, duration time.Duration)
	// Renewed reports that all members of the primary will hear this member's heartbeat.
	Renewed(Heartbeat)
	// Superseded reports that the primary may not know what this member's clients own.
	Superseded()
}

// NewWith returns a member with an empty state that speaks protocol 2, and protocol 1 while another member needs that.
func NewWith(self Member, state State, host Host, o Options) *Machine {
	m := New(self, state, host)
	o.Ephemeral = o.Ephemeral || o.Leases != nil
	m.options = o
	return m
}
