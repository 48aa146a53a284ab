//go:build system

package netns

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/knet/packet"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

type confMeans = map[string]string

func confProbes() []confProbe {
	return slices.Concat(confTimerProbes(), confLossProbes(), confPublishedProbes(), confTransportProbes(), confKnetProbes(),
		confLinkProbes(), confQuorumProbes(), confProcessProbes(), confResourceProbes(), confLoggingProbes(), confNozzleProbes())
}

func confKey(key string) func(*confLab) string { return func(l *confLab) string { return l.get(key) } }

func confStatus(field string) func(*confLab) string {
	return func(l *confLab) string { return l.status(field) }
}

func confLogged(pattern string) func(*confLab) string {
	return func(l *confLab) string { return l.lastLogged(pattern) }
}

// confKnet is a fixture of two nodes over knet, with further keys as pairs of path and value.
func confKnet(links int, pairs ...string) confFixture {
	f := confFixture{nodes: 2, links: links, keys: confKeys{"totem.transport": Knet}, prepare: (*confLab).writeSecrets}
	if links > 1 {
		// A daemon that waits for the CPU delays the token, and its peer then avoids the link that it should prefer.
		f.keys["system.sched_rr"], f.keys["system.move_to_root_cgroup"] = "yes", "no"
	}
	for pair := range slices.Chunk(pairs, 2) {
		f.keys[pair[0]] = pair[1]
	}
	return f
}

// confTimerProbes observe the timers of the protocol itself. Several convert a time with the defaults of other keys: token 3000,
// token_retransmit 714, join and max_network_delay 50.
func confTimerProbes() []confProbe {
	two := confFixture{nodes: 2}
	token := func(l *confLab) string { token, _ := l.timeouts(); return token }
	return []confProbe{
		{key: "totem.heartbeat_failures_allowed", on: two, value: "1", timed: true, see: func(l *confLab) string {
			ms := l.tokenLossTime()
			return confChoose(ms > 2900, "0", confFormat(math.Round((ms-50)/714)))
		}},
		{key: "totem.max_network_delay", on: confFixture{nodes: 2, keys: confKeys{"totem.heartbeat_failures_allowed": "1"}},
			value: "600", within: 20, timed: true, long: true, see: func(l *confLab) string { return confFormat(l.tokenLossTime() - 714) }},
		{key: "totem.token", value: "5000", see: token},
		{key: "totem.token_coefficient", on: confFixture{listed: 3}, value: "100",
			see: func(l *confLab) string { return confFormat(confNumber(token(l)) - 3000) }},
		{key: "totem.consensus", value: "5000", see: func(l *confLab) string { _, consensus := l.timeouts(); return consensus }},
		{key: "totem.crash_notification", on: two, value: "off", timed: true, long: true, see: func(l *confLab) string {
			peer := l.Node(2)
			before := len(peer.ReadLog())
			l.node.Kill()
			peer.WaitLog("Members left: 1", before, patience)
			timedOut := strings.Contains(peer.ReadLog()[before:], "token timed out")
			l.node.Start()
			l.WaitRing(patience)
			return confChoose(timedOut, "off", "auto")
		}},
		{key: "totem.token_warning", on: two, value: "40", within: 2, timed: true, long: true, see: func(l *confLab) string {
			return confFormat(confNumber(l.whilePeerPaused(`Token has not been received in (\d+) ms`)) / 30)
		}},
		{key: "totem.silence_timeout", on: two, value: "2000", timed: true, long: true, see: func(l *confLab) string {
			return cmp.Or(l.whilePeerPaused(`No response for (\d+) ms|Members left: 2`), "0")
		}},
		{key: "totem.token_shortcuts", on: confFixture{nodes: 3}, value: "off", see: (*confLab).usesSequencer},
		{key: "totem.quarantine", on: confFixture{nodes: 3}, value: "off", timed: true, long: true, see: func(l *confLab) string {
			before := len(l.node.ReadLog())
			for range 4 {
				l.Node(2).Pause()
				time.Sleep(6 * time.Second) // an idle ring stalls only once the token is lost
				l.Node(2).Resume()
				time.Sleep(time.Second)
			}
			l.WaitRing(patience)
			return confChoose(strings.Contains(l.node.ReadLog()[before:], "Quarantining node 2"), "on", "off")
		}},
		{key: "totem.token_retransmit", on: two, value: "300", within: 20, timed: true, long: true, see: (*confLab).retransmitInterval},
		{key: "totem.token_retransmits_before_loss_const", on: two, value: "10", within: 0.5, timed: true, long: true,
			see: func(l *confLab) string { return confFormat(3000/confNumber(l.retransmitInterval()) - 0.2) }},
		{key: "totem.hold", on: two, value: "200", within: 20, timed: true, long: true, see: (*confLab).holdTime},
		// The timer starts at a token visit, so the hold must be short.
		{key: "totem.merge", on: confFixture{nodes: 2, keys: confKeys{"totem.hold": "14"}}, value: "500", within: 30, timed: true, long: true,
			see: (*confLab).mergeInterval},
		{key: "totem.join", on: two, value: "150", within: 10, timed: true, long: true,
			see: func(l *confLab) string { return confMillis(l.joinGaps()[3]) }},
		{key: "totem.send_join", on: two, value: "300", means: confMeans{"300": "delayed"}, timed: true, long: true,
			see: func(l *confLab) string { return confChoose(l.joinGaps()[6] > 100*time.Millisecond, "delayed", "0") }},
		// Without the key, the token rests as soon as all members have the message.
		{key: "totem.seqno_unchanged_const", on: two, value: "60", means: confMeans{"30": "1"}, within: 2, timed: true, long: true,
			see: (*confLab).rotationsUntilIdle},
	}
}

