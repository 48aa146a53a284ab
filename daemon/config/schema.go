package config

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// Reload says what a reload may do with a key.
type Reload uint8

// The reload classes.
const (
	Live    Reload = iota // takes effect
	Fixed                 // a change is refused with a notice, the old value stays
	NewLink               // takes effect for links that the reload adds
	Restart               // is stored, and read when the daemon starts again
)

// String is the word of the manual page.
func (r Reload) String() string { return [...]string{"yes", "no", "new links only", "at restart"}[r] }

// Key is one line of the schema: a key of the configuration file.
//
// N in Name stands for a link or node number. What is not in the table is
// stored as a string and otherwise ignored.
type Key struct {
	Name    string
	Type    icmap.Type
	Default string           // a value or formula, optionally followed by "; CONDITION: VALUE"; "" for none
	Unit    string           // ms, s, bytes, percent, messages, ...
	Range   string           // numbers allowed, LOW..HIGH; "" for all of the type. For the reader: validate.go and engines check
	Values  []string         // the only texts allowed; nil for any
	Names   map[string]uint8 // texts that stand for numbers of type u8; any base is allowed for these
	Refusal string           // text of the C daemon for another one
	Reload  Reload
	// Runtime: the value in use is published as runtime.config.NAME. Zero: 0 is a
	// value and not "the default".
	Runtime, Zero bool
	Ignored       bool   // the key is accepted and has no effect
	Help          string // for corosync.conf(5): effect, trade-off and when to change it; white space is insignificant
}

// section returns the section in which the key must stand: its name without
// the last word and without numbers.
func (k *Key) section() string {
	s := strings.ReplaceAll(k.Name, ".N.", ".")
	return s[:strings.LastIndexByte(s, '.')]
}

// word returns the key as it is written in its section.
func (k *Key) word() string { return k.Name[strings.LastIndexByte(k.Name, '.')+1:] }

var yesNo = []string{"yes", "no"}

const (
	u8  = icmap.TypeUint8
	u16 = icmap.TypeUint16
	u32 = icmap.TypeUint32
	i32 = icmap.TypeInt32
	u64 = icmap.TypeUint64
	str = icmap.TypeString
)

