package ipcmsg

// CensusKey is a key that exists only in responses of the view service, and only if a pattern equals it. Its value is a
// [Census] in JSON.
const CensusKey = "census"

// Census reports which services have durable files on a node.
type Census struct {
	// Stored lists the services by the names of their directories, without the node ID.
	Stored []string `json:"stored,omitempty"`
	// Unreadable is set if the state directory could not be read in time.
	Unreadable bool `json:"unreadable,omitempty"`
	// Legacy lists the members that have not announced the view service, so they may never respond.
	Legacy []uint32 `json:"legacy,omitempty"`
}
