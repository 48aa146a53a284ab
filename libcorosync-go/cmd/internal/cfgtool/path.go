package cfgtool

import (
	"path/filepath"
	"strings"
	"syscall"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/upgrade"
)

// absolute resolves a path for the daemon, which has another working directory. Unlike filepath.Abs
// it leaves ".." to the kernel, because that may follow a symbolic link.
func absolute(path string) string {
	dir, err := syscall.Getwd()
	if err != nil || path == "" || filepath.IsAbs(path) {
		return path
	}
	return strings.TrimSuffix(dir, "/") + "/" + strings.TrimPrefix(path, "./")
}

// explainPath follows a failure that may be due to the daemon's sandbox.
func (r *run) explainPath(path string) {
	if filepath.IsAbs(path) && upgrade.HiddenFromDaemon(path) {
		r.say(path + " exists, but the daemon's sandbox hides it (PrivateTmp= or ProtectHome= in corosync.service). " +
			"Copy it to a directory such as /usr/local/lib.")
	}
}
