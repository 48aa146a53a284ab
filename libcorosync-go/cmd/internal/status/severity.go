package status

import (
	"cmp"
	"slices"
	"time"
)

// The severities of a finding, in ascending order. The health of a cluster is the highest one that is not muted, and "ok"
// for none or info.
const (
	severityInfo     = "info"
	severityWarning  = "warning"
	severityCritical = "critical"
	healthOK         = "ok"
)

// severities lists all findings. One that a later daemon reports is a warning.
var severities = map[string]string{
	"no-quorum": severityCritical, "cut-off": severityCritical, "unheard": severityCritical,
	"service-waiting": severityCritical, "service-hung": severityCritical, "state-dir": severityCritical, "shm-full": severityCritical,
	"loopback-address": severityCritical, "config-mismatch": severityCritical, "node-missing": severityCritical,
	"delivery-stuck": severityCritical, "service-failed": severityCritical, "replicas-differ": severityCritical,
	"config-outdated": severityCritical, "service-disk-full": severityCritical,

	"watchdog-short": severityWarning, "hung-disk": severityWarning, "quarantined": severityWarning, "durability-pending": severityWarning,
	"duplicate-node": severityWarning, "config-behind": severityWarning, "history-diverged": severityWarning, "nozzle-failed": severityWarning,
	"standstill": severityWarning, "quorum-differs": severityWarning, "restless": severityWarning, "late": severityWarning,
	"relayed": severityWarning, "link-down": severityWarning, "link-lossy": severityWarning, "mtu-differs": severityWarning, "settings-differ": severityWarning,
	"even-votes": severityWarning, "no-realtime": severityWarning, "slow-disk": severityWarning, "service-problem": severityWarning,
	"qdevice-down": severityWarning, "address-missing": severityWarning, "interface-down": severityWarning, "upgrade-pending": severityWarning,
	"unsafe-quorum": severityWarning, "quorum-policy": severityWarning, "repeated-stalls": severityWarning, "restart-pending": severityWarning,
	"service-quota": severityWarning, "service-disk-low": severityWarning, "no-provider": severityWarning,
	"certificate-expires": severityWarning, "witness-incomplete": severityWarning, "witness-timeouts": severityWarning,

	"one-link": severityInfo, "node-silent": severityInfo, "silence-inactive": severityInfo,
	"qdevice-waiting": severityInfo, "quorum-by-rule": severityInfo,
}

func rank(severity string) int {
	return slices.Index([]string{severityInfo, severityWarning, severityCritical}, severity)
}

// maintenanceWindow is how long a node that was stopped on purpose raises no warning.
const maintenanceWindow = time.Hour

// severity lowers the usual one for what is expected during maintenance.
func (c *Cluster) severity(f *Finding) string {
	all := func(is func(*Node) bool) bool {
		return !slices.ContainsFunc(f.Nodes, func(id uint32) bool { n := c.Node(id); return n == nil || !is(n) })
	}
	token := time.Duration(number(c.key("runtime.config.totem.token"))) * time.Millisecond
	const deviceStart = 10 * time.Second
	switch f.ID {
	case "node-missing":
		if all(func(n *Node) bool { return n.stopped() && c.Time.Sub(*n.LeftAt) < maintenanceWindow }) {
			return severityInfo
		} else if all((*Node).stopped) {
			return severityWarning
		}
	case "link-down", "mtu-differs", "quorum-differs":
		if c.justJoined(f.Nodes, token*3/2) {
			return severityInfo
		}
	case "qdevice-down":
		if all(func(n *Node) bool { return n.Device != deviceNotVoting && c.justJoined([]uint32{n.ID}, deviceStart) }) {
			return severityInfo
		}
	case "upgrade-pending":
		if all(func(n *Node) bool { return n.UpgradeError == "" }) {
			return severityInfo
		}
	}
	return cmp.Or(severities[f.ID], severityWarning)
}

// justJoined reports whether one of the nodes, or any if none is given, has joined within a time.
func (c *Cluster) justJoined(nodes []uint32, within time.Duration) bool {
	return slices.ContainsFunc(c.Changes, func(x Change) bool {
		return c.Time.Sub(x.Time) < within && slices.ContainsFunc(x.Joined, func(id uint32) bool { return len(nodes) == 0 || slices.Contains(nodes, id) })
	})
}

// assess runs the health checks. It orders the findings by severity, muted ones last.
func (c *Cluster) assess() {
	c.Findings, c.Health, c.Tolerance = c.check(), healthOK, c.tolerance()
	mutes := c.mutes()
	for i := range c.Findings {
		f := &c.Findings[i]
		f.Severity = c.severity(f)
		if f.applyMutes(mutes); !f.Muted && rank(f.Severity) > max(rank(c.Health), 0) {
			c.Health = f.Severity
		}
	}
	order := func(f *Finding) int {
		if f.Muted {
			return -1
		}
		if f.ID == "no-quorum" {
			return rank(f.Severity) + 1
		}
		return rank(f.Severity)
	}
	slices.SortStableFunc(c.Findings, func(a, b Finding) int { return cmp.Compare(order(&b), order(&a)) })
}

// active returns the findings that are not muted.
func (c *Cluster) active() []Finding {
	return slices.DeleteFunc(append([]Finding{}, c.Findings...), func(f Finding) bool { return f.Muted })
}

// settled reports whether the cluster is healthy and complete, which is what --wait alone waits for.
func (c *Cluster) settled() bool {
	return c.Health == healthOK && !slices.ContainsFunc(c.active(), func(f Finding) bool {
		return f.ID != "one-link" && f.ID != "node-silent" && f.ID != "upgrade-pending" && f.ID != "silence-inactive"
	})
}
