package statskeys

import (
	"time"

	"github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/stats"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

// All returns the keys of a daemon with one knet link and no clients.
func All() []string {
	r := stats.New()
	r.Register(stats.PrefixPG, func(o *stats.Out) { stats.PG(o, 0, 0) })
	r.Register(stats.PrefixSRP, func(o *stats.Out) { stats.SRP(o, &srp.Stats{}, 0) })
	r.Register(stats.PrefixWindows, func(o *stats.Out) { stats.Windows(o, &srp.Stats{}) })
	r.Register(stats.PrefixShortcuts, func(o *stats.Out) { stats.Shortcuts(o, &srp.Stats{}) })
	r.Register(stats.PrefixKnet, func(o *stats.Out) {
		if o.Under("handle.") {
			o.Fields(knet.HandleStats{})
		}
		if o.Under("node1.link0.") {
			o.Fields(knet.LinkStats{})
		}
	})
	r.ScheduleMiss(time.Now(), time.Second)
	return r.Keys("")
}
