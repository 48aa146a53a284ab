package host

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/conn"
)

const (
	corosyncUnit = "corosync.service"
	// DeviceUnit is that of the quorum device.
	DeviceUnit = "corosync-qdevice.service"
	daemonLock = "/var/run/corosync.pid"
	// exitTimeout covers the daemon's wait for its components.
	exitTimeout = 90 * time.Second
)

// dependents are the units that systemd stops with corosync, but does not start with it.
var dependents = []string{DeviceUnit, "corosync-notifyd.service", pacemakerUnit}

// Services controls the daemon, and remembers how it found it. Its actions cannot be interrupted, because the state
// would then be unknown.
type Services struct {
	// Systemd reports whether the daemon has a unit.
	Systemd bool
	// WasRunning reports whether the daemon ran at first.
	WasRunning bool

	wasEnabled bool
	active     []string // of dependents
}

// FindServices records the state of the services.
func FindServices() *Services {
	s := &Services{Systemd: property(corosyncUnit, "FragmentPath") != "", WasRunning: DaemonRunning()}
	s.wasEnabled = property(corosyncUnit, "UnitFileState") == "enabled"
	for _, unit := range dependents {
		if property(unit, "ActiveState") == "active" {
			s.active = append(s.active, unit)
		}
	}
	return s
}

func property(unit, name string) string {
	if !nodestate.Exists("/run/systemd/system") {
		return ""
	}
	value, err := run(context.Background(), "systemctl", "show", "--value", "--property", name, unit)
	if err != nil {
		return ""
	}
	return value
}

func systemctl(verb string, units ...string) error {
	_, err := run(context.Background(), append([]string{"systemctl", verb}, units...)...)
	return err
}

// DaemonRunning reports whether any corosync runs on this node, or is starting or exiting.
func DaemonRunning() bool {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	c, err := conn.Dial(ctx, "cfg", nil)
	if err == nil {
		_ = c.Close()
	}
	return !conn.NotRunning(err) || LockHolder(daemonLock) != 0
}

// Stop stops the daemon, however it was started, after the units that depend on it.
func (s *Services) Stop() error {
	if s.Systemd {
		if err := systemctl("stop", append([]string{corosyncUnit}, s.active...)...); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), exitTimeout)
	defer cancel()
	if !Await(ctx, exitTimeout, func() bool { requestShutdown(ctx); return !DaemonRunning() }) {
		return errors.New("the running corosync does not stop; stop it, and repeat the command")
	}
	return nil
}

func requestShutdown(ctx context.Context) {
	if c, err := cfg.Dial(ctx, cfg.Options{}); err == nil {
		_ = c.TryShutdown(ctx, cfg.ShutdownRegardless) // the caller observes the result
		_ = c.Close()
	}
}

// Start starts the daemon. It tests the configuration first, because a start reports some errors only to the log.
func (s *Services) Start() error {
	if err := TestConfiguration(); err != nil {
		return err
	}
	return s.start()
}

// TestConfiguration returns why the daemon would not start with its file.
func TestConfiguration() error {
	_, err := run(context.Background(), "corosync", "-t")
	return err
}

func (s *Services) start() error {
	if !s.Systemd {
		_, err := run(context.Background(), "corosync")
		return err
	}
	_ = systemctl("reset-failed", corosyncUnit) // clears the limit on the rate of starts; fails if the unit is not loaded
	return withLog(context.Background(), corosyncUnit, systemctl("start", corosyncUnit))
}

// withLog adds the end of a unit's log to the error of its start.
func withLog(ctx context.Context, unit string, err error) error {
	if err == nil {
		return nil
	}
	log, _ := run(ctx, "journalctl", "--unit", unit, "--lines", "8", "--output", "cat")
	return fmt.Errorf("%w\n%s", err, log)
}

// Enable starts the daemon at each boot, if it has a unit.
func (s *Services) Enable() error {
	if !s.Systemd || s.wasEnabled {
		return nil
	}
	return systemctl("enable", corosyncUnit)
}

// Omit keeps StartDependents from starting a unit.
func (s *Services) Omit(unit string) {
	s.active = slices.DeleteFunc(s.active, func(u string) bool { return u == unit })
}

// StartDependents starts the other units that Stop has stopped.
func (s *Services) StartDependents() error {
	if len(s.active) == 0 {
		return nil
	}
	return systemctl("start", s.active...)
}

// Restore returns the stopped services to their recorded state.
func (s *Services) Restore() (err error) {
	if s.Systemd && !s.wasEnabled {
		err = systemctl("disable", corosyncUnit)
	}
	if s.WasRunning {
		err = errors.Join(err, s.start(), s.StartDependents())
	}
	return err
}