// confLossProbes observe flow control and retransmission.
func confLossProbes() []confProbe {
	lossy := confFixture{nodes: 2, keys: confKeys{"totem.udp_segmentation": "off", "totem.cancel_token_hold_on_retransmit": "yes"}}
	rotation := func(l *confLab) string { return l.window("rotation", 50) }
	visit := func(l *confLab) string { return l.window("visit", 17) }
	return []confProbe{
		{key: "totem.window_size", value: "30", timed: true, see: rotation},
		{key: "totem.max_messages", value: "10", timed: true, see: visit},
		{key: "totem.window_size", name: "initial value as limit", value: "50", timed: true, long: true, see: rotation},
		{key: "totem.max_messages", name: "initial value as limit", value: "17", timed: true, long: true, see: visit},
		{key: "totem.miss_count_const", on: lossy, value: "12", timed: true, long: true, see: func(l *confLab) string {
			return l.visitsUntil(func(p confPacket) bool { t, ok := p.token(2); return ok && len(t.RTR) > 0 })
		}},
		{key: "totem.fail_recv_const", on: lossy, value: "500", means: confMeans{"2500": confBothLimits}, within: 5, timed: true, long: true,
			see: (*confLab).visitsUntilLeaving},
		{key: "totem.cancel_token_hold_on_retransmit", on: lossy, value: "yes", timed: true, long: true, see: (*confLab).cancelsHold},
	}
}

// confPublishedProbes read runtime.config. They are exact and fast, but do not show that the protocol uses the value; the long probes
// of the same keys do.
func confPublishedProbes() []confProbe {
	var probes []confProbe
	for _, kv := range []KV{
		{Key: "token_warning", Value: "40"}, {Key: "token_retransmit", Value: "300"}, {Key: "token_retransmits_before_loss_const", Value: "10"}, {Key: "hold", Value: "200"},
		{Key: "join", Value: "150"}, {Key: "send_join", Value: "300"}, {Key: "merge", Value: "500"}, {Key: "seqno_unchanged_const", Value: "60"}, {Key: "miss_count_const", Value: "12"},
		{Key: "fail_recv_const", Value: "500"}, {Key: "knet_pmtud_interval", Value: "5"}, {Key: "interface.knet_ping_interval", Value: "300"}, {Key: "interface.knet_ping_timeout", Value: "900"},
	} {
		probes = append(probes, confProbe{key: "totem." + kv.Key, name: "published", value: kv.Value,
			on:  confFixture{keys: confKeys{"totem.transport": Knet}},
			see: confKey("runtime.config.totem." + strings.Replace(kv.Key, "interface.", "interface.0.", 1))})
	}
	large := confFixture{listed: 20}
	return append(probes,
		confProbe{key: "totem.join", when: "above 16 nodes", on: large, value: "150", see: confKey("runtime.config.totem.join")},
		confProbe{key: "totem.send_join", when: "above 16 nodes", on: large, value: "300", see: confKey("runtime.config.totem.send_join")},
	)
}

