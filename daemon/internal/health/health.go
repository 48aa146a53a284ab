package health

import (
	"fmt"
	"io"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// Print writes the failure detection time and the findings, for corosync -t.
func Print(w io.Writer, cfg *config.Config, db *icmap.Map) {
	_, _ = fmt.Fprintln(w, patience(&cfg.Totem.Params))
	for _, f := range append(examine(cfg, db, "/"), examineDisk(cfg.System.StateDir)...) {
		_, _ = fmt.Fprintln(w, f)
	}
}

// Warn logs the conditions that a starting daemon warns about.
func Warn(log logsys.Logger, cfg *config.Config, logging logsys.Settings) {
	warnExposed(cfg, logging, log)
	if w := outlasted(&cfg.Totem.Params, "/"); w != "" {
		log.Warningf("%s", w)
	}
}

// Publish stores the findings in db. offload runs work off the event loop, and then the second function on it.
func Publish(cfg *config.Config, db *icmap.Map, offload func(work, then func())) {
	publish(append(examine(cfg, db, "/"), examinePriority(cfg)...), db)
	var slow []finding
	offload(func() { slow = examineDisk(cfg.System.StateDir) }, func() { publish(slow, db) })
}
