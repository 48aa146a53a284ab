//go:build linux

package netns

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/lab"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

// host provides the namespaces and files of a node, and runs commands in it.
type host = lab.Node

// Node is one machine of a cluster.
type Node struct {
	ID     int    // node id, 1..
	Name   string // host name and name in the nodelist: n1, n2, ...
	Daemon Daemon // what Start runs; may be changed while stopped

	*host
	c       *Cluster
	dir     string
	proc    *Proc // the daemon, nil before the first Start
	procs   []*Proc
	records int // recorders started, for names
}

// Exec is Try for commands that have to succeed; it echoes the command.
func (n *Node) Exec(argv ...string) string {
	n.c.t.Helper()
	n.c.logf("%s: %s", n.Name, strings.Join(argv, " "))
	out, err := n.Try(argv...)
	if err != nil {
		n.c.t.Fatalf("%s: %s: %v\n%s", n.Name, strings.Join(argv, " "), err, out)
	}
	return out
}

// ExitCode returns the exit status in the error of Try, 0 for nil, -1 for
// anything else.
func ExitCode(err error) int {
	var ee *exec.ExitError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &ee):
		return ee.ExitCode()
	}
	return -1
}

// Spawn starts a background program whose output goes to a file. It ends with
// the cluster at the latest.
func (n *Node) Spawn(name string, argv ...string) *Proc {
	n.c.t.Helper()
	n.c.logf("%s: %s: %s &", n.Name, name, strings.Join(argv, " "))
	p, err := n.spawn(name, filepath.Join(n.dir, "log", name+".out"), nil, nil, argv...)
	if err != nil {
		n.c.t.Fatalf("%s: %s: %v", n.Name, name, err)
	}
	n.procs = append(n.procs, p)
	return p
}

// Start runs the node's daemon and returns at once.
func (n *Node) Start() {
	n.c.t.Helper()
	if n.proc != nil && n.proc.Running() {
		n.c.t.Fatalf("%s: daemon runs already", n.Name)
	}
	args := n.Daemon.Args
	if args == nil {
		args = []string{"-f"}
	}
	argv := append([]string{n.Daemon.Path}, args...)
	n.c.logf("%s: %s (%s)", n.Name, strings.Join(argv, " "), n.Daemon.Name)
	p, err := n.spawn(daemonName, filepath.Join(n.dir, "log/daemon.out"), nil, nil, argv...)
	if err != nil {
		n.c.t.Fatalf("%s: %v", n.Name, err)
	}
	n.c.sawC = n.c.sawC || n.Daemon.Name != "go"
	n.proc = p
	n.procs = append(n.procs, p)
}

// Proc is the daemon's process, nil before the first Start. It follows the daemon through live upgrades.
func (n *Node) Proc() *Proc { return n.proc }

// Running reports whether the daemon runs.
func (n *Node) Running() bool { return n.proc != nil && n.proc.Running() }

// Stop ends the daemon with SIGTERM, the orderly way, and fails the test if it
// takes longer than 20 s or ends with an error.
func (n *Node) Stop() {
	n.c.t.Helper()
	n.c.logf("%s: SIGTERM", n.Name)
	n.proc.Signal(unix.SIGTERM)
	code, ok := n.proc.Wait(20 * time.Second)
	if !ok {
		n.c.t.Fatalf("%s: daemon does not end on SIGTERM", n.Name)
	}
	if code != 0 {
		n.c.t.Errorf("%s: daemon ended with %d on SIGTERM", n.Name, code)
	}
}

// Kill ends the daemon with SIGKILL: the process dies, the machine lives.
func (n *Node) Kill() {
	n.c.t.Helper()
	n.c.logf("%s: SIGKILL", n.Name)
	n.proc.kill()
}

// Pause stops the daemon's execution; Resume continues it.
func (n *Node) Pause() {
	n.c.t.Helper()
	n.c.logf("%s: SIGSTOP", n.Name)
	n.proc.Stop()
}

// Resume continues a daemon after Pause.
func (n *Node) Resume() {
	n.c.t.Helper()
	n.c.logf("%s: SIGCONT", n.Name)
	n.proc.Continue()
}

// PowerOff kills every process of the node at once, as a crash of the machine
// does. The namespaces and files stay; [Node.Start] works again.
func (n *Node) PowerOff() {
	n.c.t.Helper()
	n.c.logf("%s: power off", n.Name)
	if err := n.host.PowerOff(n.killProcs); err != nil {
		n.c.t.Fatal(err)
	}
}

func (n *Node) killProcs() {
	for _, p := range n.procs {
		p.kill()
	}
	n.procs = nil
}

// DropInbound replaces the node's drop rules; with none, all packets pass. Unlike [Node.Filter] it programs nf_tables through
// netlink and needs no nft(8). It skips the test if the kernel lacks nf_tables.
func (n *Node) DropInbound(rules ...DropRule) {
	n.c.t.Helper()
	n.c.logf("%s drops %+v", n.Name, rules)
	if err := n.host.DropInbound(rules...); errors.Is(err, lab.ErrNoFilter) {
		n.c.t.Skipf("skip: %v", err)
	} else if err != nil {
		n.c.t.Fatal(err)
	}
}

// Link returns the node's interface with the given name, and fails the test if there is none.
func (n *Node) Link(name string) netlink.Link {
	n.c.t.Helper()
	link, err := n.Netlink().LinkByName(name)
	if err != nil {
		n.c.t.Fatalf("%s: %s: %v", n.Name, name, err)
	}
	return link
}

// WaitLog waits until the daemon's log matches re at or after offset bytes, and
// returns the match and the offset behind it.
func (n *Node) WaitLog(re string, offset int, d time.Duration) (string, int) {
	n.c.t.Helper()
	x := regexp.MustCompile(re)
	var match string
	var end int
	n.c.Eventually(d, func() error {
		s := n.ReadLog()
		if offset < len(s) {
			if loc := x.FindStringIndex(s[offset:]); loc != nil {
				match, end = s[offset+loc[0]:offset+loc[1]], offset+loc[1]
				return nil
			}
		}
		return fmt.Errorf("%s: log has no %q", n.Name, re)
	})
	return match, end
}

var tail = harness.Tail

// LimitShm gives the node an empty /dev/shm of the given size ("24m"), before anything runs in it. It is no remount: as an
// ordinary user that is refused, because mount(8) repeats options that hold ids of the outer namespace.
func (n *Node) LimitShm(size string) {
	n.c.t.Helper()
	n.Exec("mount", "-t", "tmpfs", "-o", "size="+size+",mode=1777", "tmpfs", "/dev/shm")
}

// HideUnits hides the host's systemd units, by which the daemon would find an enabled sbd.
func (n *Node) HideUnits() {
	n.c.t.Helper()
	n.Exec("sh", "-c", "! test -d /etc/systemd || mount -t tmpfs units /etc/systemd")
}

// AsNobody before a command runs it without rights.
const AsNobody = "setpriv --reuid 65534 --regid 65534 --clear-groups "

// HasNobody tells whether AsNobody works: in the user namespace of an ordinary user there is one user.
func (n *Node) HasNobody() bool {
	_, err := n.Try(append(strings.Fields(AsNobody), "true")...)
	return err == nil
}
