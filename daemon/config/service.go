package config

import (
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ephemeralServices hold only state that belongs to connected clients.
var ephemeralServices = []string{"openais_amf", "openais_clm", "openais_lck", "openais_tmr", ipcmsg.FenceService}

// setDurable validates the durable option of a service section, and stores it as service.NAME.durable.
func (l *loader) setDurable(name, durable *item) {
	switch {
	case name != nil && name.value == ipcmsg.KVService:
		if durable != nil && durable.value != "yes" {
			l.fail(durable.line, "service %s is always durable", name.value)
		}
		l.set(name.line, "service."+name.value+".durable", text("yes"))
	case durable == nil:
	case durable.value != "yes" && durable.value != "no":
		l.fail(durable.line, "service.durable is %q, but must be yes or no", braceconf.Excerpt(durable.value))
	case name == nil || name.value == "":
		l.fail(durable.line, "service.durable requires a name in the same service section")
	case durable.value == "yes" && slices.Contains(ephemeralServices, name.value):
		l.fail(durable.line, "service %s cannot be durable, because its state ends with its clients", name.value)
	default:
		l.set(durable.line, "service."+name.value+".durable", text(durable.value))
	}
}

// reloadDurable logs the services whose durability differs in next, and deletes the option from live where next omits
// it. A service whose whole section was removed keeps running, so it keeps its setting.
func reloadDurable(live, next *icmap.Map, log logsys.Logger) {
	const section = "service."
	for key := range next.All(section) {
		name, ok := strings.CutSuffix(strings.TrimPrefix(key, section), ".program")
		if !ok || name == ipcmsg.KVService {
			continue
		}
		option := section + name + ".durable"
		before, _ := live.GetString(option)
		after, _ := next.GetString(option)
		if after == "" {
			_ = live.Delete(option) // usually absent
		}
		if (before == "yes") != (after == "yes") {
			log.Noticef("The change of %s takes effect when the service is restarted or replaced", option)
		}
	}
}
