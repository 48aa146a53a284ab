package node

import "slices"

const keyCrashNotification = "totem.crash_notification"

// fencingGroups are the process groups of Pacemaker, sbd and dlm_controld. A crash notification would cost the other nodes a
// quorum that a quick restart preserves, and start the consensus timeout early for a member that is only paused. These clients
// reset a host for either.
var fencingGroups = []string{"crmd", "pacemaker-controld", "sbd:cluster", dlmGroup}

// hasGroup reports whether a process on any node has joined a group. Some clients include the terminating NUL in the name.
func (n *Node) hasGroup(name string) bool {
	return n.groups != nil && (n.groups.HasMembers(name+"\x00") || n.groups.HasMembers(name))
}

// configureCrashNotification applies totem.crash_notification.
func (n *Node) configureCrashNotification() {
	mode, _ := n.db.GetString(keyCrashNotification)
	n.driver.SetCrashNotification(mode == "on" || mode != "off" && !slices.ContainsFunc(fencingGroups, n.hasGroup))
}
