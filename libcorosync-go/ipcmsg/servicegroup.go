package ipcmsg

import "strings"

// The process group of a service has the service's name behind one of these prefixes.
const (
	ComponentGroupPrefix = "component "
	PluginGroupPrefix    = "plugin "
)

// PacemakerFencerGroup is the process group of pacemaker-fenced, which runs as root. The fencing service defers to any member.
const PacemakerFencerGroup = "stonith-ng\x00"

// ServiceOfGroup returns the service that depends on the members of a process group, if any.
func ServiceOfGroup(group string) (name string, ok bool) {
	if group == PacemakerFencerGroup {
		return FenceService, true
	}
	if name, ok = strings.CutPrefix(group, ComponentGroupPrefix); ok {
		return name, true
	}
	return strings.CutPrefix(group, PluginGroupPrefix)
}