func confTransportProbes() []confProbe {
	const group = "239.192.2.214" // what upstream derives from the name "lab"
	udp := confFixture{keys: confKeys{"totem.transport": UDP}}
	named := func(transport string) confFixture {
		return confFixture{keys: confKeys{"totem.transport": transport, "nodelist.node.ring0_addr": "both"}, prepare: confDualStackName}
	}
	return []confProbe{
		{key: "totem.version", value: "3", means: confMeans{"": "2"}, invalid: true, see: confKey("totem.version")},
		{key: "totem.config_version", value: "7", see: (*confLab).configVersion},
		{key: "totem.config_revision", value: "7-000000ab", means: confMeans{"": "absent", "7-000000ab": "stored"}, see: func(l *confLab) string {
			return confChoose(len(l.cmap("totem.config_revision")) > 0, "stored", "absent")
		}},
		{key: "nodelist.node.pending", value: "remove", means: confMeans{"": "absent", "remove": "stored"}, see: func(l *confLab) string {
			return confChoose(len(l.cmap("nodelist.node.0.pending")) > 0, "stored", "absent")
		}},
		confLabel("nodelist.node.site", "nodelist.node.0.site"), confLabel("quorum.device.site", "quorum.device.site"),
		// tests/ctl has the effects of these two.
		confLabel("quorum.device.witness", "quorum.device.witness"), confLabel("quorum.device.former_nodes", "quorum.device.former_nodes"),
		{key: "totem.cluster_name", on: udp, value: "lac", means: confMeans{"": group, "lac": "239.192.2.215"}, see: (*confLab).group},
		{key: "totem.transport", value: UDPU, see: func(l *confLab) string { return confChoose(len(l.cmap("stats.knet.")) > 0, Knet, UDPU) }},
		{key: "totem.ip_version", on: named(UDPU), value: "ipv4", means: confMeans{"ipv6-4": "ipv6"}, see: (*confLab).family},
		{key: "totem.ip_version", when: "with udp", on: named(UDP), value: "ipv6", see: (*confLab).family},
		{key: "totem.ip_dscp", on: confFixture{nodes: 2}, value: "46", see: func(l *confLab) string {
			return l.first(l.multicast, func(p confPacket) string { return strconv.Itoa(int(p.tos >> 2)) })
		}},
		// A frame leaves room for a second header, which recovery adds.
		{key: "totem.netmtu", on: confFixture{nodes: 2, keys: confKeys{"totem.udp_segmentation": "off"}}, value: "1200",
			see: func(l *confLab) string { return strconv.Itoa(l.largestSend() + wire.McastHeaderLen) }},
		{key: "totem.netmtu", when: "with knet", on: confFixture{keys: confKeys{"totem.transport": Knet}}, value: "1200",
			see: func(l *confLab) string {
				return confFormat(confNumber(l.lastLogged(`Maximum network MTU (\d+)`)) + 2*wire.McastHeaderLen)
			}},
		{key: "totem.udp_segmentation", on: confFixture{nodes: 2}, value: "off",
			see: func(l *confLab) string { return confChoose(l.largestSend() > 1500, "auto", "off") }},
		{key: "totem.block_unlisted_ips", on: confFixture{nodes: 2, listed: 1}, value: "no", see: (*confLab).blocksUnlisted},
		{key: "totem.clear_node_high_bit", value: "yes", means: confMeans{"no": "3221225985", "yes": "1073742337"},
			on:  confFixture{keys: confKeys{"nodelist.node.nodeid": "", "nodelist.node.ring0_addr": "192.0.2.1"}, prepare: confAddHighAddress},
			see: confStatus("Node ID")},
		{key: "totem.interface.bindnetaddr", value: nodeIP(1, 1).String(), means: confMeans{"": nodeIP(0, 1).String()},
			on: confFixture{links: 2, oneLink: true, keys: confKeys{
				"totem.transport": UDP, "nodelist.node.ring0_addr": "", "totem.interface.bindnetaddr": nodeIP(0, 1).String(),
			}},
			see: func(l *confLab) string { return l.bound(5404) }},
		{key: "totem.interface.mcastaddr", on: udp, value: "239.192.9.9", means: confMeans{"derived from cluster_name": group},
			see: (*confLab).group},
		{key: "totem.interface.broadcast", on: udp, value: "yes", means: confMeans{"no": group, "yes": "255.255.255.255"}, see: (*confLab).group},
		{key: "totem.interface.ttl", on: udp, value: "4", see: func(l *confLab) string {
			return l.first(l.forceGather, func(p confPacket) string { return confChoose(p.multicast, strconv.Itoa(int(p.ttl)), "") })
		}},
		{key: "totem.interface.mcastport", name: UDPU, on: confFixture{nodes: 2}, value: "5500", see: (*confLab).port},
		{key: "nodelist.node.ring0_addr", path: "nodelist.node.ring1_addr", value: nodeIP(1, 1).String(),
			on:  confFixture{links: 2, oneLink: true, keys: confKeys{"totem.transport": Knet}},
			see: func(l *confLab) string { return l.bound(5406) }},
		{key: "nodelist.node.nodeid", value: "7", means: confMeans{"": "1"}, see: confStatus("Node ID")},
		{key: "nodelist.node.name", value: "renamed", means: confMeans{"": "n1"}, see: func(l *confLab) string {
			fields := strings.Fields(l.node.Exec("corosync-quorumtool", "-l"))
			return fields[len(fields)-2] // before "(local)"
		}},
	}
}

