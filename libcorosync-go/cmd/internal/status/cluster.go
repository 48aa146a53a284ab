package status

import (
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// Cluster is the state of all nodes at one moment. Its JSON form is that of corosync-status --json,
// which corosync-status(8) describes.
type Cluster struct {
	Name      string    `json:"name"`
	Time      time.Time `json:"time"`
	Here      uint32    `json:"here"` // the node that was asked
	Transport string    `json:"transport"`
	Quorate   bool      `json:"quorate"` // as this node sees it
	// Still says that the ring stands still: no token comes. Then only this node answers.
	Still bool `json:"still"`
	// Votes are zero without votequorum.
	Votes    uint32 `json:"votes"`
	Needed   uint32 `json:"votes_needed"`
	Expected uint32 `json:"votes_expected"`

	Nodes    []*Node   `json:"nodes"`
	Groups   []Group   `json:"groups"`
	Changes  []Change  `json:"changes"` // newest first, as this node has seen them
	Findings []Finding `json:"findings"`
	Services Services  `json:"services"`

	// Health is "ok", "warning" or "critical".
	Health    string          `json:"health"`
	Device    *QuorumDevice   `json:"quorum_device"`
	Incidents []view.Incident `json:"incidents"` // the latest of the local node, newest first

	Components []Component `json:"components"`

	// Tolerance is nil without quorum, without votequorum, and while the ring is stalled.
	Tolerance *Tolerance `json:"failure_tolerance"`

	twoNode bool

	width int // of the terminal, or 0
}

// Node is a configured node.
type Node struct {
	ID   uint32 `json:"id"`
	Name string `json:"name"`
	// Member says that it is in the ring of the node that was asked.
	Member bool `json:"member"`
	// Answers says that it has told about itself. Daemons of corosync 3.1 do not. Then all that follows is
	// missing.
	Answers bool     `json:"answers"`
	Quorate bool     `json:"quorate"`
	Ring    string   `json:"ring"`
	Members []uint32 `json:"members"`

	// Rotation is the mean time between two visits of the token in milliseconds.
	Rotation float64 `json:"rotation_ms"`
	// Rates are frames a second. They need two looks, and are 0 in the first.
	Sent     float64 `json:"sent_per_second"`
	Received float64 `json:"received_per_second"`
	Again    float64 `json:"sent_again_per_second"`

	Clients []Client `json:"clients"`
	Links   []Link   `json:"links"`

	// UpgradePending names what runs a replaced executable: "corosync" and services.
	UpgradePending []string `json:"upgrade_pending"`
	UpgradeError   string   `json:"upgrade_error"` // why the last attempt failed

	ServiceProblems []ServiceProblem `json:"service_problems"`

	Version string `json:"version"`
	Votes   uint32 `json:"votes"`
	// Device is the state of the quorum device on a member; empty if there is none.
	Device string `json:"quorum_device"`
	// LeftCause and LeftAt say why and when a missing node left, if a member saw it.
	LeftCause string     `json:"left_cause"`
	LeftAt    *time.Time `json:"left_at"`

	Site string `json:"site"`

	masterWins bool // of its quorum device

	keys map[string]string
}

// Client is a program that uses the daemon of its node.
type Client struct {
	Program string `json:"program"`
	Queued  uint32 `json:"queued"` // events that it has not read
}

// Link is the way from a node to another one. Only knet measures it.
type Link struct {
	Number  int    `json:"link"`
	To      uint32 `json:"to"`
	Up      bool   `json:"up"`
	Latency uint32 `json:"latency_us"`
	MTU     uint32 `json:"mtu"`
	// Lost is the part of pings without an answer in the last minute. In the first look it is that since the daemon began, and 0 if the
	// link was down meanwhile.
	Lost  float64 `json:"lost"`
	Downs uint32  `json:"downs"` // how often it went down

	roundTrip    uint32 // of the last few seconds, in microseconds; 0 before release 0.4.0
	pings, pongs uint64
	lately       bool // Lost is that of the last looks
	measured     bool // by the daemon
}

// Group is a process group.
type Group struct {
	Name    string   `json:"name"`
	Members []Member `json:"members"`
}

// Member is a process in a group.
type Member struct {
	Node    uint32 `json:"node"`
	Process uint32 `json:"process"`
}

// Change is a ring that was formed.
type Change struct {
	Time    time.Time `json:"time"`
	Ring    string    `json:"ring"`
	Members []uint32  `json:"members"`
	Joined  []uint32  `json:"joined"`
	Left    []uint32  `json:"left"`
	Took    float64   `json:"took_ms"` // for so long there was no ring
	Reason  string    `json:"reason"`
}

// Node returns a node, or nil.
func (c *Cluster) Node(id uint32) *Node {
	for _, n := range c.Nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// key returns a key of the local node.
func (c *Cluster) key(name string) string {
	if here := c.Node(c.Here); here != nil {
		return here.keys[name]
	}
	return ""
}

// sortedKeys returns the keys with one of some prefixes. In a large cluster, nearly all others describe links.
func (n *Node) sortedKeys(prefixes ...string) (keys []string) {
	for key := range n.keys {
		if slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(key, p) }) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// nodesBy groups the nodes by a text, in the order of first appearance. It skips those whose text is empty.
func (c *Cluster) nodesBy(text func(*Node) string) iter.Seq2[string, []uint32] {
	return func(yield func(string, []uint32) bool) {
		var order []string
		groups := map[string][]uint32{}
		for _, n := range c.Nodes {
			if t := text(n); t != "" {
				if groups[t] == nil {
					order = append(order, t)
				}
				groups[t] = append(groups[t], n.ID)
			}
		}
		for _, t := range order {
			if !yield(t, groups[t]) {
				return
			}
		}
	}
}

func (c *Cluster) members() (count int) {
	for _, n := range c.Nodes {
		if n.Member {
			count++
		}
	}
	return count
}

// name is how people call a node.
func (c *Cluster) name(id uint32) string {
	if n := c.Node(id); n != nil && n.Name != "" {
		return n.Name
	}
	return "node " + decimal(id)
}
