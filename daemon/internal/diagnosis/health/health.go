package health

import (
	"fmt"
	"io"
	"slices"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// Print writes the failure detection time and the findings, for corosync -t.
func Print(w io.Writer, cfg *config.Config, db *icmap.Map) {
	inactive := examineSilence(cfg, db, nil)
	if len(inactive) > 0 {
		cfg = withSilence(cfg, 0)
	}
	_, _ = fmt.Fprintln(w, patience(&cfg.Totem.Params))
	for _, f := range slices.Concat(inactive, examineDefaults(cfg, db), examine(cfg, db, "/"), examineStorage(&cfg.System), examineDisk(cfg.System.StateDir)) {
		_, _ = fmt.Fprintln(w, f)
	}
}

// Warn logs the conditions that a starting daemon warns about.
func Warn(log logsys.Logger, cfg *config.Config, db *icmap.Map, logging logsys.Settings) {
	warnExposed(cfg, logging, log)
	if silenceObstacle(cfg, db) != "" {
		cfg = withSilence(cfg, 0)
	}
	for _, f := range examine(cfg, db, "/") {
		if f.id == "watchdog-short" || f.id == "unsafe-quorum" || f.id == "quorum-policy" {
			log.Warningf("%s", f)
		}
	}
	for _, f := range slices.Concat(examineDefaults(cfg, db), examineStorage(&cfg.System)) {
		log.Warningf("%s", f)
	}
}
