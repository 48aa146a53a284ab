//go:build linux

package inject

import (
	"fmt"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/netns"
)

// hangDisk blocks every open(2) of a file on the node's own mount of its state directory, by leaving fanotify's
// permission events unanswered. Unlike a frozen file system, this cannot outlive a test that is killed.
func (c *Cluster) hangDisk(n *netns.Node) (release func()) {
	fd, err := unix.FanotifyInit(unix.FAN_CLASS_CONTENT|unix.FAN_CLOEXEC, unix.O_RDONLY)
	if err != nil {
		c.T().Skipf("skip: a hung disk needs root and fanotify: %v", err)
	}
	release = func() { _ = unix.Close(fd) }
	dir := fmt.Sprintf("/proc/%d/root/var/lib/corosync", n.InitPID())
	if err := unix.FanotifyMark(fd, unix.FAN_MARK_ADD|unix.FAN_MARK_MOUNT, unix.FAN_OPEN_PERM, unix.AT_FDCWD, dir); err != nil {
		release()
		c.T().Skipf("skip: a hung disk needs fanotify's permission events: %v", err)
	}
	return release
}
