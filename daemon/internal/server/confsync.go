package server

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conffiles"
	"github.com/corosync-go/corosync/daemon/internal/health"
	"github.com/corosync-go/corosync/daemon/node"
)

const systemctlTimeout = 30 * time.Second

func (s *server) configSync() *node.ConfigSync {
	c := &node.ConfigSync{Disk: conffiles.OS{}, CheckStart: checkStart}
	if os.Getenv("NOTIFY_SOCKET") != "" && os.Getenv("INVOCATION_ID") != "" {
		c.Stop = s.stopUnit
	}
	return c
}

// checkStart adds the sandbox and the health checks to verifyStart.
func checkStart(cfg *config.Config, m *icmap.Map) (findings []string, err error) {
	cfg.System.StateDir = config.StateDir(m)
	if logging, _, _ := config.ReadLogging(m); logging.File && logging.Logfile != "" {
		if err := (conffiles.OS{}).Writable(filepath.Dir(logging.Logfile)); err != nil {
			return nil, fmt.Errorf("the daemon could not start, because it cannot create the logfile %s: %w", logging.Logfile, err)
		}
	}
	if err := verifyStart(cfg, m); err != nil {
		return nil, fmt.Errorf("the daemon could not start: %w", err)
	}
	var text strings.Builder
	health.Print(&text, cfg, m)
	findings, err = checkFenceConf(cfg, m)
	if err != nil {
		findings = append(findings, err.Error()) // the daemon starts, and a new node has no device yet
	}
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	return append(findings, lines[1:]...), nil // the first is the failure detection time
}

// stopUnit lets systemd stop Pacemaker first, which moves its resources away.
func (s *server) stopUnit() {
	s.offload(func() {
		ctx, cancel := context.WithTimeout(context.Background(), systemctlTimeout)
		defer cancel()
		if out, err := exec.CommandContext(ctx, "systemctl", "--no-block", "stop", "corosync.service").CombinedOutput(); err != nil {
			s.log.Errorf("Cannot stop this node; run 'systemctl stop corosync': %v: %s", err, out)
		}
	}, func() {})
}
