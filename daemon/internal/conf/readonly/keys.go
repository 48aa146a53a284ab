package readonly

import (
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// state lists the trees in which the daemon publishes its state.
var state = []string{
	"stats.", "runtime.components.", "runtime.config.", "runtime.findings.", "runtime.members.", "runtime.mutes.",
	"runtime.services.", "runtime.totem.", "runtime.votequorum.", "runtime.cman.", "internal_configuration.", "uidgid.",
}

// known has the other visible keys, without their indexes. The reasons for a refused configuration are missing, because
// they may quote it.
var known = func() map[string]bool {
	keys := map[string]bool{}
	for _, key := range []string{
		"nodelist.node.0.ring0_addr", "nodelist.local_node_pos", "totem.cluster_uuid",
		"quorum.device.net.algorithm", "quorum.device.net.host", "quorum.device.net.port", "quorum.device.net.tie_breaker",
		"quorum.device.net.tls", "quorum.device.heuristics.mode",
		"runtime.replace.status", "runtime.replace.services", "runtime.replace.pending",
		"config.reload_in_progress", "config.totemconfig_reload_in_progress", "config.reload_status",
	} {
		keys[withoutIndexes(key)] = true
	}
	for _, key := range config.Schema {
		keys[strings.Replace(key.Name, ".N.", "..", 1)] = key.Name != "totem.key"
	}
	return keys
}()

func withoutIndexes(key string) string {
	if !hasPrefix(key, "nodelist.node.", "totem.interface.") {
		return key
	}
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, key)
}

func hasPrefix(key string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(key, p) })
}

// Visible reports whether a key is known to hold no secret. Options of services, keys of applications and misspelled
// keys may hold one.
func Visible(key string) bool {
	if strings.HasPrefix(key, "service.") {
		return strings.HasSuffix(key, ".program") || strings.HasSuffix(key, ".durable") || key == ipcmsg.KVQuotaKey
	}
	return hasPrefix(key, state...) || known[withoutIndexes(key)]
}

// Queryable reports whether a shell pattern may be sent to other nodes. Earlier releases do not apply [Visible] and only
// withhold totem.key, so a pattern must stay within the sections that status tools compare.
func Queryable(pattern string) bool {
	return Visible(pattern) || hasPrefix(pattern, "totem.", "quorum.", "nodelist.")
}
