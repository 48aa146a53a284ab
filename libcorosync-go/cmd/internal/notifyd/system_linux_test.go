package notifyd

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// The syslog daemon starts after the first message, and restarts before each later one.
func TestSyslogIsTriedAgain(t *testing.T) {
	l := systemLog{network: "unixgram", address: t.TempDir() + "/log"}
	l.write(sevNotice, "lost")
	for severity, priority := range map[int]string{sevError: "<27>", sevWarning: "<28>", sevNotice: "<29>"} {
		fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
		if err == nil {
			err = unix.Bind(fd, &unix.SockaddrUnix{Name: l.address})
		}
		if err != nil {
			t.Fatal(err)
		}
		l.write(severity, "delivered")
		b := make([]byte, 1024)
		n, err := unix.Read(fd, b)
		_, _ = unix.Close(fd), os.Remove(l.address)
		got, end := string(b[:max(n, 0)]), fmt.Sprintf(" notifyd[%d]: delivered\n", os.Getpid())
		if !strings.HasPrefix(got, priority) || !strings.HasSuffix(got, end) {
			t.Fatalf("received %q (%v), want %s and %q", got, err, priority, end)
		}
	}
	_ = l.w.Close()
}
