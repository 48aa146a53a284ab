package assess

import (
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Class says how a transaction treats the change of a key. Each key of the schema has one.
type Class int

// The classes.
const (
	Unclassified Class = iota
	// Safe: no valid value can cost quorum, a member or data.
	Safe
	// Checked: the members test the value, now and for their next start, and name a risk if they find one.
	Checked
	// Risky: they cannot test it, so the change needs the administrator's word.
	Risky
)

const safeKeys = `
	totem.config_revision totem.config_version totem.ip_dscp totem.token_warning totem.quarantine totem.seqno_unchanged_const
	totem.window_size totem.max_messages totem.block_unlisted_ips totem.cancel_token_hold_on_retransmit totem.token_shortcuts
	totem.udp_segmentation totem.crash_notification totem.knet_pmtud_interval totem.knet_compression_threshold totem.crypto_model
	totem.downcheck totem.threads totem.rrp_mode totem.rrp_token_expired_timeout totem.rrp_problem_count_timeout
	totem.rrp_problem_count_threshold totem.rrp_problem_count_mcast_threshold totem.rrp_autorecovery_check_timeout totem.vsftype
	totem.interface.N.knet_ping_precision nodelist.node.N.pending quorum.provider_timeout quorum.votes quorum.leaving_timeout
	nodelist.node.N.site quorum.device.site
	quorum.device.master_wins system.qb_ipc_type system.sched_rr system.move_to_root_cgroup system.allow_knet_handle_fallback
	resources.system.poll_period resources.process.poll_period logging.to_stderr logging.to_syslog logging.logfile_priority
	logging.syslog_priority logging.syslog_facility logging.debug logging.timestamp logging.fileline logging.function_name logging.blackbox`

// checkedKeys groups the keys by what tests them.
var checkedKeys = map[string]string{
	"the trial": `
		totem.link_mode totem.knet_relay totem.knet_mtu totem.knet_compression_model totem.knet_compression_level
		totem.interface.N.linknumber totem.interface.N.knet_link_priority nodelist.node.N.ringN_addr`,
	"the checks of a start, and the linter": `
		totem.version totem.netmtu totem.interface.N.knet_transport system.priority logging.to_logfile logging.logfile
		nozzle.name nozzle.ipaddr nozzle.ipprefix nozzle.macaddr`,
	"nextStart": `
		totem.transport totem.ip_version totem.nodeid totem.clear_node_high_bit totem.interface.N.bindnetaddr totem.interface.N.mcastaddr
		totem.interface.N.broadcast totem.interface.N.mcastport totem.interface.N.ttl quorum.provider`,
	"encryption": `totem.crypto_cipher totem.crypto_hash totem.secauth totem.keyfile totem.key`,
	"nodes and votes": `
		nodelist.node.N.nodeid nodelist.node.N.name nodelist.node.N.quorum_votes quorum.expected_votes quorum.device.model quorum.device.votes
		quorum.device.former_nodes`,
	"timerLimits and rejoin": `
		totem.token totem.token_coefficient totem.consensus totem.join totem.send_join totem.merge totem.fail_recv_const
		totem.token_retransmit totem.token_retransmits_before_loss_const totem.hold
		totem.miss_count_const totem.interface.N.knet_ping_interval totem.interface.N.knet_ping_timeout totem.interface.N.knet_pong_count`,
	"the hazards": `
		totem.silence_timeout quorum.two_node quorum.last_man_standing quorum.last_man_standing_window quorum.allow_downscale
		quorum.auto_tie_breaker quorum.device.timeout quorum.device.sync_timeout system.state_dir`,
}

// riskyKey is a key whose change is a risk, unless it is harmless with the other keys of the old and the new file.
type riskyKey struct {
	name     string
	kind     api.Kind
	why      string
	harmless func(old, next values) bool
}

// values returns the text of a key, which is empty for an unset key and for one that is off.
type values func(key string) string

func unsetIn(key string) func(_, next values) bool {
	return func(_, next values) bool { return next(key) == "" }
}

const (
	watchdogDeviceKey = "resources.watchdog_device"
	heartbeatKey      = "totem.heartbeat_failures_allowed"
	trackingKey       = "quorum.expected_votes_tracking"
	tieBreakerKey     = "quorum.auto_tie_breaker"

	resetsHost    = "the watchdog resets a host whose daemon is killed or delayed"
	evictsSooner  = "a delay well below token would start a membership change"
	identityCheck = "GFS2, the quorum device and Pacemaker identify the cluster by it"
)

var riskyKeys = []riskyKey{
	{"totem.cluster_name", api.RiskIdentity, identityCheck, func(old, _ values) bool { return old("totem.cluster_name") == "" }},
	{api.UUIDKey, api.RiskIdentity, "a node that misses the change counts as one of another cluster", func(old, _ values) bool { return old(api.UUIDKey) == "" }},
	{heartbeatKey, api.RiskTimeout, evictsSooner, unsetIn(heartbeatKey)},
	{"totem.max_network_delay", api.RiskTimeout, evictsSooner, unsetIn(heartbeatKey)},
	{trackingKey, api.RiskVotes, "restarted nodes would expect their stored votes, and no longer follow the nodelist", unsetIn(trackingKey)},
	{"quorum.wait_for_all", api.RiskSplitBrain, "a node that starts alone would have quorum, and fence the others", func(_, next values) bool {
		return next("quorum.wait_for_all") != "" || next("quorum.two_node")+next("quorum.last_man_standing") == ""
	}},
	{ipcmsg.SplitServicesKey, api.RiskSplitBrain, "services could continue in two partitions, and lose acknowledged changes", unsetIn(ipcmsg.SplitServicesKey)},
	{"quorum.auto_tie_breaker_node", api.RiskSplitBrain, "until all nodes have restarted, both halves of a split can win the tie", func(old, next values) bool {
		return old(tieBreakerKey) == "" || next(tieBreakerKey) == ""
	}},
	{api.WitnessKey, api.RiskOverlap, "the old and the new witness could vote for different nodes; use 'corosyncctl invite --witness'", func(old, next values) bool {
		return old(api.DeviceModelKey) == "" || next(api.DeviceModelKey) == ""
	}},
	{watchdogDeviceKey, api.RiskWatchdog, resetsHost, unsetIn(watchdogDeviceKey)},
	{"resources.watchdog_timeout", api.RiskWatchdog, resetsHost, unsetIn(watchdogDeviceKey)},
}

// ClassOf returns the class of a key of the schema.
func ClassOf(name string) Class {
	lists := func(list string) bool {
		return strings.Contains(" "+strings.Join(strings.Fields(list), " ")+" ", " "+name+" ")
	}
	for _, k := range riskyKeys {
		if k.name == name {
			return Risky
		}
	}
	for _, list := range checkedKeys {
		if lists(list) {
			return Checked
		}
	}
	if lists(safeKeys) {
		return Safe
	}
	return Unclassified
}

func (a *assessor) riskyKeys() {
	read := func(f *File) values {
		return func(key string) string {
			if value, _ := editor.Get(f.text, key); value != "0" && value != "off" {
				return value
			}
			return ""
		}
	}
	for _, k := range riskyKeys {
		old, _ := editor.Get(a.base.text, k.name)
		next, _ := editor.Get(a.file.text, k.name)
		if old != next && !k.harmless(read(a.base), read(a.file)) && !a.onlyDropsNodes(k.name, old, next) {
			a.risk(k.kind, "%s changes: %s", k.name, k.why)
		}
	}
}

// onlyDropsNodes reports whether a list of tie breakers loses only nodes that leave the nodelist.
func (a *assessor) onlyDropsNodes(key, old, next string) bool {
	var rest []string
	for id := range strings.FieldsSeq(old) {
		var n uint32
		if _, err := fmt.Sscan(id, &n); err != nil || Find(a.Next, n) != nil {
			rest = append(rest, id)
		}
	}
	return key == "quorum.auto_tie_breaker_node" && strings.Join(rest, " ") == next
}

// timerLimits returns the timers that a quiet trial passes, but that fail under load or at the next membership change.
func timerLimits(c *config.Config) map[string]string {
	const leastToken, leastRotations, mostMisses = 500 * time.Millisecond, 100, 100
	p, broken := &c.Totem.Params, map[string]string{}
	limit := func(key string, holds bool, format string, args ...any) {
		if !holds {
			broken[key] = key + " " + fmt.Sprintf(format, args...)
		}
	}
	limit("totem.token", p.Token() >= leastToken, "is below %v, so a busy host would be evicted", leastToken)
	limit("totem.token_retransmit", 2*p.TokenRetransmit() <= p.Token(), "exceeds half of token, so one lost token could break the ring")
	limit("totem.hold", 2*p.Hold() <= p.Token(), "exceeds half of token, so an idle ring could break")
	limit("totem.consensus", 2*p.Consensus() >= p.Token(), "is below half of token, so a membership change could evict healthy nodes")
	limit("totem.join", 2*(uint64(p.JoinMs)+uint64(p.SendJoinMs)) <= uint64(p.ConsensusMs), "and send_join exceed half of consensus, so a ring might not form")
	limit("totem.merge", p.MergeMs <= max(p.TokenMs, 10_000), "would delay the merge of partitions by %d ms", p.MergeMs)
	limit("totem.fail_recv_const", p.FailRecvRotations >= leastRotations, "is below %d, so a short burst of loss would evict a node", leastRotations)
	limit("totem.miss_count_const", p.MissCount <= mostMisses, "exceeds %d, so each lost message would stall the ring", mostMisses)
	for i := range c.Links {
		if l := &c.Links[i]; l.Configured {
			prefix := fmt.Sprintf("totem.interface.%d.", i)
			limit(prefix+"knet_ping_timeout", l.PingTimeout() >= l.PingInterval(), "is below knet_ping_interval, so the link would flap")
			limit(prefix+"knet_ping_interval", l.PingInterval()*time.Duration(l.PongCount) <= max(4*p.Token(), time.Minute/2),
				"and knet_pong_count would keep the link down for %v after each fault", l.PingInterval()*time.Duration(l.PongCount))
		}
	}
	return broken
}
