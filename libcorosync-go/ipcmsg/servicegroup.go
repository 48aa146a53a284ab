package ipcmsg

import "strings"

// The process group of a service has the service's name behind one of these prefixes.
const (
	ComponentGroupPrefix = "component "
	PluginGroupPrefix    = "plugin "
)

// ServiceOfGroup returns the service that a process group is named after, if any.
func ServiceOfGroup(group string) (name string, ok bool) {
	if name, ok = strings.CutPrefix(group, ComponentGroupPrefix); ok {
		return name, true
	}
	return strings.CutPrefix(group, PluginGroupPrefix)
}
