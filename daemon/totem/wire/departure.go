package wire

import "github.com/corosync-go/corosync/daemon/totem"

// Departure says why a node leaves. It follows a JOIN whose last failed entry is the sender. Upstream skips it.
//
//	0      u32  magic  "BYE1"
//	4      u8   reason
//	5      u32  node that requested it, or 0
//
// After a clean stop that JOIN is a LEAVE. Otherwise it keeps the sender's ID in the header, like the JOIN of a node that
// has failed to receive, so that every receiver logs a failure.
type Departure struct {
	Reason DepartureReason
	By     totem.NodeID
}

// DepartureReason is the reason in a [Departure]. Receivers treat unknown values as DepartureUnstated.
type DepartureReason uint8

// The reasons.
const (
	DepartureUnstated    DepartureReason = iota // a LEAVE of upstream or of release 06049e7
	DepartureStopped                            // by a signal or a client
	DepartureCrashed                            // sent by the crash notifier
	DepartureKilled                             // by corosync_cfg_kill_node
	DepartureStaleConfig                        // a member has a higher config_version
	DepartureFatal                              // the daemon has logged an error and exited
)

const (
	departureMagic = 0x42594531
	departureLen   = 9
)

// Append appends the departure to a JOIN.
func (d Departure) Append(dst []byte) []byte {
	return append32(append(append32(dst, departureMagic, false), byte(d.Reason)), uint32(d.By), false)
}

// Departure returns the node that leaves with frame, which j was parsed from, and its reason. It returns 0 for an ordinary JOIN.
func (j *Join) Departure(frame []byte) (totem.NodeID, Departure) {
	rest := frame[JoinLen+4*(len(j.Proc)+len(j.Failed)):]
	if len(rest) < departureLen || u32(rest, j.Foreign) != departureMagic || len(j.Failed) == 0 {
		return j.Leaver(), Departure{}
	}
	return j.Failed[len(j.Failed)-1], Departure{DepartureReason(rest[4]), totem.NodeID(u32(rest[5:], j.Foreign))}
}
