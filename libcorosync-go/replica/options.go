package replica

import (
	"cmp"
	"io"
	"time"
)

// Options enable protocol 2, and with a Store protocol 3. See docs/replication.md.
type Options struct {
	// Env is required.
	Env Env
	// Log, optional, makes the state durable. The member then works without [Machine.Safe] too, but each change waits for the
	// disks of all holders.
	Log Log
	// Ephemeral is for a state that dies with its clients. It waits for a node only in a ring that is [Machine.Contested].
	Ephemeral bool
	// Leases, optional, implies Ephemeral. The clients of a departed member then stay in the state until [Machine.Expire].
	Leases Leases

	// Store, optional, replaces ReadRecord, WriteRecord and SetAside of Env. It needs [Machine.Opened].
	// The rest applies only with it.
	Store Store
	// Cluster is the name of the cluster, and UUID its optional totem.cluster_uuid.
	Cluster string
	UUID    string
	Limits  Limits
	// UnreadLog says that this node has a durable state on disk, although Log is nil.
	UnreadLog bool
	// Version is that of the service. [Machine.Pause] requires the same on all members.
	Version string
}

// Store keeps all but the log. Its methods do not wait; the host calls [Machine.Completed] for each call, in their order.
// If one fails, the member must exit.
type Store interface {
	// Load reads this node's record, which its processes share.
	Load()
	// Save writes the record, unless another process has written a later one.
	Save(Record)
	// SaveSnapshot keeps a state that has diverged. SaveChanges keeps changes that the primary lacks, and that this member has
	// not applied. Both may read on any goroutine.
	SaveSnapshot(io.Reader)
	SaveChanges(io.Reader)
}

// Limits are in bytes. Zero selects the default.
type Limits struct {
	// CatchUp bounds the applied changes that are kept for a node that is absent. If the Log has a method Size that
	// returns its bytes as an int, a large state keeps up to four times as much.
	CatchUp int
	// Unstored bounds the records that wait for the disk. Beyond it, they are replaced by an image once the disk responds.
	Unstored int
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
	// Unverified: too few copies are intact to prove that the latest one has all acknowledged changes.
	Unverified bool
	// UnknownLeases: a node may hold a lease that this history does not know. No change is applied until [Machine.Resume].
	// Outsiders: that node may have no member, so that it has not been told.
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

// NewWith returns a member with an empty state that speaks the latest protocol that its options and the other members allow.
func NewWith(self Member, state State, host Host, o Options) *Machine {
	m := New(self, state, host)
	o.Ephemeral = o.Ephemeral || o.Leases != nil
	o.Limits = Limits{CatchUp: cmp.Or(o.Limits.CatchUp, defaultCatchUp), Unstored: cmp.Or(o.Limits.Unstored, defaultUnstored)}
	if m.options = o; o.Store != nil {
		m.recent.limit = o.Limits.CatchUp
	}
	m.own = m.ownProtocol()
	return m
}
