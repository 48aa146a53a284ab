package config

import (
	"fmt"
	"net/netip"
	"os"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// Limits of the cluster, those of corosync 3.1.
const (
	MaxLinks      = 8     // INTERFACE_MAX
	maxKnetNode   = 65536 // node ids of knet are below it (KNET_MAX_HOST)
	DefaultPort   = 5405
	KnetMaxPacket = 65536 // net MTU with knet, bytes
	UDPNetMTU     = 1500  // net MTU with udp and udpu, bytes
	keyMinBytes   = 128
	keyMaxBytes   = 4096
	maxLinkMode   = 63 // longest link_mode text
)

// Transport is the value of totem.transport.
type Transport string

// The transports.
const (
	Knet Transport = "knet"
	UDPU Transport = "udpu"
	UDP  Transport = "udp"
)

// Config is everything that the daemon takes from its configuration at start,
// checked and with defaults filled in.
type Config struct {
	Path string `handover:"Path"` // of corosync.conf
	// Interfaces names the readers of the configuration, see Combine; "" is that of corosync.conf.
	Interfaces string `handover:"Interfaces"`
	// Text is the file as of the last start or reload; empty if it is not known.
	Text []byte `handover:"Text,optional"`

	Totem   Totem          `handover:"Totem"`
	Crypto  Crypto         `handover:"Crypto"`
	Links   [MaxLinks]Link `handover:"Links"`
	Nodes   []Node         `handover:"Nodes"`   // nodelist, by index
	LocalNo int            `handover:"LocalNo"` // index of this node in the nodelist, -1 if it is not there
	NodeID  uint32         `handover:"NodeID"`  // of this node; 0 only in a configuration that fails Validate
	System  System         `handover:"System"`
	Quorum  Quorum         `handover:"Quorum"`

	// Warnings are to be logged by MAIN after a successful read.
	Warnings []string `handover:"Warnings"`

	env    Env
	origin Origin `handover:"origin"`
}

// Totem are the parameters of the protocol, all derived values included.
type Totem struct {
	Version       uint32    `handover:"Version"`
	ConfigVersion uint64    `handover:"ConfigVersion"`
	ClusterName   string    `handover:"ClusterName"`
	Transport     Transport `handover:"Transport"`
	IPVersion     string    `handover:"IPVersion"` // ipv4 ipv6 ipv4-6 ipv6-4
	LinkMode      string    `handover:"LinkMode"`  // passive active rr
	NetMTU        uint32    `handover:"NetMTU"`    // bytes
	Threads       uint32    `handover:"Threads"`
	Broadcast     bool      `handover:"Broadcast"` // udp
	DSCP          uint8     `handover:"DSCP"`      // ip_dscp, 0..63; 0 leaves it to the transport

	ClearNodeHighBit bool `handover:"ClearNodeHighBit"`

	Params `handover:"Params"`
}

// Params are the parameters that can change while the daemon runs. Times are in
// ms as in the file; use the methods for time.Duration.
type Params struct {
	TokenMs           uint32 `handover:"TokenMs"`         // in use: with the coefficient for the number of nodes
	TokenWarningPct   uint32 `handover:"TokenWarningPct"` // percent of TokenMs; 0 off
	TokenRetransmitMs uint32 `handover:"TokenRetransmitMs"`
	TokenRetransmits  uint32 `handover:"TokenRetransmits"` // token_retransmits_before_loss_const
	HoldMs            uint32 `handover:"HoldMs"`
	JoinMs            uint32 `handover:"JoinMs"`
	SendJoinMs        uint32 `handover:"SendJoinMs"` // upper bound of a random delay; 0 off
	ConsensusMs       uint32 `handover:"ConsensusMs"`
	MergeMs           uint32 `handover:"MergeMs"`
	SilenceMs         uint32 `handover:"SilenceMs"` // in use, see leastSilenceMs; 0 off
	DowncheckMs       uint32 `handover:"DowncheckMs"`
	MaxNetworkDelayMs uint32 `handover:"MaxNetworkDelayMs"`
	FailRecvRotations uint32 `handover:"FailRecvRotations"`
	SeqnoUnchanged    uint32 `handover:"SeqnoUnchanged"`    // rotations
	HeartbeatFailures uint32 `handover:"HeartbeatFailures"` // 0 off
	WindowMsgs        uint32 `handover:"WindowMsgs"`        // per rotation, all nodes
	MaxMsgs           uint32 `handover:"MaxMsgs"`           // per rotation, one node
	// WindowSet and MaxMsgsSet say that the file has them.
	WindowSet           bool   `handover:"WindowSet"`
	MaxMsgsSet          bool   `handover:"MaxMsgsSet"`
	MissCount           uint32 `handover:"MissCount"`
	BlockUnlistedIPs    uint32 `handover:"BlockUnlistedIPs"`    // 0 or 1
	CancelHoldOnRetrans uint32 `handover:"CancelHoldOnRetrans"` // 0 or 1
	// NoUDPSegmentation is set by udp_segmentation: off.
	NoUDPSegmentation bool `handover:"NoUDPSegmentation,optional"`
	// NoQuarantine is set by quarantine: off.
	NoQuarantine bool `handover:"NoQuarantine,optional"`
	// NoShortcuts is set by token_shortcuts: off.
	NoShortcuts bool `handover:"NoShortcuts,optional"`
	// SeqnoUnchangedSet says that the file has seqno_unchanged_const.
	SeqnoUnchangedSet bool `handover:"-"`

	KnetPMTUDIntervalS       uint32 `handover:"KnetPMTUDIntervalS"`
	KnetMTU                  uint32 `handover:"KnetMTU"`                  // bytes; 0 automatic
	KnetCompressionModel     string `handover:"KnetCompressionModel"`     // none, zlib, ...
	KnetCompressionThreshold uint32 `handover:"KnetCompressionThreshold"` // bytes; 0 default of knet
	KnetCompressionLevel     int32  `handover:"KnetCompressionLevel"`
}

func ms(n uint32) time.Duration { return time.Duration(n) * time.Millisecond }

// Token is the time without token until it is declared lost.
func (p *Params) Token() time.Duration { return ms(p.TokenMs) }

// TokenWarning is the time after which a late token is logged; 0 is never.
func (p *Params) TokenWarning() time.Duration {
	return ms(uint32(uint64(p.TokenMs) * uint64(p.TokenWarningPct) / 100))
}

// TokenRetransmit is the time after which the token is sent again.
func (p *Params) TokenRetransmit() time.Duration { return ms(p.TokenRetransmitMs) }

// Hold is how long the representative keeps the token of an idle ring.
func (p *Params) Hold() time.Duration { return ms(p.HoldMs) }

// Join is the interval of join messages.
func (p *Params) Join() time.Duration { return ms(p.JoinMs) }

// SendJoin bounds the random delay before a join message.
func (p *Params) SendJoin() time.Duration { return ms(p.SendJoinMs) }

// Consensus is the time to wait for agreement on a membership.
func (p *Params) Consensus() time.Duration { return ms(p.ConsensusMs) }

// Merge is the interval of merge detection.
func (p *Params) Merge() time.Duration { return ms(p.MergeMs) }

// Silence is the time without a sign of life until a member counts as dead; 0 leaves that to Token and Consensus.
func (p *Params) Silence() time.Duration { return ms(p.SilenceMs) }

// Notice is the longest time until the other nodes know that one has died, as long as no further one dies.
func (p *Params) Notice() time.Duration {
	longest := p.Token() + p.Consensus()
	if p.SilenceMs > 0 {
		longest = min(longest, p.Silence()*13/10) // it counts from when a held token is overdue
	}
	return longest
}

// Downcheck is the interval of interface checks.
func (p *Params) Downcheck() time.Duration { return ms(p.DowncheckMs) }

// MaxNetworkDelay is used for the heartbeat timeout.
func (p *Params) MaxNetworkDelay() time.Duration { return ms(p.MaxNetworkDelayMs) }

// Crypto is the protection of the knet transport.
type Crypto struct {
	Model  string `handover:"Model"`  // nss openssl
	Cipher string `handover:"Cipher"` // none aes128 aes192 aes256
	Hash   string `handover:"Hash"`   // none md5 sha1 sha256 sha384 sha512
	Key    []byte `handover:"Key"`    // 128..4096 bytes; nil if Cipher and Hash are none
}

// Enabled says whether frames are protected.
func (c *Crypto) Enabled() bool { return c.Cipher != "none" || c.Hash != "none" }

// Equal compares two settings, key included.
func (c *Crypto) Equal(o *Crypto) bool {
	return c.Model == o.Model && c.Cipher == o.Cipher && c.Hash == o.Hash && string(c.Key) == string(o.Key)
}

// Link is one link of this node and its members.
type Link struct {
	Configured bool       `handover:"Configured"`
	Bind       netip.Addr `handover:"Bind"`  // local address or network to bind to (bindnetaddr)
	Local      netip.Addr `handover:"Local"` // this node's address from the nodelist
	Mcast      netip.Addr `handover:"Mcast"` // udp
	Port       uint16     `handover:"Port"`
	TTL        uint8      `handover:"TTL"`
	Members    []Member   `handover:"Members"` // in the byte order of their keys

	Priority       uint8  `handover:"Priority"`
	PingIntervalMs uint32 `handover:"PingIntervalMs"`
	PingTimeoutMs  uint32 `handover:"PingTimeoutMs"`
	PingPrecision  uint32 `handover:"PingPrecision"`
	PongCount      uint32 `handover:"PongCount"`
	KnetTransport  string `handover:"KnetTransport"` // udp sctp
}

// PingInterval is the interval of knet pings.
func (l *Link) PingInterval() time.Duration { return ms(l.PingIntervalMs) }

// PingTimeout is the time without pong until a knet link is down.
func (l *Link) PingTimeout() time.Duration { return ms(l.PingTimeoutMs) }

// Member is an address of a node on one link. NodeID is 0 for members of an
// old-style interface section.
type Member struct {
	NodeID uint32     `handover:"NodeID"`
	Addr   netip.Addr `handover:"Addr"`
}

// Node is one entry of the nodelist.
type Node struct {
	Pos    int              `handover:"Pos"` // index in nodelist.node.N
	NodeID uint32           `handover:"NodeID"`
	Name   string           `handover:"Name"`
	Votes  uint32           `handover:"Votes"`
	Addrs  [MaxLinks]string `handover:"Addrs"` // as written
}

// System is the section of that name.
type System struct {
	IPCType             string `handover:"IPCType"` // native shm socket
	SchedRR             bool   `handover:"SchedRR"`
	Priority            string `handover:"Priority"`         // max, min, a number; "" for unset
	MoveToRootCgroup    string `handover:"MoveToRootCgroup"` // yes no auto
	KnetHandleFallback  bool   `handover:"KnetHandleFallback"`
	StateDir            string `handover:"StateDir"`
	WatchdogDevice      string `handover:"WatchdogDevice"` // "" or off: none
	WatchdogTimeoutSecs uint32 `handover:"WatchdogTimeoutSecs"`
}

// Quorum has the keys of that section that daemon/node needs. The engines read theirs from the map.
type Quorum struct {
	Provider string `handover:"Provider"` // "" for none
	Device   string `handover:"Device"`   // device.model, "" for none
	TwoNode  bool   `handover:"TwoNode,optional"`
}

// Votequorum is the provider that is built in.
const Votequorum = "corosync_votequorum"

// Outside is the name of a provider that is a program beside the daemon, or "".
func (q Quorum) Outside() string {
	if q.Provider == Votequorum {
		return ""
	}
	return q.Provider
}

// DefaultStateDir is the state directory if neither system.state_dir nor STATE_DIRECTORY is set.
const DefaultStateDir = "/var/lib/corosync"

// Uint32 keys with their default and field. The order is that in which values
// depend on each other.
type param struct {
	key   string // below totem.
	zero  bool   // 0 is a value
	def   func(p *Params, members int) uint32
	field func(*Params) *uint32
}

func fixed(n uint32) func(*Params, int) uint32 { return func(*Params, int) uint32 { return n } }

var params = []param{
	{"token_retransmits_before_loss_const", false, fixed(4), func(p *Params) *uint32 { return &p.TokenRetransmits }},
	{"token", false, fixed(3000), func(p *Params) *uint32 { return &p.TokenMs }},
	{"token_warning", true, fixed(75), func(p *Params) *uint32 { return &p.TokenWarningPct }},
	{"max_network_delay", false, fixed(50), func(p *Params) *uint32 { return &p.MaxNetworkDelayMs }},
	{"window_size", false, fixed(50), func(p *Params) *uint32 { return &p.WindowMsgs }},
	{"max_messages", false, fixed(17), func(p *Params) *uint32 { return &p.MaxMsgs }},
	{"miss_count_const", false, fixed(5), func(p *Params) *uint32 { return &p.MissCount }},
	{"knet_pmtud_interval", false, fixed(30), func(p *Params) *uint32 { return &p.KnetPMTUDIntervalS }},
	{"knet_mtu", false, fixed(0), func(p *Params) *uint32 { return &p.KnetMTU }},
	{"token_retransmit", false, func(p *Params, _ int) uint32 {
		return clampMs(float64(p.TokenMs) / (float64(p.TokenRetransmits) + 0.2))
	}, func(p *Params) *uint32 { return &p.TokenRetransmitMs }},
	{"hold", false, func(p *Params, _ int) uint32 {
		return clampMs(float64(p.TokenRetransmitMs)*0.8 - tickMs)
	}, func(p *Params) *uint32 { return &p.HoldMs }},
	{"join", false, joinMs, func(p *Params) *uint32 { return &p.JoinMs }},
	{"consensus", false, func(p *Params, _ int) uint32 {
		// Rounded to float32 first, which makes 4380 of 1.2 * 3650.
		return clampMs(float64(float32(1.2 * float64(p.TokenMs))))
	}, func(p *Params) *uint32 { return &p.ConsensusMs }},
	{"merge", false, fixed(200), func(p *Params) *uint32 { return &p.MergeMs }},
	{"downcheck", false, fixed(1000), func(p *Params) *uint32 { return &p.DowncheckMs }},
	{"fail_recv_const", false, fixed(2500), func(p *Params) *uint32 { return &p.FailRecvRotations }},
	{"seqno_unchanged_const", false, fixed(30), func(p *Params) *uint32 { return &p.SeqnoUnchanged }},
	{"send_join", true, sendJoinMs, func(p *Params) *uint32 { return &p.SendJoinMs }},
	{"heartbeat_failures_allowed", true, fixed(0), func(p *Params) *uint32 { return &p.HeartbeatFailures }},
	{"knet_compression_threshold", true, fixed(0), func(p *Params) *uint32 { return &p.KnetCompressionThreshold }},
}

// flags are yes/no keys, published as 1 and 0.
var flags = []param{
	{"block_unlisted_ips", true, fixed(1), func(p *Params) *uint32 { return &p.BlockUnlistedIPs }},
	{"cancel_token_hold_on_retransmit", true, fixed(0), func(p *Params) *uint32 { return &p.CancelHoldOnRetrans }},
}

// Above so many nodes JOINs are rare and spread over some time, unless the file says otherwise. Each of n nodes sends them to all others,
// and answers what is new to it. 128 daemons that start at once would send each other more than they can read.
const fewMembers = 16

func joinMs(p *Params, members int) uint32 {
	const few = 50
	return max(few, min(few*uint32(members)/fewMembers, p.TokenMs/4))
}

func sendJoinMs(_ *Params, members int) uint32 {
	if members <= fewMembers {
		return 0
	}
	return uint32(min(members*members/40, 1000))
}

const (
	tickMs       = 10 // 1000/HZ of the build that all timeouts refer to
	minTimeoutMs = 3 * tickMs
	minHoldMs    = 14 // minTimeoutMs * 0.8 - tickMs
	// minSilenceMs is there for who writes seconds.
	minSilenceMs = 1000
)

// clampMs truncates as a C cast to int does where that is defined, and keeps
// the rest in range.
func clampMs(f float64) uint32 {
	const maxInt32 = 1<<31 - 1
	switch {
	case f < -maxInt32:
		return 0
	case f > maxInt32:
		return maxInt32
	}
	// A negative hold becomes a huge unsigned one, as in C, and passes the check. Wherever that happens, token_retransmit
	// fails first.
	return uint32(int32(f))
}

// read computes p from the keys of m and publishes it there as runtime.config.totem.* (totem_volatile_config_read). members
// is the number of nodes with an address on link 0. deleted is a key that counts as missing, or "". Callers that are told of
// a deletion before it is done need that.
func (p *Params) read(m *icmap.Map, members int, deleted string) {
	get := func(key string) (uint32, bool) {
		if key == deleted {
			return 0, false
		}
		n, err := m.GetUint32(key)
		return n, err == nil
	}
	for _, x := range params {
		n, ok := get("totem." + x.key)
		if !ok || n == 0 && !x.zero {
			n = x.def(p, members)
		}
		if x.key == "token" && members > 2 {
			// Also with an explicit token, and without the deletion rule, as in C.
			coefficient := valueOr(m.GetUint32, "totem.token_coefficient", 650)
			n = uint32(min(uint64(n)+uint64(members-2)*uint64(coefficient), 1<<32-1))
		}
		*x.field(p) = n
		_ = m.SetUint32("runtime.config.totem."+x.key, n)
	}
	if p.SilenceMs, _ = get("totem.silence_timeout"); p.SilenceMs > 0 {
		p.SilenceMs = max(p.SilenceMs, leastSilenceMs(get))
	}
	// The C daemon has no such key, so it is there only if the file has it.
	if key := "runtime.config.totem.silence_timeout"; p.SilenceMs > 0 || m.Has(key) {
		_ = m.SetUint32(key, p.SilenceMs)
	}
	set := func(key string) bool {
		n, ok := get(key)
		return ok && n != 0
	}
	p.WindowSet, p.MaxMsgsSet = set("totem.window_size"), set("totem.max_messages")
	p.readSwitches(m, deleted)
	p.KnetCompressionLevel = 0
	if n, err := m.GetInt32("totem.knet_compression_level"); err == nil && deleted != "totem.knet_compression_level" {
		p.KnetCompressionLevel = n
	}
	_ = m.SetInt32("runtime.config.totem.knet_compression_level", p.KnetCompressionLevel)
	p.KnetCompressionModel = "none"
	if s, err := m.GetString("totem.knet_compression_model"); err == nil && deleted != "totem.knet_compression_model" {
		p.KnetCompressionModel = s
	}
	_ = m.SetString("runtime.config.totem.knet_compression_model", p.KnetCompressionModel)
	for _, x := range flags {
		n := x.def(p, members)
		if s, err := m.GetString("totem." + x.key); err == nil && deleted != "totem."+x.key {
			switch s {
			case "yes":
				n = 1
			case "no":
				n = 0
			}
		}
		*x.field(p) = n
		_ = m.SetUint32("runtime.config.totem."+x.key, n)
	}
}

// readSwitches reads the parameters that some release does not know; see [Config.Inherit].
func (p *Params) readSwitches(m *icmap.Map, deleted string) {
	segmentation, _ := m.GetString("totem.udp_segmentation")
	p.NoUDPSegmentation = segmentation == "off" && deleted != "totem.udp_segmentation"
	quarantine, _ := m.GetString("totem.quarantine")
	p.NoQuarantine = quarantine == "off" && deleted != "totem.quarantine"
	shortcuts, _ := m.GetString("totem.token_shortcuts")
	p.NoShortcuts = shortcuts == "off" && deleted != "totem.token_shortcuts"
	rotations, _ := m.GetUint32("totem.seqno_unchanged_const")
	p.SeqnoUnchangedSet = rotations != 0 && deleted != "totem.seqno_unchanged_const"
}

// leastSilenceMs leaves nodes that send no heartbeats, such as C nodes, the time for two JOINs within the part of the timeout
// that is meant for them. Only configured intervals count: the defaults that grow with the cluster are not upstream's.
func leastSilenceMs(get func(key string) (uint32, bool)) uint32 {
	join, _ := get("totem.join")
	sendJoin, _ := get("totem.send_join")
	return clampMs((float64(sendJoin) + 2*float64(join)) / 0.4)
}

// IsParam says whether a change of key changes Params.
func IsParam(key string) bool {
	switch key {
	case "totem.token_coefficient", "totem.token_shortcuts", "totem.quarantine", "totem.silence_timeout", "totem.udp_segmentation", "totem.knet_compression_level", "totem.knet_compression_model":
		return true
	}
	for _, list := range [][]param{params, flags} {
		for _, x := range list {
			if key == "totem."+x.key {
				return true
			}
		}
	}
	return false
}

// validate returns what is wrong with p, in the order of the C daemon.
func (p *Params) validate(m *icmap.Map, at Origin) []string {
	var bad []string
	low := func(key, name string, n, least uint32) {
		// A default that is too low follows from an error already told.
		if n < least && (len(bad) == 0 || m.Has(key)) {
			bad = append(bad, fmt.Sprintf("The %s parameter (%d ms) may not be less than (%d ms).%s", name, n, least, at.of(key)))
		}
	}
	low("totem.max_network_delay", "max_network_delay", p.MaxNetworkDelayMs, minTimeoutMs)
	low("totem.token", "token timeout", p.TokenMs, minTimeoutMs)
	if p.TokenWarningPct > 100 {
		bad = append(bad, fmt.Sprintf("The token warning parameter (%d%%) must be between 0 (disabled) and 100.%s",
			p.TokenWarningPct, at.of("totem.token_warning")))
	}
	if _, err := m.GetUint32("totem.token_retransmit"); err == nil {
		low("totem.token_retransmit", "token retransmit timeout", p.TokenRetransmitMs, minTimeoutMs)
	} else if p.TokenRetransmitMs < minTimeoutMs && len(bad) == 0 {
		bad = append(bad, "Not appropriate token or token_retransmits_before_loss_const value set")
	}
	low("totem.hold", "token hold timeout", p.HoldMs, minHoldMs)
	low("totem.join", "join timeout", p.JoinMs, minTimeoutMs)
	low("totem.consensus", "consensus timeout", p.ConsensusMs, minTimeoutMs)
	if p.ConsensusMs < p.JoinMs && p.ConsensusMs >= minTimeoutMs {
		bad = append(bad, fmt.Sprintf("The consensus timeout parameter (%d ms) may not be less than join timeout (%d ms).%s",
			p.ConsensusMs, p.JoinMs, at.of("totem.join")))
	}
	low("totem.merge", "merge timeout", p.MergeMs, minTimeoutMs)
	if n, _ := m.GetUint32("totem.silence_timeout"); n > 0 {
		low("totem.silence_timeout", "silence timeout", n, minSilenceMs)
	}
	low("totem.downcheck", "downcheck timeout", p.DowncheckMs, minTimeoutMs)
	return bad
}

// readSystem reads section system and the watchdog keys.
func readSystem(m *icmap.Map) System {
	return System{
		IPCType:             valueOr(m.GetString, "system.qb_ipc_type", "native"),
		SchedRR:             valueOr(m.GetString, "system.sched_rr", "yes") == "yes",
		Priority:            valueOr(m.GetString, "system.priority", ""),
		MoveToRootCgroup:    valueOr(m.GetString, "system.move_to_root_cgroup", "auto"),
		KnetHandleFallback:  valueOr(m.GetString, "system.allow_knet_handle_fallback", "no") == "yes",
		StateDir:            valueOr(m.GetString, "system.state_dir", DefaultStateDir),
		WatchdogDevice:      valueOr(m.GetString, "resources.watchdog_device", ""),
		WatchdogTimeoutSecs: valueOr(m.GetUint32, "resources.watchdog_timeout", 6),
	}
}

// valueOr returns the value of a key, or fallback if the key is missing or has another type.
func valueOr[T any](get func(key string) (T, error), key string, fallback T) T {
	if v, err := get(key); err == nil {
		return v
	}
	return fallback
}

func readQuorum(m *icmap.Map) Quorum {
	var q Quorum
	q.Provider, _ = m.GetString("quorum.provider")
	if standby := m.Has("quorum.device.witness") && valueOr(m.GetUint32, "quorum.device.votes", 1) == 0; !standby {
		q.Device, _ = m.GetString("quorum.device.model")
	}
	twoNode, _ := m.GetUint8("quorum.two_node")
	q.TwoNode = twoNode != 0
	return q
}

// StateDir returns the state directory. A parsed configuration may name it. Otherwise it comes from the environment, where
// systemd puts the StateDirectory of the unit. It is needed before everything else is known.
func StateDir(m *icmap.Map) string {
	if dir := os.Getenv("STATE_DIRECTORY"); dir != "" && !m.Has("system.state_dir") {
		return dir
	}
	return readSystem(m).StateDir
}
