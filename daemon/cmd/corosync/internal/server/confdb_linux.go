package server

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/ipcserver"
	"github.com/corosync-go/corosync/daemon/node"
)

// envMainConfig names corosync.conf in corosync 1.x. Only standalone libconfdb honours it, because it has no -c.
const envMainConfig = "COROSYNC_MAIN_CONFIG_FILE"

// ServeConfdb is corosync --serve-confdb: it reads the configuration and serves it to the libconfdb at the other
// end of standard input. It returns the exit code.
func ServeConfdb(path string, stderr io.Writer) int {
	fail := func(code int, err error) int {
		_, _ = fmt.Fprintln(stderr, "corosync --serve-confdb:", err)
		return code
	}
	if info, err := os.Stdin.Stat(); err != nil || info.Mode()&os.ModeSocket == 0 {
		return fail(ExitUsage, errors.New("standard input is not a socket; this option is for libconfdb"))
	}
	reader, err := node.Reader(os.Getenv(config.EnvInterfaces))
	if err != nil {
		return fail(exitMainConfig, err)
	}
	if reader.File == config.DefaultPath {
		path = cmp.Or(path, os.Getenv(envMainConfig))
	}
	db := icmap.New()
	if _, err := reader.Read(cmp.Or(path, reader.Path()), config.OS{}, db); err != nil {
		return fail(exitMainConfig, err)
	}
	closeInherited()
	if ipcserver.ServeConfdb(db, os.Stdin) != nil {
		return exitFatal // the client sees the closed socket
	}
	return ExitOK
}

// closeInherited closes the application's descriptors except standard input. Otherwise this process would keep its
// pipes and locks alive. The runtime's own descriptors are close-on-exec, and inherited ones cannot be.
func closeInherited() {
	entries, _ := os.ReadDir("/proc/self/fd") // without /proc they stay open
	for _, entry := range entries {
		fd, _ := strconv.Atoi(entry.Name())
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); fd > 0 && err == nil && flags&unix.FD_CLOEXEC == 0 {
			_ = unix.Close(fd)
		}
	}
}