func confKnetProbes() []confProbe {
	protection := func(field int) func(*confLab) string {
		return func(l *confLab) string { return append(strings.Fields(l.protection()), "", "", "")[field] }
	}
	signed := confKnet(1, "totem.crypto_hash", "sha256")
	zlib := confKnet(1, "totem.knet_compression_model", "zlib")
	inline := strings.TrimSuffix(string(confSecrets["inline"]), "\x00")
	return []confProbe{
		{key: "totem.knet_pmtud_interval", on: confKnet(1), value: "5", within: 0.5, timed: true, long: true, see: (*confLab).discoveryInterval},
		{key: "totem.knet_relay", on: confKnet(1), value: "off", see: func(l *confLab) string {
			return l.first(nil, func(p confPacket) string {
				if !p.knet(1, packet.Ping) {
					return ""
				}
				ping, _ := packet.ParsePing(p.payload)
				return confChoose(ping.Relays, "auto", "off")
			})
		}},
		{key: "totem.crypto_cipher", on: signed, value: "aes128", see: protection(0)},
		{key: "totem.crypto_hash", on: confKnet(1), value: "sha512", see: protection(1)},
		{key: "totem.secauth", on: confKnet(1), value: "on", means: confMeans{"off": "none none none", "on": "aes256 sha256 authkey"},
			see: (*confLab).protection},
		{key: "totem.keyfile", on: signed, value: "/etc/corosync/otherkey", see: func(l *confLab) string { return "/etc/corosync/" + protection(2)(l) }},
		{key: "totem.key", on: signed, value: inline, means: confMeans{"": "authkey", inline: "inline"}, see: protection(2)},
		// The statistic excludes 54 bytes of IP, UDP and knet headers. Discovery finds the 1500 of the interface.
		{key: "totem.knet_mtu", on: confKnet(1), value: "1200", means: confMeans{"0": "1446", "1200": "1146"},
			see: confKey("stats.knet.node2.link0.mtu")},
		{key: "totem.knet_compression_model", on: confKnet(1), value: "zlib", means: confMeans{"no compression": "plain", "zlib": "zlib default"},
			see: (*confLab).compression},
		{key: "totem.knet_compression_threshold", on: zlib, value: "1000", means: confMeans{"0": "zlib default", "1000": "plain"},
			see: (*confLab).compression},
		{key: "totem.knet_compression_level", on: zlib, value: "9", means: confMeans{"0": "zlib default", "9": "zlib best"},
			see: (*confLab).compression},
	}
}

