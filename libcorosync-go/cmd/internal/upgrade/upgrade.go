package upgrade

import (
	"slices"
	"strings"
)

// Keys of the daemon; see cmap_keys(7).
const (
	Prefix        = "runtime.replace."
	KeyStatus     = Prefix + "status"
	KeyServices   = Prefix + "services"
	KeyPending    = Prefix + "pending"
	keyComponents = "runtime.components.result"
)

// Keys are those that [Pending] and [LastError] read.
var Keys = []string{KeyStatus, KeyServices, KeyPending, keyComponents}

// Daemon is the name of the daemon in a list of pending upgrades.
const Daemon = "corosync"

// Pending returns the names of the daemon and the services that run a replaced executable. Release
// 06049e7 does not publish them, so there a failed attempt counts as a pending upgrade.
func Pending(keys map[string]string) []string {
	names, published := keys[KeyPending]
	if !published && strings.HasPrefix(keys[KeyStatus], "failed: ") {
		return []string{Daemon}
	}
	return strings.Fields(names)
}

// LastError returns why the last attempt to upgrade one of pending failed, or "".
func LastError(keys map[string]string, pending []string) string {
	var reasons []string
	if reason, failed := strings.CutPrefix(keys[KeyStatus], "failed: "); failed && len(pending) > 0 {
		reasons = append(reasons, reason)
	}
	for _, key := range []string{KeyServices, keyComponents} {
		reason, failed := strings.CutPrefix(keys[key], "failed: ")
		names := func(name string) bool { return name != Daemon && strings.Contains(reason, name) }
		if failed && slices.ContainsFunc(pending, names) {
			reasons = append(reasons, reason)
		}
	}
	return strings.Join(slices.Compact(reasons), "; ")
}