// Schema is the table of keys. Validation, types, the keys that a reload may
// not change and the manual page are read from it.
var Schema = []Key{
	{Name: "totem.version", Type: u32, Reload: Fixed, Range: "2..2",
		Help: `Version of the file format. It is required.`},
	{Name: "totem.config_revision", Type: str, Help: `
		Identifies the last change made with corosyncctl(8). The daemon writes it; leave it as it is when you edit the
		file. A node that returns with an older revision fetches the file from a peer. Upstream ignores the key.`},
	{Name: "totem.config_version", Type: u64, Default: "0", Help: `
		Revision number of this file. When a node first joins others and one of them has a higher number, the node exits
		instead of running with a stale configuration. 0 disables the check on this node. Increment it with every change
		if nodes can be offline while the file is distributed.`},
	{Name: "totem.cluster_name", Type: str, Reload: Fixed, Help: `
		Name of the cluster, read by Pacemaker, DLM and corosync-qdevice. The udp transport derives its multicast
		address from it. The protocol does not compare names, so separate two clusters on one network by key, port or
		nodelist.`},
	{Name: "totem.transport", Type: str, Default: "knet", Reload: Fixed, Help: `
		Network transport: knet, udpu or udp. knet provides encryption, compression and up to eight redundant links.
		udpu (unicast) and udp (multicast) have one link and no authentication; use them only to join a
		cluster that already uses them. All nodes must use the same transport, so a change requires stopping the whole cluster.`},
	{Name: "totem.ip_version", Type: str, Default: "ipv6-4; with udp: ipv4", Reload: Fixed,
		Values:  []string{"ipv4", "ipv6", "ipv6-4", "ipv4-6"},
		Refusal: "Invalid ip_version type", Help: `
		Address family that host names resolve to. ipv6-4 prefers IPv6 and falls back to IPv4; ipv4-6 is the reverse.
		Set ipv4 or ipv6 if names have addresses of both families, so that all nodes choose the same one.`},
	{Name: "totem.ip_dscp", Type: u8, Default: "0", Range: "0..63", Reload: Fixed, Names: dscpNames,
		Refusal: "number (0..63) or symbolical dscp value", Help: `
		Differentiated services code point of all packets: a number, cs0 to cs7, af11 to af43, or ef. With 0, knet marks
		IPv4 packets as low delay and other packets are unmarked. Set it if cluster traffic shares congested links and
		the switches prioritize by DSCP. Upstream supports the key from 3.1.10.`},
	{Name: "totem.link_mode", Type: str, Default: "passive", Help: `
		How knet uses several links. passive sends on the working link with the highest priority. active sends every
		packet on all working links, which hides the failure of one and multiplies the traffic. rr (round robin)
		alternates between them, and suits only links of equal speed and latency. Upstream 3.1 applies a change only at
		restart.`},
	{Name: "totem.crypto_cipher", Type: str, Default: "none",
		Values:  []string{"none", "aes-128-cbc", "aes128", "aes-192-cbc", "aes192", "aes-256-cbc", "aes256"},
		Refusal: "Invalid cipher type. Should be none, aes-128-cbc, aes128, aes-192-cbc, aes192, aes-256-cbc or aes256", Help: `
		Cipher that encrypts knet traffic. It requires crypto_hash, a key, and the same value on all nodes. Use aes256
		unless the network is trusted; the cost is CPU time for each packet. Upstream 3.2 defaults to aes256, so set
		the key in a mixed cluster, and use the short names: 3.2 ignores the long ones, and earlier releases refuse them.`},
	{Name: "totem.crypto_hash", Type: str, Default: "none",
		Values:  []string{"none", "md5", "sha1", "sha256", "sha384", "sha512"},
		Refusal: "Invalid hash type. Should be none, md5, sha1, sha256, sha384 or sha512", Help: `
		HMAC that authenticates knet traffic. Without it, any host that can reach the port can forge cluster messages.
		It requires a key and the same value on all nodes. Use sha256 or stronger; md5 and sha1 exist for compatibility,
		and are refused in FIPS mode. With a cipher and without secauth, the default is sha256.`},
	{Name: "totem.secauth", Type: str, Default: "off", Help: `
		With on, crypto_cipher defaults to aes256 and crypto_hash to sha256. It exists for older files; prefer setting
		those two keys.`},
	{Name: "totem.keyfile", Type: str, Default: "/etc/corosync/authkey", Help: `
		File that holds the shared key, created by corosync-keygen(8). It must have at least 128 bytes, and the first
		4096 are used. It is read only if a cipher or hash is set. To rotate the key without downtime, replace the file
		on all nodes and then reload.`},
	{Name: "totem.key", Type: str, Help: `
		The shared key as text of at least 127 characters, used if keyfile is not set. Prefer keyfile: this value is
		visible to everyone who can read the file or connect to cmap.`},
	{Name: "totem.token", Type: u32, Default: "3000", Unit: "ms", Runtime: true, Range: "30..", Help: `
		Time without the token after which a node starts a membership change. It is the main setting for failure
		detection, and most other timeouts are derived from it; see TIMEOUTS. A lower value speeds up failover, but a
		shorter network outage or scheduling delay then removes a healthy node. Raise it if the log reports late tokens
		or that the process was not scheduled, but first check the new file with corosync -t: under sbd or Proxmox VE, too
		high a value lets one failure reset all nodes. Use the same value on all nodes.`},
	{Name: "totem.token_coefficient", Type: u32, Default: "650", Unit: "ms", Zero: true, Help: `
		Time added to token for each node beyond the second in the nodelist, also when token is set explicitly. It lets
		the timeout grow with the ring. Set 0 if failure detection must take the same time at any cluster size, for
		example to stay below a watchdog timeout. corosyncctl init writes 25.`},
	{Name: "totem.token_warning", Type: u32, Default: "75", Unit: "percent", Runtime: true, Zero: true, Range: "0..100", Help: `
		Share of the token timeout after which the daemon logs "Token has not been received"; 0 disables the message. It
		does not affect membership. Lower it to see how close delays come to the timeout. Below token_retransmit, an
		idle ring causes false warnings.`},
	{Name: "totem.token_retransmit", Type: u32, Default: "token / (token_retransmits_before_loss_const + 0.2)",
		Unit: "ms", Runtime: true, Range: "30..", Help: `
		Time after which a node retransmits the token if it has not seen it return. On a busy ring the daemon
		retransmits earlier, after eight rotation times but at least 50 ms. A lower value recovers a lost token sooner
		and makes an idle ring rotate more often. Leave it unset so that it follows token.`},
	{Name: "totem.token_retransmits_before_loss_const", Type: u32, Default: "4", Runtime: true, Help: `
		Number of token retransmissions that fit into the token timeout. Its only effect is on the default of
		token_retransmit. Raise it on a lossy network, or with a long token timeout, at the cost of more traffic on an
		idle ring.`},
	{Name: "totem.hold", Type: u32, Default: "token_retransmit * 0.8 - 10", Unit: "ms", Runtime: true, Range: "14..", Help: `
		Time for which the ring representative (the member with the lowest node ID) holds the token of an idle ring. A
		node with a message to send cancels the hold, so a longer time saves CPU time without delaying messages. It must
		stay below token_retransmit; leave it unset.`},
	{Name: "totem.join", Type: u32, Default: "50; above 16 nodes: max(50, min(50 * nodes / 16, token / 4))",
		Unit: "ms", Runtime: true, Range: "30..", Help: `
		Interval between JOIN messages during a membership change. A lower value recovers sooner from a lost JOIN, but
		every node sends to every other. Raise it if a large cluster or a slow network has trouble forming a ring. It
		must not exceed consensus.`},
	{Name: "totem.send_join", Type: u32, Default: "0; above 16 nodes: min(nodes * nodes / 40, 1000)", Unit: "ms", Runtime: true, Zero: true, Help: `
		Upper limit of a random delay before each JOIN message; 0 disables the delay. It spreads out the burst that
		would overflow socket buffers when many nodes start together, and lengthens each membership change. Set it only
		if the default does not prevent that loss.`},
	{Name: "totem.consensus", Type: u32, Default: "1.2 * token", Unit: "ms", Runtime: true, Range: "30..", Help: `
		Time that a membership change waits for agreement before it declares the nodes that have not responded failed.
		It adds to token in the failover time. A lower value removes slow nodes sooner and can cause repeated membership
		changes. Leave it unset so that it follows token.`},
	{Name: "totem.merge", Type: u32, Default: "200", Unit: "ms", Runtime: true, Range: "30..", Help: `
		Minimum interval at which the representative of an idle ring announces the ring to other partitions. A lower
		value merges partitions sooner after an outage and adds idle traffic. It also paces the heartbeats of the
		connectivity matrix. It rarely needs changing.`},
	{Name: "totem.silence_timeout", Type: u32, Default: "0", Unit: "ms", Runtime: true, Range: "1000..", Zero: true, Help: `
		Time without any traffic from a member after which it is declared failed, even if token and consensus have not
		expired; 0 disables this. It shortens failover after a power failure, but also removes a virtual machine that is
		paused for longer. It applies only while all members run corosync-go with the key, and not with two_node, a quorum
		device or an external quorum provider. See TIMEOUTS. Upstream ignores the key.`},
	{Name: "totem.quarantine", Type: str, Default: "on",
		Values:  []string{"on", "off"},
		Refusal: "Invalid quarantine value. Should be on or off", Help: `
		With on, a node that holds up delivery for token + consensus, or three times in a row for longer than token, is
		excluded until it has responded reliably for a while, has restarted, or is needed for quorum. With off, only the
		timeouts evict such a node, so it can stall the others without limit.
		Setting off on all nodes ends a current quarantine. Upstream ignores the key.`},
	{Name: "totem.fail_recv_const", Type: u32, Default: "2500", Unit: "rotations", Runtime: true, Help: `
		Number of token rotations for which a node may miss the same message before it logs "FAILED TO RECEIVE" and
		leaves the ring. With the default, it also waits until delivery has stalled for token + consensus. Another value
		applies as it is, so a lower one removes a node that receives the token but no messages sooner. It rarely needs changing.`},
	{Name: "totem.seqno_unchanged_const", Type: u32, Default: "30", Unit: "rotations", Runtime: true, Help: `
		Number of token rotations without a new message after which the ring counts as idle and the token is held. A
		higher value keeps the token moving between sparse messages, which avoids the latency of cancelling the hold and
		costs CPU time on all nodes. If no member sets the key or runs upstream or an earlier release, the token of a
		LAN is held as soon as all members have all messages.`},
	{Name: "totem.heartbeat_failures_allowed", Type: u32, Default: "0", Runtime: true, Zero: true, Reload: Restart, Help: `
		Enables a second, shorter token loss timer of heartbeat_failures_allowed * token_retransmit + max_network_delay;
		0 disables it. No extra packets are sent. The timer is computed at startup, and is disabled unless it is shorter
		than token. It starts a membership change sooner, also after harmless delays, and does not shorten consensus.
		Prefer silence_timeout.`},
	{Name: "totem.max_network_delay", Type: u32, Default: "50", Unit: "ms", Runtime: true, Range: "30..", Reload: Restart, Help: `
		Allowance for network latency in the timer of heartbeat_failures_allowed; it has no effect otherwise. Raise it
		if that timer expires on a healthy network.`},
	{Name: "totem.window_size", Type: u32, Default: "adaptive", Unit: "messages", Runtime: true, Help: `
		Upper limit on the messages that all nodes together send in one token rotation. If it is unset, the window
		starts at 50 and adapts to loss and rotation time, up to 1200. Any configured value caps that growth, including
		50, upstream's fixed default. Set it only to protect a slow receiver or network, at the cost of throughput. The
		current window is stats.windows.rotation in cmap_keys(7).`},
	{Name: "totem.max_messages", Type: u32, Default: "adaptive", Unit: "messages", Runtime: true, Help: `
		Upper limit on the messages that one node sends each time it has the token. If it is unset, the limit starts at
		17 and adapts like window_size, up to 408. Any configured value caps that growth, including 17, upstream's fixed
		default. With knet, the bytes of these messages are also limited, by the delay that they cause.
		Set it to shorten the bursts of one sender, at the cost of its throughput. The current limit is
		stats.windows.visit.`},
	{Name: "totem.miss_count_const", Type: u32, Default: "5", Runtime: true, Help: `
		Number of token visits for which a message must be missing before the node requests its retransmission. A lower
		value repairs loss sooner. Raise it if the network delivers messages later than the token, as some switches do
		with multicast, and the log shows "Retransmit List" without real loss. With the default, a lightly loaded ring
		without upstream daemons waits only for two visits and 2 ms, if that is sooner. Such a ring also requests missing
		messages directly, unless the value is above 5.`},
	{Name: "totem.netmtu", Type: u32, Default: "1500; with knet: 65536", Unit: "bytes", Reload: Fixed, Help: `
		Size limit of a Totem frame; larger messages are fragmented. With udp and udpu, lower it for a tunnel, or raise
		it for jumbo frames if every node and switch supports them; frames that exceed the path MTU can stall the ring.
		knet fragments frames itself, so leave it unset there and see knet_mtu.`},
	{Name: "totem.clear_node_high_bit", Type: str, Default: "no", Reload: Restart, Help: `
		With yes, bit 31 is cleared in node IDs that are derived from an IPv4 address. Set it on all nodes if a client,
		such as DLM, needs IDs that are positive as signed integers. Explicit node IDs are the better solution.`},
	{Name: "totem.block_unlisted_ips", Type: str, Default: "yes", Runtime: true, Help: `
		With yes, udp and udpu drop packets from addresses that are not in the nodelist. With no, a node can join before
		the others list it, and a misconfigured host can disturb the ring. knet always drops such packets and ignores
		this key.`},
	{Name: "totem.cancel_token_hold_on_retransmit", Type: str, Default: "no", Runtime: true, Help: `
		With yes, the representative does not hold the token while retransmissions are pending. That repairs loss on an
		otherwise idle ring sooner, and uses more CPU time and bandwidth for as long as the loss lasts. Set it if single
		messages are delayed by multiples of hold on a lossy network.`},
	{Name: "totem.token_shortcuts", Type: str, Default: "on",
		Values:  []string{"on", "off"},
		Refusal: "Invalid token_shortcuts value. Should be on or off", Help: `
		With on, senders under light load get their sequence numbers from a recent sender instead of waiting for the token,
		and the token visits nearby nodes in a row. Both apply only while all members support them, and none has off. The
		first delivers a message once a majority holds it. It is not used with two members, a quorum device, a custom quorum
		provider or a window_size below 1200. Upstream ignores the key.`},
	{Name: "totem.udp_segmentation", Type: str, Default: "auto",
		Values:  []string{"auto", "off"},
		Refusal: "Invalid udp_segmentation value. Should be auto or off", Help: `
		With auto, bursts are sent with UDP segmentation offload, which saves CPU time, unless such sends are lost. Set
		off if the log repeats "Disabling UDP segmentation offload"; see SEGMENTATION OFFLOAD AND PACING. It affects
		only what this node sends, and may differ between nodes. Upstream ignores the key.`},
	{Name: "totem.crash_notification", Type: str, Default: "auto",
		Values:  []string{"auto", "on", "off"},
		Refusal: "Invalid crash_notification value. Should be auto, on or off", Help: `
		Whether the other nodes are notified at once if this daemon crashes, instead of waiting for token + consensus.
		With auto, they are unless Pacemaker, sbd or dlm_controld runs on a member. With on, failover is faster there too,
		but healthy hosts can be reset: a quick restart no longer preserves a quorum that needs this node, and a member
		that is paused at that moment has only the consensus timeout. Upstream ignores the key.`},
	{Name: "totem.knet_relay", Type: str, Default: "auto",
		Values:  []string{"auto", "on", "off"},
		Refusal: "Invalid knet_relay value. Should be auto, on or off", Help: `
		Whether two nodes without a working link between them communicate through a third one, so that neither is
		evicted. Only Corosync's own traffic is relayed. Set off if storage replication or an application uses the same
		path and relies on fencing when it fails. With auto, relaying is on unless dlm_controld runs on a member, because
		GFS2 and OCFS2 would block until the path is repaired. It needs corosync-go on all three nodes. Upstream ignores
		the key.`},
	{Name: "totem.knet_pmtud_interval", Type: u32, Default: "30", Unit: "s", Runtime: true, Help: `
		Interval between path MTU discoveries on each knet link. A new value applies after the next discovery. Lower it
		if routes with different MTUs change often; each discovery costs a few large probe packets.`},
	{Name: "totem.knet_mtu", Type: u32, Default: "0", Unit: "bytes", Runtime: true, Help: `
		Size of the largest IP packet on all knet links; 0 selects path MTU discovery. Set it if discovery gives wrong
		results. A value that is too low adds fragments, and one above the real path MTU loses large messages.`},
	{Name: "totem.knet_compression_model", Type: str, Default: "no compression", Runtime: true,
		Values:  []string{"zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd"},
		Refusal: "Invalid compression model. Should be zlib, lz4, lz4hc, lzo2, lzma, bzip2 or zstd", Help: `
		Algorithm that compresses outgoing knet packets. To disable compression, remove the key; none is not accepted.
		Compression trades CPU time and latency for bandwidth, so enable it only on slow links. Upstream nodes need
		libknet's plug-in for the algorithm, and zstd is sent only to nodes that have shown that they support it.`},
	{Name: "totem.knet_compression_threshold", Type: u32, Default: "0", Unit: "bytes", Runtime: true, Zero: true, Help: `
		Packets up to this size are sent uncompressed; 0 means 100. Raise it to spend CPU time only on large packets,
		which gain the most.`},
	{Name: "totem.knet_compression_level", Type: i32, Default: "0", Runtime: true, Zero: true, Help: `
		Level passed to the compression algorithm: -1 to 9 for zlib, 0 to 9 for lzma and bzip2. For zlib, bzip2 and
		zstd, 0 selects the algorithm's default. Higher levels compress better and take longer, except with lz4, where
		they are faster. Change it only after measuring with your own traffic.`},
	{Name: "totem.crypto_model", Type: str,
		Values:  []string{"nss", "openssl"},
		Refusal: "Invalid crypto model. Should be nss or openssl", Ignored: true,
		Help: `Selects the cryptographic library in upstream. Here both values use the same built-in, wire-compatible code.`},
	{Name: "totem.downcheck", Type: u32, Unit: "ms", Runtime: true, Range: "30..", Ignored: true,
		Help: `Interval at which upstream polls a failed interface. This daemon is notified by the kernel instead.`},
	{Name: "totem.nodeid", Type: u32, Ignored: true,
		Help: `Obsolete, and logged as a warning. Set nodeid in the nodelist.`},
	{Name: "totem.threads", Type: u32, Reload: Fixed, Ignored: true,
		Help: `Number of sender threads in Corosync 1.`},
	{Name: "totem.rrp_mode", Type: str, Ignored: true,
		Help: `Redundant ring mode of Corosync 1 and 2. Use several knet links and link_mode instead.`},
	{Name: "totem.rrp_token_expired_timeout", Type: str, Ignored: true,
		Help: `Redundant ring setting of Corosync 1 and 2.`},
	{Name: "totem.rrp_problem_count_timeout", Type: str, Ignored: true,
		Help: `Redundant ring setting of Corosync 1 and 2.`},
	{Name: "totem.rrp_problem_count_threshold", Type: str, Ignored: true,
		Help: `Redundant ring setting of Corosync 1 and 2.`},
	{Name: "totem.rrp_problem_count_mcast_threshold", Type: str, Ignored: true,
		Help: `Redundant ring setting of Corosync 1 and 2.`},
	{Name: "totem.rrp_autorecovery_check_timeout", Type: str, Ignored: true,
		Help: `Redundant ring setting of Corosync 1 and 2.`},
	{Name: "totem.vsftype", Type: str, Ignored: true,
		Help: `Virtual synchrony filter of Corosync 1. Use quorum.provider instead.`},

	{Name: "totem.interface.N.linknumber", Type: u8, Default: "0", Range: "0..7", Help: `
		Number of the link that this section configures, the N of ringN_addr. Set it in every section but that of link
		0.`},
	{Name: "totem.interface.N.bindnetaddr", Type: str, Reload: Restart, Help: `
		Local address or network to bind, for a node that has no ringN_addr in the nodelist. Otherwise it is ignored
		with a warning. It exists for older udp configurations; prefer ringN_addr.`},
	{Name: "totem.interface.N.mcastaddr", Type: str, Default: "derived from cluster_name", Reload: Restart, Help: `
		Multicast group of the udp transport. Set it if the network assigns groups, or if two cluster names yield the
		same address. All nodes must use the same group.`},
	{Name: "totem.interface.N.broadcast", Type: str, Default: "no", Reload: Restart, Help: `
		With yes, the udp transport uses IPv4 broadcast instead of multicast. It works around switches that drop
		multicast, but every host on the subnet then receives the traffic.`},
	{Name: "totem.interface.N.mcastport", Type: u16, Default: "5405 + N", Reload: NewLink, Help: `
		UDP port of the link, with every transport and on all nodes. udp also sends from the port below it. Change it to
		suit a firewall, or to separate clusters that share addresses or a multicast group. To change it without
		downtime, add a knet link with the new port and then remove the old link.`},
	{Name: "totem.interface.N.ttl", Type: u8, Default: "1", Reload: Restart, Help: `
		Time to live of multicast packets. Raise it only if the nodes of a udp cluster are separated by multicast
		routers. Other transports reject any value but 1.`},
	{Name: "totem.interface.N.knet_link_priority", Type: u8, Default: "1", Help: `
		With link_mode passive, the working link with the highest priority carries the traffic; among equals, the one
		with the lowest number does. Raise it for the fastest or least loaded network. Other transports reject any value
		but 1.`},
	{Name: "totem.interface.N.knet_ping_interval", Type: u32, Default: "token / (knet_pong_count * 2)", Unit: "ms", Help: `
		Interval between heartbeats (pings) on the link. A link that is down or loses messages is pinged at least twice
		a second in any case. Set it together with knet_ping_timeout, and well below it. Upstream nodes send at most one ping every
		200 ms.`},
	{Name: "totem.interface.N.knet_ping_timeout", Type: u32, Default: "token / knet_pong_count", Unit: "ms", Help: `
		Time without a ping response after which the link is marked down. The recent round trip and four times its variation
		are added, which can be seconds just after the peer was paused. A lower value fails over sooner, and can make
		a congested link flap. Keep it well below token, so that failover to another link precedes a membership change.
		Upstream with libknet 1.27 or later refuses values below 200.`},
	{Name: "totem.interface.N.knet_ping_precision", Type: u32, Default: "2048", Help: `
		Number of samples in the moving average of the link's latency, which is reported in the statistics.
		Lower it to follow changes faster, at the cost of a noisier value.`},
	{Name: "totem.interface.N.knet_pong_count", Type: u32, Default: "2", Help: `
		Number of ping responses that a link must exceed before it is marked up. Raise it to keep a flapping link out of
		use for longer. That also shortens the default ping interval and timeout.`},
	{Name: "totem.interface.N.knet_transport", Type: str, Default: "udp", Reload: Fixed,
		Help: `Protocol of the link. Only udp is supported: with sctp the daemon does not start, and a reload is rejected.`},

	{Name: "nodelist.node.N.nodeid", Type: u32, Reload: Restart, Help: `
		Unique ID of the node. knet requires one from 1 to 65535, and IPv6 requires one too. Without it, udp and udpu
		derive the ID from the IPv4 address, so it changes with the address. A node that a reload adds is known by its
		ID at once; never change the ID of a running node.`},
	{Name: "nodelist.node.N.name", Type: str, Help: `
		Name of the node, shown by the tools and used by Pacemaker. It is required with more than one link. Use the host
		name, so that the node finds its own section. Pacemaker treats a renamed node as a new one.`},
	{Name: "nodelist.node.N.quorum_votes", Type: u32, Default: "1", Help: `
		Votes of the node. Give 0 to a node that must not affect quorum. More than 1 favours the partition that contains
		the node, but makes its failure more costly and disables last_man_standing.`},
	{Name: "nodelist.node.N.site", Type: str, Help: `
		Label of the place that the node shares with others, such as a room or a data centre. Status shows whether the
		loss of a whole site would cost quorum. The label changes no vote.`},
	{Name: "nodelist.node.N.pending", Type: str, Help: `
		Marks a node that corosyncctl(8) is adding or removing, so that an interrupted command can be repeated. Only that
		tool reads the key.`},

	{Name: "quorum.provider", Type: str, Reload: Fixed, Help: `
		Component that decides which partition is quorate: corosync_votequorum, or the name of a custom provider (see
		below). Without a provider every partition is quorate, so nothing prevents split brain. Set it on all nodes of
		any cluster that manages shared resources.`},
	{Name: "quorum.provider_timeout", Type: u32, Default: "2000", Unit: "ms", Help: `
		Time that a custom provider has to respond before the node loses quorum. Raise it if the provider consults a
		slow arbiter; a provider that hangs then leaves the node quorate for longer.`},
	{Name: "quorum.expected_votes", Type: u32, Default: "sum of the votes in the nodelist", Help: `
		Total votes of the cluster, overriding the nodelist. Quorum is a majority of this number. Leave it unset: a
		value below the real total can let two partitions be quorate.`},
	{Name: "quorum.two_node", Type: u8, Default: "0", Help: `
		With 1, either node of a two-node cluster is quorate alone. Both stay quorate when the network between them
		fails, so it needs fencing by a power switch or by sbd with a disk. Never set it on Proxmox VE or with watchdog-only
		sbd. Prefer a quorum device.`},
	{Name: "quorum.allow_split_services", Type: u8, Default: "0", Help: `
		With 1, locks, AMF and replicated services continue wherever votequorum reports quorum, without evidence that the
		absent nodes have stopped. With two_node, last_man_standing, allow_downscale or an override of quorum, a lock can
		then have two owners, and acknowledged changes can be lost. Prefer a third vote or the fencing service.`},
	{Name: "quorum.wait_for_all", Type: u8, Default: "0; with two_node: 1", Reload: Restart, Help: `
		With 1, a node that starts or has lost quorum is not quorate until all expected votes are present or it joins a
		quorate partition. This keeps a freshly started partition from fencing the rest, but the cluster cannot start
		unattended while a node is down. Without this key, a node that starts counts the vote of a witness of
		corosyncctl(8) only once it has been with a majority of the nodes, or with a node that has; 0 turns that off.`},
	{Name: "quorum.last_man_standing", Type: u8, Default: "0", Reload: Restart, Help: `
		With 1, a quorate partition lowers the expected votes to its own size after nodes fail. The cluster then
		survives successive failures down to two nodes, while a minority of the configured nodes can be quorate. Use it
		only with wait_for_all and a fence device, and never on Proxmox VE or with watchdog-only sbd.`},
	{Name: "quorum.last_man_standing_window", Type: u32, Default: "10000", Unit: "ms", Reload: Restart, Help: `
		Time for which the membership must be stable before last_man_standing lowers the expected votes. A lower value
		tolerates failures in quicker succession. Keep it above token plus consensus, so that all failures of one event
		are detected first.`},
	{Name: "quorum.auto_tie_breaker", Type: u8, Default: "0", Reload: Restart, Help: `
		With 1, the half of an even split that contains a designated node stays quorate. Set it for an even number of
		nodes without a quorum device. It does not help if the half with that node is the one that fails.`},
	{Name: "quorum.auto_tie_breaker_node", Type: str, Default: "lowest", Reload: Restart, Help: `
		Node that breaks a tie: lowest or highest node ID, or a space-separated list of IDs in order of preference. Set
		it to favour the primary site.`},
	{Name: "quorum.allow_downscale", Type: u8, Default: "0", Reload: Restart, Help: `
		With 1, a clean shutdown of a node lowers the expected votes, but not below the configured number. Set it for
		clusters that grow and shrink at run time; the remaining nodes then do not count on the departed ones. It
		enables expected_votes_tracking.`},
	{Name: "quorum.expected_votes_tracking", Type: u8, Default: "0", Reload: Restart, Help: `
		With 1, the highest expected votes are stored on disk and used after a restart, in place of the configured
		number. This keeps a node with an outdated file from forming a small quorate partition. Set it if the cluster
		grows at run time; shrinking it then requires deleting the stored value.`},
	{Name: "quorum.votes", Type: u32, Ignored: true,
		Help: `Votes of a node that is not in the nodelist. The daemon does not start on such a node; use quorum_votes.`},
	{Name: "quorum.leaving_timeout", Type: u32, Ignored: true,
		Help: `Setting of the votequorum service of Corosync 1.`},
	{Name: "quorum.device.model", Type: str, Help: `
		Type of the quorum device, net for corosync-qnetd. Any value makes the daemon expect a device and count its
		votes. Use a device with an even number of nodes; it needs an arbiter host outside the cluster.`},
	{Name: "quorum.device.timeout", Type: u32, Default: "10000", Unit: "ms", Help: `
		Time without a poll from the device after which its votes are withdrawn. Raise it for a slow or distant arbiter;
		the votes of a failed device then count for longer.`},
	{Name: "quorum.device.sync_timeout", Type: u32, Default: "30000", Unit: "ms", Help: `
		Time that a membership change waits for the device's vote. Clients are blocked meanwhile, so it adds to the
		failover time when the device hangs. Keep it above the time that the device needs to decide, and below any
		watchdog timeout.`},
	{Name: "quorum.device.votes", Type: u32, Default: "nodes - 1", Help: `
		Votes of the device. The default lets a single node stay quorate with the device, and makes quorum depend on the
		arbiter once a node is down. Set 1 for a plain tie breaker. It is required if expected_votes is set, or if a
		node does not have exactly one vote.`},
	{Name: "quorum.device.site", Type: str, Help: `
		Site of the host that runs the arbiter, as for a node. Without it, status assumes a site of its own. The label
		changes no vote.`},
	{Name: "quorum.device.witness", Type: str, Help: `
		Identifies the certificate of a witness that corosyncctl(8) has set up; do not edit it. With this key, the daemon
		starts corosync-qdevice while model is set, and stops it otherwise. While the number of nodes is odd, corosyncctl
		sets votes to 0; corosync-qdevice then stays connected, but has no effect on quorum.`},
	{Name: "quorum.device.former_nodes", Type: str, Help: `
		Names of nodes that corosyncctl(8) has removed in their absence, while quorum depended on the witness. With their
		old file they would get its vote once the members disconnect, so it keeps voting for any number of nodes. Unset
		the key when those files have been deleted.`},
	{Name: "quorum.device.master_wins", Type: u8, Ignored: true,
		Help: `The daemon only stores it. A device enables this mode through votequorum_qdevice_master_wins(3).`},

	{Name: "system.qb_ipc_type", Type: str, Default: "native", Reload: Fixed,
		Values:  []string{"native", "shm", "socket"},
		Refusal: "Invalid system.qb_ipc_type", Help: `
		Transport between the daemon and its clients. native and shm use ring buffers in /dev/shm. socket uses Unix
		sockets, which is slower; choose it if /dev/shm is too small for the number of clients.`},
	{Name: "system.sched_rr", Type: str, Default: "yes", Reload: Fixed,
		Values:  yesNo,
		Refusal: "Invalid system.sched_rr value", Help: `
		With yes, all threads run with the real-time policy SCHED_RR, so that other load cannot delay the token. If that
		is denied, the daemon logs a warning and continues. Set no on test machines where a busy daemon must not starve
		other processes.`},
	{Name: "system.priority", Type: str, Default: "inherited; if real-time scheduling is denied: max", Reload: Fixed, Help: `
		Nice value of the daemon: max (-20), min (19) or a number. It applies only with sched_rr: no. Set max there to
		reduce scheduling delays under load, at the expense of other processes.`},
	{Name: "system.move_to_root_cgroup", Type: str, Default: "auto", Reload: Fixed,
		Values:  []string{"yes", "no", "auto"},
		Refusal: "Invalid system.move_to_root_cgroup", Help: `
		Whether the daemon moves itself to the root control group, which always has a real-time budget. auto does so
		only if real-time scheduling is denied otherwise. With cgroup v2 the move takes the daemon out of its systemd
		unit, including its accounting and limits; set no to prevent that.`},
	{Name: "system.state_dir", Type: str, Default: "/var/lib/corosync; if that variable is set: $STATE_DIRECTORY", Reload: Fixed, Help: `
		Working directory of the daemon, which must exist. It holds the ring sequence number, blackbox dumps and the
		state of durable services. Each membership change waits for a write there, so move it if the disk is slow or
		busy.`},
	{Name: "system.allow_knet_handle_fallback", Type: str,
		Values:  yesNo,
		Refusal: "Invalid system.allow_knet_handle_fallback", Reload: Fixed, Ignored: true,
		Help: `Lets upstream start knet without privileges. This daemon needs no such setting.`},

	{Name: "resources.watchdog_device", Type: str, Default: "off", Reload: Restart, Help: `
		Path of the watchdog device, such as /dev/watchdog, or off. The device resets the machine if the daemon hangs or
		is killed; a clean shutdown disarms it. Only one process can open a device, so leave it off if sbd or systemd
		uses the same one.`},
	{Name: "resources.watchdog_timeout", Type: u32, Default: "6", Unit: "s", Range: "2..120", Help: `
		Time after the last keepalive at which the watchdog resets the machine. The daemon sends one every half timeout.
		A lower value fences a hung node sooner, and risks a reset during a scheduling delay.`},
	{Name: "resources.system.poll_period", Type: u64, Default: "3000", Unit: "ms", Range: "500..120000", Help: `
		Interval at which the resource is sampled and checked. Lower it to react sooner; a sample that is late by half
		the interval also counts as a failure. Upstream 3.1 ignores a value from the file.`},
	{Name: "resources.process.poll_period", Type: u64, Default: "6000", Unit: "ms", Range: "500..120000", Help: `
		Interval at which the process must report. A report that is late by half the interval counts as a failure.
		libsam sets the key from the interval that the application requests, so it is rarely written here.`},

	{Name: "nozzle.name", Type: str, Help: `
		Name of the network interface, at most 15 bytes. Without it there is no device. Choose a name that no other
		interface of any node has.`},
	{Name: "nozzle.ipaddr", Type: str, Help: `
		Network of the device, which is required and must not overlap another one. The node ID replaces the host part of
		an IPv4 address: with 192.168.9.0 and ipprefix 24, node 5 gets 192.168.9.5. An IPv6 address must contain two adjacent
		colons. The node ID, in hexadecimal, replaces what follows them.`},
	{Name: "nozzle.ipprefix", Type: str, Help: `
		Prefix length of the network, which is required: 8 to 30 for IPv4, and 8 to 64 for IPv6. Node IDs are truncated
		to the host part, so leave enough bits for the highest one.`},
	{Name: "nozzle.macaddr", Type: str, Default: "54:54:01:00:00:00", Help: `
		MAC address of the device. The node ID replaces its last two bytes, by which frames are routed. Change it only
		if the default conflicts with another address.`},

	{Name: "logging.to_stderr", Type: str, Default: "yes", Help: `
		Whether to log to standard error, which exists only in the foreground (corosync -f). Set no if a supervisor
		would record each line a second time.`},
	{Name: "logging.to_syslog", Type: str, Default: "yes", Help: `
		Whether to log to syslog or the journal. Set no if a log file is enough; rate limits of the journal can drop
		lines during an incident.`},
	{Name: "logging.to_logfile", Type: str, Default: "no", Help: `
		Whether to log to the file that logfile names. Enable it for a complete log with millisecond timestamps; the
		file then needs rotation.`},
	{Name: "logging.logfile", Type: str, Help: `
		Path of the log file: a regular file, a device, or a pipe that has a reader. The daemon makes it readable by root and its group only, and
		only root may change this key through cmap. After rotating the file, run corosync-cfgtool -L.`},
	{Name: "logging.logfile_priority", Type: str, Default: "info", Help: `
		Least severe level that is written to the log file and to standard error: emerg, alert, crit, err, warning,
		notice, info or debug. notice reduces the volume, but omits knet's link events.`},
	{Name: "logging.syslog_priority", Type: str, Default: "info", Help: `
		Least severe level that is sent to syslog, with the values of logfile_priority. Set notice to keep the system
		log short while a file has the details.`},
	{Name: "logging.syslog_facility", Type: str, Default: "daemon", Help: `
		Syslog facility, such as daemon or local0 to local7. Change it to route cluster messages to a destination of
		their own.`},
	{Name: "logging.debug", Type: str, Default: "off", Help: `
		With on, debug messages go to all destinations regardless of their priority settings. trace adds every ring
		message, JOIN and client request. Both cost CPU time and disk space, so enable them only while investigating,
		preferably for one subsystem.`},
	{Name: "logging.timestamp", Type: str, Default: "hires", Help: `
		Timestamp in the log file and on standard error: hires (milliseconds), on (seconds) or off. Keep hires to
		correlate events between nodes; set off if a supervisor adds its own.`},
	{Name: "logging.fileline", Type: str, Default: "off",
		Help: `With on, each line names its source file and line number. It lengthens the log, and helps in bug reports.`},
	{Name: "logging.function_name", Type: str, Default: "off",
		Help: `With on, each line names the function that wrote it. It lengthens the log, and helps in bug reports.`},
	{Name: "logging.blackbox", Type: str, Default: "on", Help: `
		With on, recent messages, including debug messages, are kept in memory for corosync-blackbox(8). Setting off
		saves that memory and some CPU time, but leaves no debug record of an incident.`},
}

