package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/diagnosis/health"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// verifyStart makes the checks of corosync -t on a validated configuration, without changing this process. It opens the
// files that a start opens, and leaves none behind.
func verifyStart(cfg *config.Config, m *icmap.Map) error {
	files, err := logfiles(m)
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := tryLogfile(file, cfg.Path, keyFile(m)); err != nil {
			return fmt.Errorf("its log file is unusable: %w", err)
		}
	}
	state := config.StateDir(m)
	if !filepath.IsAbs(state) {
		return fmt.Errorf("its state directory %q is not an absolute path", state)
	}
	if err := tryDirectory(state); err != nil {
		return fmt.Errorf("its state directory is unusable: %w", err)
	}
	return check(cfg, m)
}

func keyFile(m *icmap.Map) string {
	if path, err := m.GetString("totem.keyfile"); err == nil {
		return path
	}
	return config.DefaultKeyfile
}

// logfiles returns absolute paths. A service manager starts the daemon in the root directory.
func logfiles(m *icmap.Map) (files []string, err error) {
	logging, _, err := config.ReadLogging(m)
	all := []string{logging.Logfile}
	for name := range logging.Subsys {
		all = append(all, logging.Subsys[name].Logfile)
	}
	for _, file := range all {
		if file != "" {
			files = append(files, "/"+strings.TrimPrefix(file, "/"))
		}
	}
	slices.Sort(files)
	return slices.Compact(files), err
}

// tryLogfile also refuses the files that the log would ruin.
func tryLogfile(path string, inputs ...string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|syscall.O_NONBLOCK|syscall.O_NOCTTY, 0)
	if errors.Is(err, fs.ErrNotExist) {
		if target, err := os.Readlink(path); err == nil && filepath.IsAbs(target) {
			path = target
		}
		dir, _ := filepath.Split(path)
		return tryDirectory(dir)
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	for _, input := range inputs {
		if other, statErr := os.Stat(input); err == nil && statErr == nil && os.SameFile(info, other) {
			return fmt.Errorf("%s is the daemon's configuration or key", path)
		}
	}
	return err
}

// tryDirectory creates a file, because root passes access(2) on file systems such as /proc.
func tryDirectory(dir string) error {
	f, err := os.CreateTemp(dir, ".check")
	if cause, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("cannot create a file in %s: %w", dir, cause.Err)
	} else if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// hazards adds to those of the health checks what a restart or a reboot would do to the daemon's directories.
func hazards(stateDir string) func(*config.Config, *icmap.Map) []api.Hazard {
	return func(cfg *config.Config, m *icmap.Map) []api.Hazard {
		list := health.Hazards(cfg, m)
		add := func(kind api.Kind, format string, args ...any) {
			text := fmt.Sprintf(format, args...)
			list = append(list, api.Hazard{Key: text, Finding: api.Finding{Kind: kind, Text: text}})
		}
		next := config.StateDir(m)
		services, _ := os.ReadDir(filepath.Join(stateDir, "services"))
		if !sameFile(next, stateDir) && (len(services) > 0 || m.Has("service."+ipcmsg.KVService+".program")) {
			add(api.RiskData, "a restart would leave the state of the services behind in %s; on one node at a time, stop corosync, "+
				"move the content to %s, and start it", stateDir, next)
		}
		if volatile(next) {
			add(api.RiskData, "a reboot deletes the state directory %s", next)
		}
		files, _ := logfiles(m) // verifyStart has reported an error
		for _, file := range files {
			if dir := filepath.Dir(file); volatile(filepath.Dir(dir)) {
				add(api.RiskMember, "a reboot deletes the directory of the log file %s, and the daemon then does not start", file)
			}
		}
		return list
	}
}

func sameFile(a, b string) bool {
	x, err := os.Stat(a)
	y, otherErr := os.Stat(b)
	return err == nil && otherErr == nil && os.SameFile(x, y)
}

func volatile(path string) bool {
	return slices.ContainsFunc([]string{"/run/", "/var/run/", "/tmp/", "/dev/shm/"}, func(dir string) bool {
		return strings.HasPrefix(filepath.Clean(path)+"/", dir)
	})
}