func confLinkProbes() []confProbe {
	const link = "totem.interface."
	growing := confKnet(2)
	growing.oneLink = true
	return []confProbe{
		{key: "totem.link_mode", on: confKnet(2), value: "active", means: confMeans{"passive": "0", "active": "01"}, see: (*confLab).linksInUse},
		{key: link + "linknumber", on: confKnet(2, link+"knet_link_priority", "5"), value: "1", see: (*confLab).linksInUse},
		{key: link + "knet_link_priority", on: confKnet(2, link+"linknumber", "1"), value: "5", means: confMeans{"1": "0, 1", "5": "1, 5"},
			see: func(l *confLab) string { return l.linksInUse() + ", " + l.lastLogged(`best link: \d \(pri: (\d+)`) }},
		{key: link + "mcastport", on: growing, value: "5500", see: (*confLab).port},
		{key: link + "knet_transport", on: confKnet(1), value: "sctp", refusal: "different knet transport", invalid: true,
			see: func(l *confLab) string { return confChoose(l.port() != "", "udp", "other") }},
		{key: link + "knet_ping_interval", on: confKnet(1), value: "300", within: 20, timed: true, long: true, see: (*confLab).pingInterval},
		{key: link + "knet_ping_timeout", on: confKnet(1), value: "1000", within: 100, timed: true, long: true, see: (*confLab).pingTimeout},
		{key: link + "knet_ping_precision", on: confKnet(1, link+"knet_ping_interval", "2"), value: "16", timed: true, long: true,
			see: (*confLab).latencySamples},
		{key: link + "knet_pong_count", on: confKnet(1), value: "5", within: 0.4, timed: true, long: true,
			see: func(l *confLab) string { return confFormat(3000 / confNumber(l.pingTimeout())) }},
	}
}

func confQuorumProbes() []confProbe {
	const device = "quorum.device."
	with := func(listed int, key, value string) confFixture {
		return confFixture{listed: listed, keys: confKeys{key: value}}
	}
	exists := func(key string) func(*confLab) string {
		return func(l *confLab) string { return confChoose(l.get("runtime.votequorum."+key) != "", "1", "0") }
	}
	expected := confStatus("Expected votes")
	withDevice := with(3, device+"model", "net")
	return []confProbe{
		{key: "nodelist.node.quorum_votes", value: "3", see: confStatus("Total votes")},
		{key: "quorum.provider", on: with(1, "quorum.provider", ""), value: "corosync_votequorum",
			means: confMeans{"": "0", "corosync_votequorum": "1"}, see: exists("this_node_id")},
		{key: "quorum.provider_timeout", on: confFixture{prepare: confArbiter}, value: "800", within: 300, timed: true, long: true,
			see: (*confLab).providerTimeout},
		{key: "quorum.expected_votes", on: with(3, "nodelist.node.quorum_votes", "2"), value: "7",
			means: confMeans{"sum of the votes in the nodelist": "4"}, see: expected},
		{key: "quorum.two_node", on: confFixture{listed: 2}, value: "1", means: confMeans{"0": "2", "1": "1"},
			see: func(l *confLab) string { return strings.Fields(l.status("Quorum"))[0] }},
		{key: "quorum.wait_for_all", value: "1", see: confFlag("WaitForAll")},
		{key: "quorum.wait_for_all", when: "with two_node", on: with(2, "quorum.two_node", "1"), value: "0", see: confFlag("WaitForAll")},
		// A service that has begun continues when the key is removed, so that step is left out.
		{key: "quorum.allow_split_services", value: "1", timed: true, see: (*confLab).locksWithoutEvidence, on: confFixture{listed: 2,
			keys: confKeys{"quorum.two_node": "1", "quorum.wait_for_all": "0", "service.name": "openais_lck"}, prepare: confBundledService}},
		{key: "quorum.last_man_standing", value: "1", see: confFlag("LastManStanding")},
		{key: "quorum.last_man_standing_window", on: confFixture{nodes: 3, keys: confKeys{"quorum.last_man_standing": "1"}},
			value: "2000", within: 500, timed: true, long: true, see: (*confLab).lastManStandingWindow},
		{key: "quorum.auto_tie_breaker", on: confFixture{listed: 2}, value: "1", see: confFlag("AutoTieBreaker")},
		{key: "quorum.auto_tie_breaker_node", on: with(2, "quorum.auto_tie_breaker", "1"), value: "highest",
			means: confMeans{"lowest": "1", "highest": "2"}, see: confKey("runtime.votequorum.atb_type")},
		{key: "quorum.allow_downscale", value: "1", see: confFlag("AllowDownscale")},
		{key: "quorum.expected_votes_tracking", value: "1", see: exists("ev_tracking_barrier")},
		{key: device + "model", on: confFixture{listed: 3}, value: "net", means: confMeans{"": "3", "net": "5"}, see: expected},
		{key: device + "votes", on: withDevice, value: "1", see: func(l *confLab) string {
			defer l.startDevice().kill()
			return confFormat(confNumber(l.status("Total votes")) - 1)
		}},
		{key: device + "timeout", on: withDevice, value: "2000", within: 500, timed: true, long: true, see: (*confLab).deviceTimeout},
		{key: device + "sync_timeout", on: withDevice, value: "5000", see: (*confLab).deviceSyncTimeout},
	}
}

