package health

import (
	"fmt"
	"regexp"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

const (
	// proxmoxStall is the stall that resets a node: the HA watchdog of 60 s may have been fed 10 s before it began.
	proxmoxStall = 50 * time.Second
	// proxmoxDetection leaves time for a second failure, and for pmxcfs to synchronize.
	proxmoxDetection = 30 * time.Second

	defaultSyncTimeout = 30 * time.Second

	// quorumPolicy completes the advice on sbd's timeouts, which alone do not cover a daemon that reports its loss of quorum late.
	quorumPolicy = " With watchdog-only fencing, also set no-quorum-policy=suicide."
)

// deviceWait returns how long a new membership may wait for the vote of corosync-qdevice. A witness without a vote counts,
// because it gets one when the number of nodes changes.
func deviceWait(cfg *config.Config, db *icmap.Map) time.Duration {
	if cfg.Quorum.Device != "net" && !db.Has(api.WitnessKey) {
		return 0
	}
	if ms, err := db.GetUint32("quorum.device.sync_timeout"); err == nil {
		return time.Duration(ms) * time.Millisecond
	}
	return defaultSyncTimeout
}

// examineWatchdog reports timeouts with which the survivors of a failure stall until their watchdogs expire.
func examineWatchdog(p *config.Params, deviceWait time.Duration, s *stack) []finding {
	stall := func(detection time.Duration) string {
		text := fmt.Sprintf("failure detection takes up to %v", detection)
		if deviceWait > 0 {
			text += fmt.Sprintf(" and quorum.device.sync_timeout adds %v", deviceWait)
		}
		return text
	}
	// silence_timeout does not count here, because it ends as soon as a node with Proxmox's own daemon joins.
	if detection, limit := p.Token()+p.Consensus(), min(proxmoxDetection, proxmoxStall-deviceWait); s.proxmox && detection >= limit {
		return []finding{{"watchdog-short", stall(detection) + ", which is too long for the 60 s HA watchdog of Proxmox VE",
			"Node failures can reset all surviving nodes that run HA services.",
			fmt.Sprintf("In /etc/pve/corosync.conf, lower totem.token or, with many nodes, set totem.token_coefficient to 125, and raise config_version. "+
				"Keep token + consensus below %v, and below %v together with the sync_timeout of a quorum device.", proxmoxDetection, proxmoxStall)}}
	}
	if s.sbdTimeout == 0 || p.Notice()+deviceWait < s.sbdTimeout {
		return examineTakeover(p, s)
	}
	const margin = 5 // seconds
	needed := int((p.Token()+p.Consensus()+deviceWait+time.Second-1)/time.Second) + margin
	return []finding{{"watchdog-short", fmt.Sprintf("%s, but the sbd watchdog timeout is only %v", stall(p.Notice()), s.sbdTimeout),
		"A single node failure can make sbd reset all surviving nodes.",
		fmt.Sprintf("If Pacemaker's stonith-watchdog-timeout is set, first raise it to at least %d, or resources can run twice. "+
			"Raise SBD_WATCHDOG_TIMEOUT in %s to %d, and restart each node.", 2*needed, s.sbdFile, needed) + quorumPolicy + s.unusedSBDAdvice()}}
}

// unusedSBDAdvice is empty if Pacemaker relies on the watchdog. Debian enables sbd on installation, so it may never have been set up.
func (s *stack) unusedSBDAdvice() string {
	if s.pacemaker.takeover != 0 {
		return ""
	}
	return " If sbd was never set up, run systemctl disable sbd instead."
}

// examineTakeover reports that Pacemaker may start the resources of a node before sbd has reset it.
func examineTakeover(p *config.Params, s *stack) []finding {
	const sbdReaction = 4 * time.Second // its I/O timeout and loop interval
	takeover, reset := s.pacemaker.takeover, s.sbdTimeout+p.Consensus()+sbdReaction
	if takeover < 0 {
		takeover = 2 * s.sbdTimeout
	}
	if s.sbdTimeout == 0 || takeover == 0 || takeover > reset {
		return nil
	}
	return []finding{{"watchdog-short", fmt.Sprintf("stonith-watchdog-timeout is %v, but sbd may take %v to reset an evicted node", takeover, reset),
		"Its resources can run twice.",
		fmt.Sprintf("Raise Pacemaker's stonith-watchdog-timeout to at least %.0f.", max(2*s.sbdTimeout, reset+p.Token()+time.Second).Seconds()) + quorumPolicy}}
}

// examineQuorumPolicy reports watchdog-only fencing that relies on sbd to see a loss of quorum in the CIB.
func examineQuorumPolicy(s *stack) []finding {
	if c := s.pacemaker; s.sbdTimeout == 0 || c.takeover == 0 || c.disabled || c.selfFences() {
		return nil
	}
	return []finding{{"quorum-policy", "Pacemaker uses watchdog-only fencing, but its no-quorum-policy does not reset a node",
		"sbd can miss the eviction of a node that keeps pausing or merging, and its resources then run twice.",
		"While all nodes have quorum, set no-quorum-policy=suicide, which Pacemaker 3.0 calls fence. Any loss of quorum then resets a node at once. " +
			"To keep another policy, fence with an sbd disk instead."}}
}

// stopsDaemon matches the remedies that take a node out of the cluster.
var stopsDaemon = regexp.MustCompile(`Stop all nodes|restart( corosync| each node|\.)`)

// withPrecautions extends the remedies that stop a daemon, because under a watchdog that can reset hosts.
func (s *stack) withPrecautions(list []finding) []finding {
	for i := range list {
		switch f := &list[i]; {
		case !stopsDaemon.MatchString(f.do):
		case s.proxmox:
			f.do += " Disarm HA before you stop corosync on a member, because it resets nodes without quorum."
		case s.sbdTimeout != 0 || s.pacemaker.resources:
			f.do += " Before you stop a member, run corosyncctl ok-to-stop; if it refuses, first stop Pacemaker on all nodes."
		}
	}
	return list
}
