package server

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/logsys"
)

// barrierPatience is how long systemd may take to read a message.
const barrierPatience = 5 * time.Second

// tellMainPID tells systemd which process the service is now, and waits until it has heard that. It listens to the main process
// only. If that ended first, systemd would take the service for ended.
func tellMainPID(pid int, log logsys.Logger) {
	name := os.Getenv("NOTIFY_SOCKET")
	if name == "" {
		return
	}
	if err := notifyAndWait(name, fmt.Sprintf("MAINPID=%d", pid)); err != nil {
		log.Warningf("Can't notify systemd: %s", err)
	}
}

func notifyAndWait(name, state string) error {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	defer unix.Close(fd)
	to := &unix.SockaddrUnix{Name: name}
	if err := unix.Sendto(fd, []byte(state), unix.MSG_NOSIGNAL, to); err != nil {
		return os.NewSyscallError("sendto", err)
	}
	// systemd closes the pipe when it comes to this message, behind the first.
	var pipe [2]int
	if err := unix.Pipe2(pipe[:], unix.O_CLOEXEC); err != nil {
		return os.NewSyscallError("pipe", err)
	}
	defer unix.Close(pipe[0])
	err = unix.Sendmsg(fd, []byte("BARRIER=1"), unix.UnixRights(pipe[1]), to, unix.MSG_NOSIGNAL)
	unix.Close(pipe[1])
	if err != nil {
		return os.NewSyscallError("sendmsg", err)
	}
	poll := []unix.PollFd{{Fd: int32(pipe[0])}}
	for end := time.Now().Add(barrierPatience); ; {
		n, err := unix.Poll(poll, int(max(time.Until(end), 0)/time.Millisecond))
		if err == unix.EINTR {
			continue
		}
		if n == 0 && err == nil {
			return os.ErrDeadlineExceeded
		}
		return os.NewSyscallError("poll", err)
	}
}