func confProcessProbes() []confProbe {
	mocked, denied := confFixture{prepare: confMockCgroup}, confFixture{prepare: confDenyRealtime}
	admission := confMeans{"": "refused", "65534": "admitted"}
	const strongest = "-2147483648" // the kernel clamps it to -20
	return []confProbe{
		{key: "system.qb_ipc_type", value: "socket", means: confMeans{"native": "shm"}, see: (*confLab).ipcType},
		{key: "system.sched_rr", on: mocked, value: "no", see: (*confLab).realtime},
		{key: "system.priority", value: "7", see: (*confLab).nice},
		{key: "system.priority", when: "if real-time scheduling is denied", on: denied, value: "7",
			means: confMeans{"max": strongest, "7": strongest}, see: (*confLab).nice},
		{key: "system.move_to_root_cgroup", on: mocked, value: "yes", means: confMeans{"auto": "not moved", "yes": "moved"},
			see: (*confLab).movedToRootCgroup},
		{key: "system.move_to_root_cgroup", name: "real-time denied", on: denied, value: "no", means: confMeans{"auto": "moved", "no": "not moved"},
			see: (*confLab).movedToRootCgroup},
		{key: "system.state_dir", value: "/run/lock", see: (*confLab).stateDir,
			on: confFixture{prepare: func(l *confLab) { l.wrap("env", "-u", "STATE_DIRECTORY") }}},
		{key: "system.state_dir", when: "if that variable is set", value: "/run/lock", means: confMeans{"$STATE_DIRECTORY": "/run"},
			on: confFixture{prepare: func(l *confLab) { l.wrap("env", "STATE_DIRECTORY=/run") }}, see: (*confLab).stateDir},
		{key: "uidgid.uid", value: "65534", means: admission, see: (*confLab).admitsNobody},
		{key: "uidgid.gid", value: "65534", means: admission, see: (*confLab).admitsNobody},
		// These two name no installed component, and read from the log which executable the daemon tried.
		{key: "service.name", value: "missing", see: confLogged(`/usr/lib/corosync/components/(\w+)`)},
		{key: "service.program", on: confFixture{keys: confKeys{"service.name": "NAME"}}, value: "/run/NAME", see: confLogged(`(/\S+/NAME)`)},
		{key: "service.durable", on: confFixture{keys: confKeys{"service.name": "openais_ckpt"}, prepare: confBundledService}, value: "yes",
			see: (*confLab).durable},
		{key: "service.quota", on: confFixture{keys: confKeys{"service.name": "corosync_kv"}, prepare: confBundledService}, value: "1M",
			means: confMeans{"1G": "1073741824", "1M": "1048576"}, see: confKey("stats.components.corosync_kv.quota")},
	}
}

