package sim

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Plan is what a seed decides before the run. Its text form is in text.go.
type Plan struct {
	// Seed decides what chance decides during the run: delays and losses of single frames, what clients do.
	Seed  uint64
	Nodes int
	// Lasting replaces all other fields by the scenario that make compare has for Seed.
	Lasting bool
	// Transport is totem.transport; udpu if empty.
	Transport string
	// Links is the number of links that the configuration has, with knet; 1 if it is 0.
	Links int
	// Gone is how many links, from 0 on, the configuration has no more.
	Gone int
	// Key is the number of the key that knet encrypts with; 0 is none.
	Key int
	// Without is a node that the configuration does not have; 0 is none.
	Without int
	// TokenMs is totem.token of each node; most plans have one value for all.
	TokenMs []int
	// Coefficient is token_coefficient. TokenMs includes its share.
	Coefficient int
	// Rates are the speeds of the nodes' clocks.
	Rates []float64
	// Own are settings of the section totem that single nodes have, such as "netmtu: 900; max_messages: 3"; by node.
	Own []string
	// Foreign are the nodes whose control frames and recovered messages are written in the other byte order.
	Foreign []int
	// CRules are the nodes that follow the C daemon's rules where ours differ.
	CRules []int
	// Guardians says that daemons of ours have one, see package guardian.
	Guardians bool
	// ReplaceEvery is how often a new daemon takes the place of one that runs; 0 is never.
	ReplaceEvery time.Duration
	// Buggify is how often a rare path is taken without need, at the places that the seed selects.
	Buggify float64
	// Late is how late processes come to timers and frames at most.
	Late time.Duration

	// Trouble is how long faults occur.
	Trouble time.Duration
	// FaultEvery is the mean time from one fault to the next, FaultFor the mean duration of one that ends by itself.
	FaultEvery, FaultFor time.Duration
	// Faults are the weights of the kinds; absent ones do not occur. New makes the Story of them if there is none.
	Faults map[string]float64
	Story  []Fault
	// During are lasting or passing faults of the catalogue, and Traffic is what is sent meanwhile to measure availability.
	During   []fault.Fault
	Scenario ScenarioPlan
	Traffic  faults.Traffic
	// Event, if it has a name, happens instead.
	Event EventPlan
	// Calm and Rough are the network at rest and in bad times.
	Calm, Rough simnet.Conditions
	// Sites has the site of each node, and Distance is the further delay between two sites.
	Sites    []int
	Distance time.Duration
	// ColdStart starts all nodes at once.
	ColdStart bool

	// Clients is the number of slots for clients on a node, Groups that of process groups.
	Clients, Groups  int
	ClientStep       time.Duration
	Burst            int
	Leave, Die, Slow float64
	SlowFor          time.Duration
	Reuse            bool
	MaxSize          int // of most messages
	Large            float64
	LargeSize        int
	SpyEvery         time.Duration
	// SafeEvery makes every so many messages of a client or observer safe; 0 is none.
	SafeEvery int
	// Maps makes clients change and follow the configuration map.
	Maps bool

	StartSeq                   uint32
	StoredSeq                  uint64
	WaitForAll, AutoTieBreaker bool
	TwoNode                    bool
	// Votes has the votes of each node, if they differ. DeviceVotes are those of a qdevice.
	Votes       []int
	DeviceVotes int
	// Device is the algorithm of that qdevice, if it runs.
	Device string
	// LastManStandingMs is the window of last_man_standing. Expected is expected_votes, with allow_downscale.
	LastManStandingMs, Expected int
	CancelHold                  bool
	// Impostor is set by a clone that the other nodes may take for its original.
	Impostor bool
	// OldDisk lets nodes come back without their ring id, or with an old one.
	OldDisk                 bool
	WindowSize, MaxMessages int
	NetMTU                  int
	MissCount               int
	SendJoinMs              int
	Heartbeat               int
	SilenceMs               int
	NoQuarantine            bool

	// Service, if it has a state, adds a replicated service.
	Service ServicePlan
	// Unlisted are spare hosts outside the nodelist. Unloaded nodes do not run the service, and OldRelease nodes run it with
	// protocol 2 and blocking writes.
	Unlisted, Unloaded, OldRelease []int
}

// maxLinks is how many links the hosts are on, whatever their configurations say.
const maxLinks = 3

// pick is one of the values.
func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// between is a duration, evenly distributed on a logarithmic scale.
func between(r *rand.Rand, lo, hi time.Duration) time.Duration {
	return time.Duration(float64(lo) * math.Pow(float64(hi)/float64(lo), r.Float64()))
}

// size is the size of the next message of a client, in bytes.
func (p *Plan) size(r *rand.Rand) int {
	if r.Float64() < p.Large {
		return p.LargeSize/2 + r.IntN(p.LargeSize/2)
	}
	return headSize + r.IntN(p.MaxSize)
}

