package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
)

const runDir = "/run/corosyncctl"

// setup replaces the files of this node for init or join, and restarts its daemon.
type setup struct {
	*session
	services *host.Services
	backup   nodestate.Backup
	release  func()
	oldText  []byte     // nil without a file
	oldState *api.State // nil without a daemon of this release
	stopped  bool
}

func checkHost() error {
	switch {
	case os.Geteuid() != 0:
		return errNotRoot
	case nodestate.Exists("/etc/pve"):
		return fail(api.Refused, "Proxmox VE manages this node's configuration in /etc/pve; use pvecm, or edit /etc/pve/corosync.conf")
	}
	return nil
}

func lockSetup() (release func(), err error) {
	if release, err = host.Lock(runDir+"/setup", unix.F_WRLCK); errors.Is(err, unix.EAGAIN) {
		return nil, fail(api.Busy, "another init or join is running on this node")
	}
	return release, err
}

// beginSetup inspects the node. The caller must call release.
func (s *session) beginSetup(ctx context.Context) (*setup, error) {
	if err := checkHost(); err != nil {
		return nil, err
	}
	release, err := lockSetup()
	if err != nil {
		return nil, err
	}
	u := &setup{session: s, services: host.FindServices(), release: release}
	u.oldState, _ = s.state(ctx)
	if u.oldState != nil && u.oldState.Path != config.DefaultPath {
		err = fail(api.Refused, "the running daemon reads %s, but this command writes %s", u.oldState.Path, config.DefaultPath)
	} else if nodestate.Exists(config.DefaultPath) {
		u.oldText, err = config.OS{}.ReadFile(config.DefaultPath)
	}
	if err != nil {
		release()
		return nil, err
	}
	return u, nil
}

// isPlaceholder reports whether a file is like that of the packages: one node on the loopback interface.
func isPlaceholder(text []byte) bool {
	nodes := nodesOf(text)
	if len(nodes) != 1 {
		return false
	}
	links := strings.Join(nodes[0].Links[:], " ")
	addr, _ := config.ParseAddr(strings.TrimSpace(links))
	return addr.IsLoopback() || strings.TrimSpace(links) == "localhost"
}

// checkReplaceable protects a cluster that someone has set up.
func (u *setup) checkReplaceable() error {
	const advice = "; it would be replaced, and its files and data set aside"
	unused := len(u.oldText) == 0 && !u.services.WasRunning
	placeholder := isPlaceholder(u.oldText) && (u.oldState == nil || isPlaceholder(u.oldState.Text))
	name := value(u.oldText, "totem.cluster_name")
	switch {
	case u.oldState != nil && hasPeers(u.oldState):
		return fail(api.Refused, "this node is a member of the running cluster %q; first run 'corosyncctl remove %d' on another member", name, u.oldState.NodeID)
	case u.oldState == nil && u.services.WasRunning && !placeholder:
		return fail(api.Refused, "this node is running the cluster %q; first stop corosync, and then use --accept replace", name)
	case unused:
	case !placeholder:
		return u.weigh(risk(api.RiskReplace, "%s already defines the cluster %q"+advice, config.DefaultPath, name))
	case host.PacemakerHasResources():
		return u.weigh(risk(api.RiskReplace, "the one-node cluster %q has Pacemaker resources, which would stop"+advice, name))
	}
	return nil
}

func (u *setup) stop() error {
	if u.stopped {
		return nil
	}
	if u.services.WasRunning {
		u.note("Stopping corosync and the services that depend on it.")
	}
	u.stopped = true
	return u.services.Stop()
}

// install stops the daemon and writes its files. A new admission begins without the state of the last one.
func (u *setup) install(text, key []byte, admission bool) error {
	for _, path := range []string{config.DefaultPath, cmp.Or(keyPath(text), config.DefaultPath)} {
		if err := diskfile.CheckReplace(path); err != nil {
			return err
		}
	}
	if err := u.stop(); err != nil {
		return err
	}
	err := cmp.Or(os.MkdirAll(stateDir(text), 0o755), os.MkdirAll(filepath.Dir(value(text, "logging.logfile")), 0o755))
	if err == nil && admission {
		removed, _ := os.ReadFile(config.DefaultPath + ".removed") // it may be absent
		err = u.backup.SetAside(nodestate.Node{StateDirs: []string{stateDir(text), stateDir(u.oldText), stateDir(removed)}, Pacemaker: true})
	}
	if path := keyPath(text); err == nil && path != "" {
		err = u.backup.Replace(path, key, 0o400)
	}
	if path := api.EnablePath(config.DefaultPath); err == nil && !nodestate.Exists(path) {
		err = u.backup.Replace(path, []byte(optInText), 0o644)
	}
	if err != nil {
		return err
	}
	if value(text, inlineKey) != "" {
		return u.backup.Replace(config.DefaultPath, text, 0o600)
	}
	return u.backup.Replace(config.DefaultPath, text, 0o644)
}

func stateDir(text []byte) string {
	return cmp.Or(value(text, "system.state_dir"), config.DefaultStateDir)
}

// start runs the daemon, and checks that it uses the new file.
func (u *setup) start(ctx context.Context) error {
	if err := u.services.Enable(); err != nil {
		return err
	}
	if err := u.services.Start(); err != nil {
		return fmt.Errorf("corosync does not start: %w", err)
	}
	var state *api.State
	var err error
	host.Await(ctx, queryTimeout, func() bool {
		state, err = u.state(ctx)
		return err == nil || !host.DaemonRunning()
	})
	switch {
	case errors.Is(err, errNotRunning):
		return errors.New("corosync has exited after its start; its log has the cause")
	case err == nil && state.Path != config.DefaultPath:
		return fmt.Errorf("the daemon's options make it read %s instead of %s", state.Path, config.DefaultPath)
	}
	return err
}

// finish starts the dependent services, and lists the replaced files.
func (u *setup) finish() {
	if text, _ := os.ReadFile(config.DefaultPath); !hasDevice(text) { // the previous cluster's would fail
		u.services.Omit(host.DeviceUnit)
	}
	if err := u.services.StartDependents(); err != nil {
		u.note("Warning: %v", err)
	}
	if u.report.Kept = u.backup.Kept; len(u.backup.Kept) > 0 {
		u.note("The previous files and state are kept: %s", strings.Join(u.backup.Kept, " "))
	}
	if !u.services.Systemd {
		u.note("corosync has no systemd unit here, so its start at boot was not enabled.")
	}
}

// undo returns the node to its earlier state.
func (u *setup) undo() {
	if !u.stopped {
		return
	}
	if err := errors.Join(u.services.Stop(), u.backup.Restore(), u.services.Restore()); err != nil {
		u.note("Warning: this node's previous state is not fully restored: %v", err)
		return
	}
	u.note("This node's previous files and services are restored.")
}