// confResourceProbes use a plain file as the watchdog device, and no recovery action that affects the machine.
func confResourceProbes() []confProbe {
	const device = "/etc/corosync/otherkey"
	return []confProbe{
		{key: "resources.watchdog_device", on: confFixture{prepare: (*confLab).writeSecrets}, value: device,
			see: func(l *confLab) string { return cmp.Or(l.lastLogged(`Watchdog (\S+) is now being tickled`), "off") }},
		// The service publishes its default, and logs a change.
		{key: "resources.watchdog_timeout", value: "20", means: confMeans{"20": "changed to 20"}, see: func(l *confLab) string {
			changed := l.lastLogged(`The Watchdog timeout is (\d+)`)
			return confChoose(changed == "", l.get("resources.watchdog_timeout"), "changed to "+changed)
		}},
		{key: "resources.system.max", path: confMemory + "max", value: "0", means: confMeans{"": "stopped", "0": "failed"},
			see: confKey(confMemory + "state")},
		{key: "resources.system.recovery", path: confMemory + "recovery", on: confFixture{keys: confKeys{confMemory + "poll_period": "500"}},
			value: "none", timed: true, long: true, see: (*confLab).recoveryAction},
		{key: "resources.system.poll_period", path: confMemory + "poll_period", on: confFixture{keys: confKeys{confMemory + "max": "100"}},
			value: "1000", within: 200, timed: true, see: (*confLab).samplePeriod},
		{key: "resources.process.poll_period", path: "resources.process.app.poll_period",
			on:    confFixture{keys: confKeys{"resources.process.app.recovery": "none"}},
			value: "1000", timed: true, long: true, see: (*confLab).processPeriod},
	}
}

func confLoggingProbes() []confProbe {
	quiet := confFixture{keys: confKeys{"logging.debug": "", "logging.to_syslog": "yes", "logging.to_stderr": "yes"}, prepare: confMockSyslog}
	enabled := confMeans{"yes": "info", "no": "silent"}
	file := func(l *confLab) string { return l.level(l.node.ReadLog) }
	syslog := func(l *confLab) string { return l.level(l.syslog) }
	const line = `Config reload requested`
	return []confProbe{
		{key: "logging.to_stderr", on: quiet, value: "no", means: enabled, see: func(l *confLab) string { return l.level(l.stderr) }},
		{key: "logging.to_syslog", on: quiet, value: "no", means: enabled, see: syslog},
		{key: "logging.to_logfile", on: quiet, value: "yes", means: enabled, see: file},
		{key: "logging.logfile", on: quiet, value: "/var/log/other", means: confMeans{"": "silent", "/var/log/other": "info"},
			see: func(l *confLab) string { return l.level(func() string { return l.file("log/other") }) }},
		{key: "logging.logfile_priority", on: quiet, value: "notice", see: file},
		{key: "logging.syslog_priority", on: quiet, value: "notice", see: syslog},
		{key: "logging.syslog_facility", on: quiet, value: "local3", see: (*confLab).facility},
		{key: "logging.debug", value: "on", means: confMeans{"off": "info", "on": "debug"}, see: file},
		{key: "logging.timestamp", value: "on", see: confLogFormat(KV{Key: "hires", Value: `:\d\d\.\d{3} .*` + line}, KV{Key: "on", Value: `:\d\d .*` + line})},
		{key: "logging.fileline", value: "on", see: confLogFormat(KV{Key: "on", Value: `\] \S+\.go:\d+ ` + line}, KV{Key: "off", Value: `\] ` + line})},
		{key: "logging.function_name", value: "on", see: confLogFormat(KV{Key: "on", Value: `\] \S+ ` + line}, KV{Key: "off", Value: `\] ` + line})},
		{key: "logging.blackbox", value: "off", see: (*confLab).hasBlackbox},
	}
}

// confLabel probes a key that the daemon keeps for the tools.
func confLabel(key, stored string) confProbe {
	return confProbe{key: key, value: "east", means: confMeans{"": "absent", "east": "stored"}, see: func(l *confLab) string {
		return confChoose(len(l.cmap(stored)) > 0, "stored", "absent")
	}}
}