// dscpNames are the code points of RFC 2474, 2597 and 3246.
var dscpNames = func() map[string]uint8 {
	m := map[string]uint8{"ef": 46}
	for class := range uint8(8) {
		m[fmt.Sprintf("cs%d", class)] = class << 3
		for drop := uint8(1); class >= 1 && class <= 4 && drop <= 3; drop++ {
			m[fmt.Sprintf("af%d%d", class, drop)] = class<<3 | drop<<1
		}
	}
	return m
}()

// byWord finds keys by section and word: "totem" "token".
var byWord = func() map[[2]string]*Key {
	m := make(map[[2]string]*Key, len(Schema))
	for i := range Schema {
		k := &Schema[i]
		m[[2]string{k.section(), k.word()}] = k
	}
	return m
}()

// fixedKeys lists the keys that a reload may not change, in the order in which the C daemon reports them. The C daemon's list
// has keys of totem.interface without link number too. Those never exist.
var fixedKeys = []string{
	"totem.version", "totem.threads", "totem.ip_version", "totem.ip_dscp", "totem.netmtu",
	"totem.transport", "totem.cluster_name", "quorum.provider",
	"system.move_to_root_cgroup", "system.allow_knet_handle_fallback", "system.sched_rr",
	"system.priority", "system.qb_ipc_type", "system.state_dir",
}

// reloadPrefixes are the sections whose vanished keys a reload deletes, in order.
var reloadPrefixes = []string{"logging.", "totem.", "nodelist.", "quorum.", "uidgid.config.", "nozzle.",
	"cluster.clusternodes.", "cluster.cman.", "cluster.logging.", "cluster.quorumd.", "cluster.totem."}

// Value reads the text of a key as in the file, where a number has no type. False: the file may not say so.
func Value(key, text string) (icmap.Value, bool) {
	var section []string
	words := strings.Split(key, ".")
	for _, w := range words[:len(words)-1] {
		if strings.Trim(w, "0123456789") != "" {
			section = append(section, w)
		}
	}
	var l loader // takes the complaint
	return l.value(&item{value: text}, key, byWord[[2]string{strings.Join(section, "."), words[len(words)-1]}])
}

// Values lists the texts that a key of the schema allows; nil for any.
func Values(key string) []string {
	for i := range Schema {
		if Schema[i].Name == key {
			return Schema[i].Values
		}
	}
	return nil
}
