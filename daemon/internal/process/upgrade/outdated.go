package upgrade

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Outdated reports whether another file has been installed at path since the process was started
// from it. path may be an executable, a script or a plug-in.
func Outdated(pid int, path string) bool {
	installed, err := os.Stat(path)
	if err != nil || !installed.Mode().IsRegular() {
		return false
	}
	exe := fmt.Sprintf("/proc/%d/exe", pid)
	if filepath.Ext(path) == ".lcrso" {
		host, _ := os.Readlink(exe)
		return strings.HasSuffix(host, " (deleted)") || newerThan(pid, path)
	}
	running, err := os.Stat(exe)
	if err == nil && os.SameFile(installed, running) {
		return false
	}
	return err == nil && !isScript(path) || newerThan(pid, path)
}

func isScript(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	magic, _ := io.ReadAll(io.LimitReader(f, 2))
	return string(magic) == "#!"
}

// newerThan uses the ctime, because package managers preserve the mtime.
func newerThan(pid int, path string) bool {
	p := inspect(pid)
	var uptime unix.Timespec
	var file, link unix.Stat_t
	if p.pid == 0 || unix.Stat(path, &file) != nil || unix.Lstat(path, &link) != nil ||
		unix.ClockGettime(unix.CLOCK_BOOTTIME, &uptime) != nil {
		return false
	}
	started := time.Now().Add(p.started + clockTick - time.Duration(uptime.Nano()))
	return max(file.Ctim.Nano(), link.Ctim.Nano()) > started.UnixNano()
}
