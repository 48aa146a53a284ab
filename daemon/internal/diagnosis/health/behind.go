package health

import (
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

// examineBehind reports a node that cannot catch up with a change of corosyncctl.
func examineBehind(cause string) []finding {
	if cause == "" {
		return nil
	}
	return []finding{{"config-behind", cause,
		"It runs with older settings, and stays out of the cluster if its nodelist lacks a member.",
		"Remove that cause. The node retries every few seconds."}}
}

// examineOutdated reports a node that has given up quorum for a ring with a later configuration.
func examineOutdated(cause string) []finding {
	if cause == "" {
		return nil
	}
	return []finding{{"config-outdated", cause,
		"It was restored from an old copy, or removed while it was down, and refuses quorum.",
		"Run corosyncctl invite on a member, and the command that it prints on this node. If the others are gone for good, " +
			"run corosyncctl config apply --accept quorum /etc/corosync/corosync.conf here."}}
}

// examineRestart reports settings that the daemon has loaded, but applies only at its next start.
func examineRestart(db *icmap.Map) []finding {
	list, _ := db.GetString(config.KeyPendingRestart)
	keys := slices.DeleteFunc(strings.Fields(list), func(key string) bool { // corosync-cfgtool --load may have started a new service
		name, isService := strings.CutPrefix(key, "service.")
		return isService && db.Has("runtime.components."+strings.TrimSuffix(name, "program")+"state")
	})
	if len(keys) == 0 {
		return nil
	}
	return []finding{{"restart-pending", "the daemon has not applied the changes of " + strings.Join(keys, ", "),
		"They take effect at its next start, which may be after a failure.",
		"On one node at a time, restart corosync."}}
}
