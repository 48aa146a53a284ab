package api

import (
	"path/filepath"
	"time"
)

const (
	// MaxText is the size limit of a corosync.conf that the daemons distribute, in bytes.
	MaxText = 256 << 10
	// MaxHistory is the number of files that each node keeps.
	MaxHistory = 100
	// RevisionKey is the key of corosync.conf that identifies the last transaction. The daemons set it.
	RevisionKey = "totem.config_revision"
	// UUIDKey is the optional key that tells clusters with one name apart.
	UUIDKey = "totem.cluster_uuid"
	// StepPrefix begins the summary of a transaction that only prepares a change of votes.
	StepPrefix = "prepare to "
)

// EnablePath returns the file whose existence lets peers replace the configuration file conf and its key.
func EnablePath(conf string) string { return filepath.Join(filepath.Dir(conf), "config-sync") }

// Op selects what a request does.
type Op string

// The operations. All are for root only.
const (
	OpState   Op = "state"   // returns State
	OpKey     Op = "key"     // returns State and Key
	OpHistory Op = "history" // returns History; with Request.Entry, only that entry, with its text
	OpChange  Op = "change"  // replaces the file on all members
	OpRotate  Op = "rotate"  // replaces the key on all members
	OpRetire  Op = "retire"  // makes the member Request.Node give up its files and stop; does not wait for that
	OpWitness Op = "witness" // runs Request.Witness on all members; it is not undone where it has succeeded
)

// Request is one call. A transaction gets its response when it has ended, and continues if the client exits.
type Request struct {
	Op Op `json:"op"`
	// Base is the State.Digest from which Text was derived.
	Base string `json:"base,omitempty"`
	Text []byte `json:"text,omitempty"`
	// Summary describes the change in the history.
	Summary string `json:"summary,omitempty"`
	// DryRun ends the transaction once all members have validated it.
	DryRun bool `json:"dry_run,omitempty"`
	// Force accepts all risks, and Accept those of some kinds.
	Force  bool   `json:"force,omitempty"`
	Accept []Kind `json:"accept,omitempty"`
	Node   uint32 `json:"node,omitempty"`
	Entry  string `json:"entry,omitempty"`

	Witness *WitnessTask `json:"witness,omitempty"`
}

// Outcome is how a request has ended.
type Outcome string

// The outcomes. Only Done and Uncertain can have changed anything.
const (
	Done       Outcome = "done"        // on the disks of all members; for a dry run: it would be attempted
	Unchanged  Outcome = "unchanged"   // all members have this file already
	Refused    Outcome = "refused"     // see Errors
	NeedsForce Outcome = "needs-force" // see Plan.Risks
	Reverted   Outcome = "reverted"    // the trial failed; see Errors
	Busy       Outcome = "busy"        // another change, a reload, a catch-up or a membership change interfered; retry
	Conflict   Outcome = "conflict"    // Base is out of date
	Uncertain  Outcome = "uncertain"   // interrupted during the commit; the nodes converge on the old or the new version
)

// Response is the result of a Request.
type Response struct {
	Outcome Outcome   `json:"outcome"`
	Errors  []Finding `json:"errors,omitempty"`
	Plan    *Plan     `json:"plan,omitempty"`
	// Revision is the number of the new revision, if the outcome is Done or Uncertain.
	Revision uint64  `json:"revision,omitempty"`
	State    *State  `json:"state,omitempty"`
	Key      []byte  `json:"key,omitempty"`
	History  []Entry `json:"history,omitempty"` // oldest first
}

// Kind classifies a risk.
type Kind string

// The risks.
const (
	RiskQuorum     Kind = "quorum"     // there is no quorum now, or none afterwards
	RiskVotes      Kind = "votes"      // the votes permit split brain, or tolerate fewer failures
	RiskMember     Kind = "member"     // a node would be cut off, now or at its next start
	RiskEncryption Kind = "encryption" // encryption or authentication ends
	RiskLint       Kind = "lint"       // the linter has a warning that the current file lacks
	RiskOverwrite  Kind = "overwrite"  // an edit that the administrator may not have seen would be lost

	RiskOverlap    Kind = "overlap"     // an old and a new majority could exist side by side
	RiskSplitBrain Kind = "split-brain" // two partitions could have quorum, and nothing would fence one
	RiskWatchdog   Kind = "watchdog"    // a watchdog would reset healthy nodes, or fail to fence
	RiskTimeout    Kind = "timeout"     // a timer would evict healthy nodes, or keep a ring from forming
	RiskIdentity   Kind = "identity"    // other software would take the cluster for another one
	RiskData       Kind = "data"        // a replicated service would lose its state
	RiskJobs       Kind = "jobs"        // a command under corosyncctl lock would be killed
	RiskFencing    Kind = "fencing"     // a node that may still run resources would never be fenced
	RiskReplace    Kind = "replace"     // the node would give up the cluster that it has
	RiskMTU        Kind = "mtu"         // a new node would lower the MTU of the cluster
)

