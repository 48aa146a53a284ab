package ipcmsg

// FenceService is the name of the fencing service. Fencing is configured if FenceKey exists.
const (
	FenceService = "corosync_fence"
	FenceKey     = "service." + FenceService + ".program"
)

// Requests of the view service for fencing. Their bodies are JSON.
const (
	// ViewReqAbsences has no body, and its response has [Absences].
	ViewReqAbsences = 2
	// ViewReqFenceResult adds a [FenceResult] to the incident history. Only root may send it.
	ViewReqFenceResult = 3
)

// Absences divides the nodelist into the members of the current ring and the other nodes.
type Absences struct {
	Ring    uint64      `json:"ring"`
	Members []NamedNode `json:"members"`
	Absent  []Absence   `json:"absent"`
}

// NamedNode is an entry of the nodelist. Name may be empty.
type NamedNode struct {
	ID   uint32 `json:"id"`
	Name string `json:"name"`
}

// Absence is what the local daemon knows about a node outside its ring.
type Absence struct {
	NamedNode
	// Seen is the sequence number of the last ring that had the node, or 0 if there was none since the daemon started.
	Seen uint64 `json:"seen"`
	// Clean is set if the node left that ring with an orderly shutdown.
	Clean bool `json:"clean"`
}

// IncidentFencing is the kind of an incident that records a [FenceResult].
const IncidentFencing = "fencing"

// The causes of such incidents.
const (
	CauseFenced         = "fenced"
	CauseFenceFailed    = "fence-failed"
	CauseFenceConfirmed = "fence-confirmed"
)

// FenceResult is the outcome of an attempt to fence a node.
type FenceResult struct {
	Node uint32 `json:"node"`
	// Ring is the one in which fencing was requested.
	Ring   uint64 `json:"ring"`
	Cause  string `json:"cause"`
	Detail string `json:"detail"`
}
