package server

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

// The dry run of a reload, for corosync-cfgtool --refresh; see cmap_keys(7).
const (
	keyCheckConfig  = "runtime.replace.check_config"
	keyConfigStatus = "runtime.replace.config_status"
)

func (s *server) serveConfigChecks() {
	s.node.VerifyStartWith(verifyStart)
	_, _ = s.db.Track(keyCheckConfig, icmap.EventModify, func(_ icmap.Event, _ string, value, _ icmap.Value) {
		command, _ := value.Str()
		if command == "no" {
			return
		}
		_ = s.db.SetString(keyCheckConfig, "no")
		if command == "cluster" {
			s.node.CheckFiles() // the client repeats a request that does not arrive
			return
		}
		s.node.CompareConfig(func(changed bool, needRestart []string, err error) {
			status := "done: unchanged"
			if err != nil {
				status = failure(err)
			} else if changed {
				status = "done: changed"
			}
			s.report(keyConfigStatus, strings.Join(append([]string{status}, needRestart...), " "))
		})
	})
}

// verifyStart makes the checks of corosync -t on a validated configuration, without changing this process.
func verifyStart(cfg *config.Config, m *icmap.Map) error {
	logging, _, err := config.ReadLogging(m)
	if err != nil {
		return err
	}
	logfiles := []string{logging.Logfile}
	for name := range logging.Subsys {
		logfiles = append(logfiles, logging.Subsys[name].Logfile)
	}
	for _, file := range logfiles {
		if _, err := os.Stat(filepath.Dir(file) + "/"); err != nil && filepath.IsAbs(file) {
			return fmt.Errorf("the directory of its log file is unusable: %w", err)
		}
	}
	state := config.StateDir(m)
	if _, err := os.Stat(state + "/"); err != nil && filepath.IsAbs(state) {
		return fmt.Errorf("its state directory is unusable: %w", err)
	}
	return check(cfg, m)
}