// Risks lists all kinds.
var Risks = []Kind{
	RiskData, RiskEncryption, RiskFencing, RiskIdentity, RiskJobs, RiskLint, RiskMember, RiskMTU, RiskOverlap, RiskOverwrite,
	RiskQuorum, RiskReplace, RiskSplitBrain, RiskTimeout, RiskVotes, RiskWatchdog,
}

// Hazard is a risk that a file has on one machine. A change is blamed only for a Key that the previous file lacks.
type Hazard struct {
	Key string
	Finding
}

// The keys of the hazards that have further rules.
const (
	// HazardSlowDetection is also blamed on a change that lengthens the timeouts.
	HazardSlowDetection = "watchdog-short"
	// HazardPair is blamed only on a cluster that shrinks, because each new cluster passes through two nodes.
	HazardPair = "pair"
)

// Finding is an error, a risk or a warning.
type Finding struct {
	Kind Kind `json:"kind,omitempty"`
	// Nodes names the members that have reported it. It is empty if the finding concerns the whole cluster.
	Nodes []string `json:"nodes,omitempty"`
	Text  string   `json:"text"`
}

// Plan is what the members expect of a change.
type Plan struct {
	Risks    []Finding `json:"risks,omitempty"`
	Warnings []Finding `json:"warnings,omitempty"`
	// Restart lists the changed keys that take effect only after a restart.
	Restart []string `json:"restart,omitempty"`
	// Dropped lists the members that the new file omits. The change is refused until they have left; see OpRetire.
	Dropped []uint32 `json:"dropped,omitempty"`
	// Kept, for OpRetire, lists where the node will put its state.
	Kept []string `json:"kept,omitempty"`
	// Before and After are nil without votequorum.
	Before *Votes `json:"before,omitempty"`
	After  *Votes `json:"after,omitempty"`
}

// Votes is the quorum calculation for the current members.
type Votes struct {
	Expected uint32 `json:"expected"`
	Quorum   uint32 `json:"quorum"`
	Present  uint32 `json:"present"`
	Quorate  bool   `json:"quorate"`
}

// State describes the local daemon.
type State struct {
	NodeID   uint32 `json:"nodeid"`
	Path     string `json:"path"`
	KeyPath  string `json:"key_path,omitempty"` // empty if there is no key file
	Text     []byte `json:"text"`               // as of the last start, reload or transaction
	Digest   string `json:"digest"`
	Revision uint64 `json:"revision"`
	Quorate  bool   `json:"quorate"`
	Nodes    []Node `json:"nodes"`
	Enabled  bool   `json:"enabled"` // see EnablePath
	// Obstacle says why this node cannot take part in transactions, and how to proceed.
	Obstacle string `json:"obstacle,omitempty"`
	// Behind says why this node cannot catch up with a newer revision, and how to proceed.
	Behind string `json:"behind,omitempty"`
	// Fences says that the node has a fence device that stops one of two quorate partitions, as two_node needs.
	Fences bool `json:"fences,omitempty"`
}

// Node is an entry of the running nodelist.
type Node struct {
	ID     uint32 `json:"id"`
	Name   string `json:"name"`
	Votes  uint32 `json:"votes"`
	Member bool   `json:"member"`
}

// Entry is a file in the history of one node.
type Entry struct {
	// ID is the revision number. Further files with that number, such as manual edits, have the suffixes .1, .2 and so on.
	ID      string    `json:"id"`
	Time    time.Time `json:"time"`
	Author  string    `json:"author,omitempty"` // the node on which the change was requested
	Summary string    `json:"summary"`
	// Applied is false for a manual edit that was replaced before the daemon had loaded it.
	Applied bool   `json:"applied"`
	Text    []byte `json:"text,omitempty"`
}
