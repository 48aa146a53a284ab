package servicefile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/process/diskfile"
	"github.com/corosync-go/corosync/daemon/internal/process/selinux"
)

const (
	// probeTimeout bounds the trial run of an executable.
	probeTimeout = 5 * time.Second
	// minSpace is what a new durable state needs to take changes.
	minSpace = 20 << 20
)

// Service is a service section.
type Service struct {
	Name, Program string
	// StateDir is the daemon's state directory if the service is durable.
	StateDir string
}

// Configured returns the service sections of a configuration.
func Configured(keys *icmap.Map) (list []Service) {
	const section = "service."
	for key, value := range keys.All(section) {
		name, ok := strings.CutSuffix(strings.TrimPrefix(key, section), ".program")
		if !ok {
			continue
		}
		s := Service{Name: name}
		s.Program, _ = value.Str()
		if durable, _ := keys.GetString(section + name + ".durable"); durable == "yes" {
			s.StateDir = config.StateDir(keys)
		}
		list = append(list, s)
	}
	return list
}

// Check returns why a service could not start. It executes only the installation's own files, because any other might
// begin to serve.
func (in Installation) Check(s Service) error {
	if err := errors.Join(CheckName(s.Name), CheckPidfd()); err != nil {
		return err
	}
	program, err := in.Find(Directory, s.Name, s.Program)
	own := s.Program == "" && bundled(s.Name) != ""
	switch {
	case errors.Is(err, fs.ErrNotExist) && own:
		return fmt.Errorf("%s is missing; reinstall corosync", in.Path(bundled(s.Name)))
	case err != nil:
		return err
	case filepath.Ext(program) == PluginSuffix:
		err = in.checkPluginHost()
	case program == in.Path(bundled(s.Name)):
		err = probe(program)
	case unix.Access(program, unix.X_OK) != nil:
		err = fmt.Errorf("%s may not be executed; check for a noexec mount", program)
	}
	if err == nil && s.StateDir != "" {
		dir := filepath.Join(s.StateDir, "services")
		states, _ := fs.Glob(os.DirFS(dir), s.Name+".*/state-?.db") // the name has no special characters
		err = checkStorage(dir, len(states) == 0)
	}
	return err
}

// CheckPidfd fails on an old kernel, and under a filter that hides these system calls. A component would start there, but
// nothing could stop it or the applications that it supervises.
func CheckPidfd() error {
	fd, err := unix.PidfdOpen(os.Getpid(), 0)
	if err == nil {
		err = unix.PidfdSendSignal(fd, 0, nil, 0)
		_ = unix.Close(fd)
	}
	if err == unix.ENOSYS || err == unix.EPERM {
		return fmt.Errorf("this kernel does not support pidfd, or a system call filter hides it: %w", err)
	}
	return nil
}

// probe finds what the file's mode does not show: damage, another architecture, or a policy that forbids the execution.
func probe(program string) error {
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "--version")
	cmd.Env = []string{}
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s does not run: %w", program, err)
	}
	return nil
}

// checkPluginHost searches where the Runner does.
func (in Installation) checkPluginHost() error {
	const host = "corosync-plugin-host"
	if !diskfile.Exists(in.Path(host)) && !diskfile.Exists(in.Path("../lib/corosync/"+host)) && !diskfile.Exists("/usr/lib/corosync/"+host) {
		return errors.New(host + " is missing; install the package corosync-plugin")
	}
	return probe(in.Path(Runner))
}

// checkStorage creates a file in dir, or in the nearest parent that exists. A state that exists has its own space, and must start
// on a full disk so that it can be emptied.
func checkStorage(dir string, isNew bool) error {
	f, err := os.CreateTemp(dir, ".check")
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir && !diskfile.Exists(dir) {
		return checkStorage(parent, isNew)
	}
	if cause, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("cannot store its state in %s: %w", dir, selinux.Explain(cause.Err, "dir write", dir))
	} else if err != nil {
		return err
	}
	err = checkMap(f)
	_, _ = f.Close(), os.Remove(f.Name())
	if err != nil {
		return fmt.Errorf("cannot map its database in %s: %w", dir, err)
	}
	var stat unix.Statfs_t
	if isNew && unix.Statfs(dir, &stat) == nil && stat.Blocks > 0 && stat.Bavail*uint64(stat.Bsize) < minSpace {
		return fmt.Errorf("cannot store its state in %s: less than %d MB are free", dir, minSpace>>20)
	}
	return nil
}

// checkMap finds a policy that forbids mmap(2), which the database needs.
func checkMap(f *os.File) error {
	memory, err := unix.Mmap(int(f.Fd()), 0, 1, unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return selinux.Explain(err, "file map", f.Name())
	}
	return unix.Munmap(memory)
}
