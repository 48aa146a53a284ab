package server

import (
	"strings"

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
