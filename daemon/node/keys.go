package node

import (
	"errors"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

// Keys of the map that are commands to the daemon: a value other than the "no" they begin with is the command.
const (
	keyForceGather = "runtime.force_gather"
	keyDumpFlight  = "runtime.blackbox.dump_flight_data"
	keyDumpState   = "runtime.blackbox.dump_state"
	// keyReplace names the program that is to take the place of this process, and "yes" the installed one.
	keyReplace = "runtime.replace.program"
	// KeyReplaced says what has become of that.
	KeyReplaced = "runtime.replace.status"
)

// watchKeys publishes the command keys and follows all keys that the daemon as such acts on.
func (n *Node) watchKeys() error {
	var err error
	for _, k := range []string{keyForceGather, keyDumpFlight, keyDumpState} {
		err = errors.Join(err, n.db.SetString(k, "no"))
	}
	watch := func(key string, kind icmap.Event, fn icmap.Func) {
		_, e := n.db.Track(key, kind, fn)
		err = errors.Join(err, e)
	}
	watch(keyForceGather, icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) {
		if n.command(keyForceGather) {
			n.driver.ForceGather()
		}
	})
	if n.env.Replace != nil {
		err = errors.Join(err, n.db.SetString(keyReplace, "no"))
		watch(keyReplace, icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) {
			program, _ := n.db.GetString(keyReplace)
			if !n.command(keyReplace) {
				return
			}
			if program == "yes" {
				program = ""
			}
			n.env.Replace(program)
		})
	}
	// The value stays as it was written. Inside the setter: who sets it looks for the file next.
	for k, dump := range map[string]func(){keyDumpFlight: n.env.DumpBlackbox, keyDumpState: n.env.DumpState} {
		if dump == nil {
			continue
		}
		_, e := n.db.TrackNow(k, icmap.EventAny, func(icmap.Event, string, icmap.Value, icmap.Value) { dump() })
		err = errors.Join(err, e)
	}
	// Inside the setter: whether a reload is in progress is asked at the time of the change.
	if _, e := n.db.TrackNow("totem.", icmap.EventAny|icmap.EventPrefix, n.totemChanged); e != nil {
		err = errors.Join(err, e)
	}
	watch("logging.", icmap.EventAny|icmap.EventPrefix, n.loggingChanged)
	watch("config.reload_in_progress", icmap.EventAny, n.loggingChanged)
	return err
}

// command reports whether the key holds a command, and takes it back.
func (n *Node) command(key string) bool {
	v, err := n.db.GetString(key)
	if err == nil && v == "no" {
		return false
	}
	_ = n.db.SetString(key, "no")
	return err == nil
}

func (n *Node) flag(key string) bool {
	v, err := n.db.GetUint8(key)
	return err == nil && v != 0
}

// totemChanged applies a protocol parameter that a client has written, and logs all that is in force then. What is wrong
// with it is logged, and it is in force all the same, as in 3.1.
func (n *Node) totemChanged(ev icmap.Event, key string, _, _ icmap.Value) {
	if n.flag("config.totemconfig_reload_in_progress") || !config.IsParam(key) {
		return
	}
	deleted := ""
	if ev == icmap.EventDelete {
		deleted = key
	}
	err := n.config.Update(n.db, deleted)
	log := n.env.Logs.Logger("TOTEM")
	log.Debugf("Totem related config key changed. Dumping actual totem config.")
	n.logParameters(log, n.config)
	if err != nil {
		log.Errorf("%v", err)
	}
	n.reconfigure(n.config)
	if err := n.driver.Apply(settings(n.config)); err != nil {
		log.Errorf("Cannot apply %s: %v", key, err)
	}
}
