package bundle

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

const commandTimeout = 20 * time.Second

// AddLogs adds the blackbox, the journal and, unless its path is empty, the log file.
func (a *Archive) AddLogs(ctx context.Context, logfile string) {
	if logfile != "" {
		text, err := readEnd(logfile)
		a.addLog("corosync.log", fileRecord, text, err)
	}
	text, err := output(ctx, "corosync-blackbox")
	a.addLog("blackbox.txt", blackboxRecord, text, err)
	text, err = journal(ctx, "corosync")
	a.addLog("journal.txt", journalRecord, text, err)
}

func journal(ctx context.Context, unit string) (string, error) {
	return output(ctx, "journalctl", "--unit="+unit, "--lines=20000", "--output=short-iso-precise", "--no-pager")
}

// AddHost adds the versions, the daemon's check of the configuration, and what the kernel reports about the network.
func (a *Archive) AddHost(ctx context.Context) {
	for name, path := range map[string]string{"proc-net-snmp.txt": "/proc/net/snmp", "proc-net-dev.txt": "/proc/net/dev", "kernel.txt": "/proc/version"} {
		text, err := readEnd(path)
		a.add(name, text, err)
	}
	for name, argv := range map[string][]string{
		"version.txt": {"corosync", "-v"}, "config-test.txt": {"corosync", "-t"},
		"ip-addr.txt": {"ip", "-s", "-d", "addr"}, "ip-route.txt": {"ip", "route", "show", "table", "all"},
	} {
		text, err := output(ctx, argv...)
		a.AddReport(name, text, err)
	}
}

func output(ctx context.Context, argv ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	text, err := exec.CommandContext(ctx, sibling(argv[0]), argv[1:]...).CombinedOutput()
	return string(text), err
}

// sibling prefers the program that is installed beside this one.
func sibling(program string) string {
	if self, err := os.Executable(); err == nil {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(self), program)); err == nil {
			return path
		}
	}
	return program
}

// readEnd reads the last maxMember bytes of a regular file. A log may also be a pipe or a device, which would block.
func readEnd(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	if !info.Mode().IsRegular() {
		return "", &fs.PathError{Op: "read", Path: path, Err: errors.New("not a regular file")}
	}
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	text, err := io.ReadAll(io.NewSectionReader(f, max(info.Size()-maxMember, 0), maxMember))
	return string(text), err
}
