package server

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/health"
	"github.com/corosync-go/corosync/daemon/node"
)

const systemctlTimeout = 30 * time.Second

func (s *server) configSync(witness *witnessKeeper) *node.ConfigSync {
	c := &node.ConfigSync{
		Disk: storage.OS{}, CheckStart: checkStart, Hazards: hazards(s.cfg.System.StateDir), Kept: s.nodeState().Destinations,
		FencingGap: health.FencingGap, CheckService: servicefile.Own().Check, Witness: witness.serve,
	}
	if os.Getenv("NOTIFY_SOCKET") != "" && os.Getenv("INVOCATION_ID") != "" {
		c.Stop = s.stopUnit
	}
	return c
}

// checkStart adds the health checks to verifyStart.
func checkStart(cfg *config.Config, m *icmap.Map) (findings []string, err error) {
	cfg.System.StateDir = config.StateDir(m)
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

// nodeState leaves out the CIB for a daemon with a file of its own, which may be one of several on the host.
func (s *server) nodeState() nodestate.Node {
	return nodestate.Node{StateDirs: []string{s.cfg.System.StateDir}, Pacemaker: s.cfg.Path == config.DefaultPath}
}

// setStateAside is the last step of a node that has been removed. If it fails, the next init or join repeats it.
func (s *server) setStateAside() {
	var backup nodestate.Backup
	state := s.nodeState()
	state.Pacemaker = state.Pacemaker && !nodestate.PacemakerRunning()
	if err := backup.SetAside(state); err != nil {
		s.log.Errorf("Cannot set the state of the former cluster aside: %v", err)
	}
	if len(backup.Kept) > 0 {
		s.log.Noticef("The state of the former cluster is kept in %s", strings.Join(backup.Kept, " "))
	}
}