// conf is the configuration file of a node.
func (p *Plan) conf(id totem.NodeID) string {
	var b strings.Builder
	fmt.Fprintf(&b, "totem {\n  version: 2\n  cluster_name: sim\n  transport: %s\n  token: %d\n  token_coefficient: %d\n",
		cmp.Or(p.Transport, "udpu"), p.TokenMs[id-1]-p.tokenShareMs(), p.Coefficient)
	if p.Key > 0 {
		fmt.Fprintf(&b, "  crypto_cipher: aes256\n  crypto_hash: sha256\n  key: %s\n", strings.Repeat(string(rune('a'+p.Key)), 128))
	}
	if p.NoQuarantine {
		b.WriteString("  quarantine: off\n")
	}
	if p.CancelHold {
		b.WriteString("  cancel_token_hold_on_retransmit: yes\n")
	}
	own := ""
	if int(id) <= len(p.Own) {
		own = p.Own[id-1]
	}
	if p.Service.State != "" && !strings.Contains(own, "seqno_unchanged_const") {
		b.WriteString("  seqno_unchanged_const: 4\n") // idle rotations would take most of the CPU time
	}
	for _, s := range []struct {
		key   string
		value int
	}{
		{"window_size", p.WindowSize}, {"max_messages", p.MaxMessages}, {"netmtu", p.NetMTU}, {"miss_count_const", p.MissCount},
		{"send_join", p.SendJoinMs}, {"heartbeat_failures_allowed", p.Heartbeat},
		{"silence_timeout", p.SilenceMs},
	} {
		if s.value > 0 && !strings.Contains(own, s.key+":") {
			fmt.Fprintf(&b, "  %s: %d\n", s.key, s.value)
		}
	}
	for _, line := range strings.Split(own, ";") {
		fmt.Fprintf(&b, "  %s\n", strings.TrimSpace(line))
	}
	b.WriteString("}\nquorum {\n  provider: corosync_votequorum\n")
	if p.WaitForAll {
		b.WriteString("  wait_for_all: 1\n")
	}
	if p.AutoTieBreaker {
		b.WriteString("  auto_tie_breaker: 1\n")
	}
	p.quorumConf(&b)
	b.WriteString("}\nnodelist {\n")
	for i := range p.Nodes {
		if !p.lists(i + 1) {
			continue
		}
		fmt.Fprintf(&b, "  node {\n    name: node%d\n    nodeid: %d\n", i+1, i+1)
		if i < len(p.Votes) {
			fmt.Fprintf(&b, "    quorum_votes: %d\n", p.Votes[i])
		}
		for link := p.Gone; link < max(p.Links, 1); link++ {
			fmt.Fprintf(&b, "    ring%d_addr: %v\n", link, addrOf(totem.NodeID(i+1), link))
		}
		b.WriteString("  }\n")
	}
	b.WriteString("}\n")
	return b.String()
}

// lists reports whether the nodelist has a node.
func (p *Plan) lists(id int) bool { return id != p.Without && !slices.Contains(p.Unlisted, id) }

// listed returns the length of the nodelist, including Without.
func (p *Plan) listed() int { return p.Nodes - len(p.Unlisted) }

// normalize fills in what a plan that was written by hand leaves out.
func (p *Plan) normalize() {
	p.Nodes = min(max(p.Nodes, 1), totem.MaxNodes)
	for len(p.TokenMs) < p.Nodes {
		p.TokenMs = append(p.TokenMs, slices.Concat(p.TokenMs, []int{1000})[0])
	}
	for len(p.Rates) < p.Nodes {
		p.Rates = append(p.Rates, 1)
	}
	p.TokenMs, p.Rates = p.TokenMs[:p.Nodes], p.Rates[:p.Nodes]
	p.Groups, p.Burst, p.MaxSize, p.LargeSize = max(p.Groups, 1), max(p.Burst, 1), max(p.MaxSize, 1), max(p.LargeSize, 2*headSize)
	for _, d := range []*time.Duration{&p.ClientStep, &p.SpyEvery} {
		if *d <= 0 {
			*d = time.Hour
		}
	}
}

// Timeouts of a node with this token timeout, as the configuration derives them.
func consensusOf(tokenMs int) time.Duration {
	return time.Duration(tokenMs) * time.Millisecond * 12 / 10
}

// Bound is the time that a cluster may need to become one synchronised ring after the last fault. The worst case:
//
//  1. Every node has to lose its token first.
//  2. Each node then is a ring of its own. They find each other one after the other, by MERGE_DETECT.
//  3. Each time a node has just begun anew, so the consensus runs out.
func (p *Plan) Bound() time.Duration {
	slow := 1.0
	token := 0
	for i, t := range p.TokenMs {
		token = max(token, t)
		slow = max(slow, 1/p.Rates[i])
	}
	t := time.Duration(token) * time.Millisecond
	wait := 200*time.Millisecond + time.Duration(p.SendJoinMs)*time.Millisecond + 4*p.Late
	if len(p.Own) > 0 {
		wait += 1200 * time.Millisecond // the longest merge and send_join of ownSettings
	}
	// What is synchronised, and what was queued meanwhile, takes rotations.
	rotation := time.Duration(p.Nodes) * (p.Calm.Delay + p.Calm.Jitter + p.Late + p.Distance)
	return time.Duration(float64(t+2*consensusOf(token)+wait)*slow*float64(2+bitsOf(p.Nodes))) + (60+p.backlog())*rotation
}

// backlog is how many rotations it takes at most to send what the clients of a node have queued.
func (p *Plan) backlog() time.Duration {
	mtu, visit, perRotation := 1500, 17, 50
	if p.NetMTU > 0 {
		mtu = p.NetMTU
	}
	if p.WindowSize > 0 {
		visit, perRotation = p.MaxMessages, p.WindowSize
	}
	if len(p.Own) > 0 {
		mtu, visit, perRotation = min(mtu, 250), min(visit, 3), min(perRotation, 20) // the least of ownSettings
	}
	frames := window * p.Clients * (p.MaxSize/(mtu-100) + 1)
	return time.Duration(frames / max(1, min(visit, perRotation/p.Nodes)))
}

func bitsOf(n int) (b int) {
	for ; n > 0; n >>= 1 {
		b++
	}
	return b
}
