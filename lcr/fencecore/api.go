package fencecore

import (
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Observation is a copy of what the local member knows.
type Observation struct {
	// Self is the client that submits the changes of this process.
	Self replica.Client
	// Nodes are those of the ring.
	Nodes []uint32
	// Current is set if Entries are those of the primary.
	Quorum, Current bool
	Entries         []Entry
	// Demanded is that of the [State].
	Demanded map[uint32]fencing.Key
	// Wall is the time of day.
	Wall time.Time
	// Services has the outlooks of this node's services, by name. It may be nil unless [Executor.NeedsServices].
	Services map[string]member.Outlook
}

// Policy is the configuration. An attempt keeps its agents once it has run one.
type Policy struct {
	// Err is why the configuration cannot be read. It fails each new attempt.
	Err                                error
	Delay, StartupDelay, RetryInterval time.Duration
	// Timeout is the longest one of any agent, for any node.
	Timeout time.Duration
	// Arbitrated is set if only one half of the cluster can have quorum, so that there is no race.
	Arbitrated bool
	// Delegated is set if another cluster manager fences. The agent then only waits for its result. Elsewhere is set if that
	// result is not available on this node.
	Delegated, Elsewhere bool
	// Preferred is the node whose partition should win a race, or 0 for the lowest.
	Preferred uint32
	// Agents returns a new list of at least one way to fence a node, or an error. It is called after the startup delay.
	Agents func(target ipcmsg.NamedNode) ([]Agent, error)
}

// Agent is one way to fence a node.
type Agent struct {
	Name    string
	Retries int
	// Handle is opaque to this package.
	Handle any
}

// Action is one of [Submit], [Start], [Cancel], [Notice] and [Warning].
type Action interface{ action() }

type (
	// Submit proposes a change as [Observation.Self].
	Submit fencing.Change
	// Start runs an agent. The host passes the result to [Executor.Finished].
	Start struct {
		Run    uint64
		Agent  Agent
		Target ipcmsg.NamedNode
		// Deadline, unless 0, is when the agent must have been killed, even if this process stalls.
		Deadline time.Duration
		// Absent is for how long the target is known to have been absent. Before that it was a member for Present.
		Absent, Present time.Duration
	}
	// Cancel kills an agent. Its result is ignored.
	Cancel struct{ Run uint64 }
	// Notice is a line for the log.
	Notice string
	// Warning is a line for the log that reports a failure.
	Warning string
)

func (Submit) action()  {}
func (Start) action()   {}
func (Cancel) action()  {}
func (Notice) action()  {}
func (Warning) action() {}
