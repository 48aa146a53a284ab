package host

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

const (
	// helperTimeout bounds the start and the exit of a Helper.
	helperTimeout = 15 * time.Second
	// lockTimeout is the time in which it takes its lock after it has detached itself.
	lockTimeout = 2 * time.Second
)

// Helper is a daemon of another package that has a lock file in /run, and detaches itself unless systemd runs it.
type Helper struct {
	Name string
	// Systemd reports whether it runs as a unit.
	Systemd bool
}

// FindHelper looks for the unit of a daemon.
func FindHelper(name string) Helper {
	return Helper{Name: name, Systemd: property(name+".service", "FragmentPath") != ""}
}

// DaemonIsUnit reports whether systemd has started corosync. Otherwise a unit that requires it would start a second one.
func DaemonIsUnit() bool {
	state := property(corosyncUnit, "ActiveState")
	return state != "" && (state != "inactive" && state != "failed" || !DaemonRunning())
}

func (h Helper) pid() int { return LockHolder(fmt.Sprintf("/run/%s/%[1]s.pid", h.Name)) }

// Running reports whether the daemon runs, however it was started.
func (h Helper) Running() bool { return h.pid() != 0 }

// Args returns the command line of the running daemon.
func (h Helper) Args() []string {
	line, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", h.pid())) // it may have just exited
	return strings.Split(string(line), "\x00")
}

func (h Helper) fileState() string { return property(h.Name+".service", "UnitFileState") }

// CheckUnit returns why systemd would not start the daemon.
func (h Helper) CheckUnit() error {
	if strings.HasPrefix(h.fileState(), "masked") {
		return fmt.Errorf("%s.service is masked; run 'systemctl unmask %[1]s'", h.Name)
	}
	return nil
}

// Active reports whether systemd runs the daemon.
func (h Helper) Active() bool { return property(h.Name+".service", "ActiveState") == "active" }

// systemctl leaves the links of the init script alone, which the sandbox of corosync does not permit to change.
func (h Helper) systemctl(ctx context.Context, args ...string) error {
	argv := append(append([]string{"systemctl"}, args...), h.Name+".service")
	cmd := command(ctx, argv)
	cmd.Env = append(os.Environ(), "SYSTEMCTL_SKIP_SYSV=1")
	out, err := cmd.CombinedOutput()
	_, err = outcome(argv, out, err)
	return err
}

// Start enables and starts the daemon, and waits until its tool gets a response. args apply only without systemd.
func (h Helper) Start(ctx context.Context, args ...string) error {
	if h.Systemd && h.fileState() != "enabled" {
		if err := h.systemctl(ctx, "enable"); err != nil {
			return err
		}
	}
	var err error
	if !h.Running() {
		err = h.launch(ctx, args)
	}
	if err == nil {
		locked := time.Now().Add(lockTimeout)
		Await(ctx, helperTimeout, func() bool {
			_, err = h.Status(ctx)
			return err == nil || !h.Running() && time.Now().After(locked)
		})
	}
	if err != nil {
		return fmt.Errorf("%s does not start; its log has the cause: %w", h.Name, err)
	}
	return nil
}

func (h Helper) launch(ctx context.Context, args []string) error {
	if !h.Systemd {
		if err := os.MkdirAll("/run/"+h.Name, 0o770); err != nil {
			return err
		}
		return command(ctx, append([]string{h.Name}, args...)).Run() // its children would keep a pipe open
	}
	_ = h.systemctl(ctx, "reset-failed") // as in Services.start
	// The default mode would cancel a stop of corosync that is under way.
	return withLog(ctx, h.Name+".service", h.systemctl(ctx, "start", "--job-mode=fail"))
}

// Stop stops and disables the daemon.
func (h Helper) Stop(ctx context.Context) error {
	if h.Systemd {
		err := h.systemctl(ctx, "stop")
		if err == nil && h.fileState() == "enabled" {
			err = h.systemctl(ctx, "disable")
		}
		if err != nil {
			return err
		}
		_ = h.systemctl(ctx, "reset-failed")
	}
	if pid := h.pid(); pid != 0 {
		_ = syscall.Kill(pid, syscall.SIGTERM) // it may have just exited
	}
	if !Await(ctx, helperTimeout, func() bool { return !h.Running() }) {
		return fmt.Errorf("%s, process %d, does not stop", h.Name, h.pid())
	}
	return nil
}

// Ask returns the output of the daemon's tool.
func (h Helper) Ask(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, helperTimeout)
	defer cancel()
	return run(ctx, append([]string{h.Name + "-tool"}, args...)...)
}

// Status returns the daemon's status. Its tool also succeeds, without output, if the daemon exits instead of responding.
func (h Helper) Status(ctx context.Context) (string, error) {
	status, err := h.Ask(ctx, "-s")
	if err == nil && status == "" {
		err = fmt.Errorf("%s has exited without a response", h.Name)
	}
	return status, err
}

// dropIn is the file with which Override changes the unit.
func (h Helper) dropIn() string {
	return filepath.Join("/etc/systemd/system", h.Name+".service.d", "50-corosyncctl.conf")
}

// Override gives the unit other arguments from its next start on. Without any, it restores those of the package.
func (h Helper) Override(ctx context.Context, args string) error {
	if !h.Systemd {
		return nil
	}
	path, err := exec.LookPath(h.Name)
	switch {
	case err != nil:
	case args == "":
		err = os.RemoveAll(h.dropIn())
	default:
		text := fmt.Sprintf("# Written by corosyncctl join.\n[Service]\nExecStart=\nExecStart=%s %s\n", path, args)
		err = nodestate.WriteFile(h.dropIn(), []byte(text), 0o644)
	}
	if err == nil {
		_, err = run(ctx, "systemctl", "daemon-reload")
	}
	return err
}

// Run returns the output of a command, which is also part of any error.
func Run(ctx context.Context, argv ...string) (string, error) { return run(ctx, argv...) }
