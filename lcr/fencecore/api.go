package fencecore

import (
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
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
}

// Policy is the configuration. An attempt keeps the one with which it began.
type Policy struct {
	// Err is why the configuration cannot be read. It fails each attempt.
	Err                                error
	Delay, StartupDelay, RetryInterval time.Duration
	// Preferred is the node whose partition should win a race, or 0 for the lowest.
	Preferred uint32
	// Agents returns at least one way to fence a node, or an error. It is called after the startup delay.
	Agents func(target ipcmsg.NamedNode) ([]Agent, error)
}

// Agent is one way to fence a node.
type Agent struct {
	Name    string
	Retries int
	// Delegated is set for another cluster manager, whose own delays decide a race.
	Delegated bool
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
		// Absent is for how long the target is known to have been absent.
		Absent time.Duration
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
