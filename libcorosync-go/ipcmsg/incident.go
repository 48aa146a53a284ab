package ipcmsg

import "time"

// Incident is one entry of a node's incident history. corosync-status(8) describes the fields.
type Incident struct {
	// ID counts the incidents of one node. Another node has its own number for the same event.
	ID   uint64 `json:"id"`
	Kind string `json:"kind"`
	// Time is when the outage began, and Outage its length in milliseconds.
	Time   time.Time `json:"time"`
	Outage int64     `json:"outage_ms"`

	Cause    string   `json:"cause"`
	Summary  string   `json:"summary"`
	Evidence []string `json:"evidence"`
	// Nodes are those at which the cause lies, as far as it is known.
	Nodes []uint32 `json:"nodes"`
	// Pending is set while the node still probes the network.
	Pending bool `json:"pending"`

	Ring    string      `json:"ring"`
	Members []uint32    `json:"members"`
	Joined  []uint32    `json:"joined"`
	Left    []Departure `json:"left"`
}

// Departure is a node that has left the ring.
type Departure struct {
	Node  uint32 `json:"node"`
	Cause string `json:"cause"`
	// Returned is when it was a member again, or nil.
	Returned *time.Time `json:"returned"`
}

// The kinds of incidents.
const (
	IncidentMembership = "membership"
	IncidentStart      = "start"       // of the local daemon; the cause is that of the end of its previous run
	IncidentNearMiss   = "near-miss"   // the ring survived
	IncidentRejected   = "rejected"    // a node runs, but cannot join
	IncidentStall      = "stall"       // delivery stopped, but the membership did not change
	IncidentQuorumLoss = "quorum-loss" // of the local node; the outage is the time without quorum
)

// The causes of incidents. Later releases may add more.
const (
	CauseJoin             = "join"
	CauseCleanStop        = "clean-stop"
	CauseDaemonExit       = "daemon-exit"
	CauseAdminRemoval     = "admin-removal"
	CauseDaemonCrash      = "daemon-crash"
	CauseHostReboot       = "host-reboot"
	CausePause            = "pause"
	CauseInterfaceDown    = "interface-down"
	CausePacketLoss       = "packet-loss"
	CausePartialPartition = "partial-partition"
	CausePartition        = "partition"
	CauseMTUBlackHole     = "mtu-black-hole"
	CauseConfigMismatch   = "config-mismatch"
	CauseHighLatency      = "high-latency"
	CauseUnreliable       = "unreliable"
	CauseRelayLost        = "relay-lost"
	CauseSlowSync         = "slow-sync"
	CauseVotesChanged     = "votes-changed"
	CauseMultiple         = "multiple" // nodes left for different causes
	CauseUnknown          = "unknown"
)

// Planned reports whether a cause is an action of an administrator, and not a fault.
func Planned(cause string) bool {
	return cause == CauseJoin || cause == CauseCleanStop || cause == CauseDaemonExit || cause == CauseAdminRemoval
}

// Failure reports whether an incident is a membership change that nobody planned.
func (i *Incident) Failure() bool {
	for _, d := range i.Left {
		if !Planned(d.Cause) {
			return i.Kind == IncidentMembership
		}
	}
	return i.Kind == IncidentMembership && len(i.Left) == 0 && !Planned(i.Cause)
}

// The incident history is the file IncidentFile in the state directory. It has one JSON object per line: a header with
// "version", then the incidents, oldest first.
const (
	IncidentFile    = "incidents"
	IncidentVersion = 1
)

// ViewReqIncidents asks the local daemon for its incidents. It sends one ViewEventIncident with JSON for each, newest
// first, and an empty one at the end.
const (
	ViewReqIncidents  = 1
	ViewEventIncident = 2
)

// ViewIncidentsRequest limits the number of incidents; 0 is no limit.
type ViewIncidentsRequest struct{ Limit uint32 }

const viewIncidentsRequestSize = RequestHeaderSize + 8

// ParseViewIncidentsRequest reads the request.
func ParseViewIncidentsRequest(b []byte) (ViewIncidentsRequest, error) {
	if err := atLeast(b, viewIncidentsRequestSize, "incident request"); err != nil {
		return ViewIncidentsRequest{}, err
	}
	return ViewIncidentsRequest{Limit: getu32(b, RequestHeaderSize)}, nil
}

// Append appends the request.
func (r ViewIncidentsRequest) Append(dst []byte) []byte {
	dst = RequestHeader{ID: ViewReqIncidents, Size: viewIncidentsRequestSize}.Append(dst)
	return ne.AppendUint32(ne.AppendUint32(dst, r.Limit), 0)
}

// MutePrefix starts the cmap keys that mute health checks: MutePrefix + ID, or MutePrefix + ID + "." + node ID. The value
// (u64) is the end in seconds since 1970, or MuteForever. The daemon stores the keys and copies them to all members.
const (
	MutePrefix  = "runtime.mutes."
	MuteForever = 1<<63 - 1
	MaxMutes    = 256
)
