//go:build cluster

package locks

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/election"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// shell returns the standard output and the exit code of a script in which $L is the given command.
func (c *cluster) shell(command, script string) string {
	return c.Node(1).Exec("env", "L="+command, "SHELL=/bin/sh", "sh", "-c", `cd "$0"; exec 2>/dev/null; `+script+`; echo "status $?"`, c.Dir())
}

func TestSameAsFlock(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	for _, script := range []string{
		`$L a true`, `$L a -c 'exit 42'`, `$L a -c 'kill -KILL $$'`, `$L a -c 'kill -INT $$'`, `$L a echo -h --json -- ''`,
		`$L a nonesuch`, `$L a ./a`, `$L a /`, `$L $(printf %0300d 0) true`,
		`echo '#!/nonesuch' >s; chmod +x s; $L a ./s`, `echo 'echo "$1"' >s; $L a ./s plain`,
		`$L`, `$L a`, `$L a -c`, `$L a -c a b`, `$L -Z a true`, `$L -w x a true`, `$L -E 256 a true`,
		`$L a $L -n a true 2>&1`, `$L a $L -nE0 a false`, `$L a $L -w 0 a true`, `$L a $L -w .1 -E 9 a true`, `$L -w .001 a true`,
		`$L -s a $L -sn a true`, `$L -s a $L -en a true`, `$L -o a $L --nb a true`,
		`echo in | $L a -c 'cat; echo three >&3; echo error >&2' 3>&1 2>&1`, `($L a yes; echo $? >rc) | head -1; cat rc`,
		`$L a ls /proc/self/fd | wc -l`, `$L -o a ls /proc/self/fd | wc -l`, `GODEBUG=x COMPONENT_A=b $L a printenv GODEBUG COMPONENT_A`,
		`trap '' HUP INT; $L a grep -E 'Sig(Ign|Blk)' /proc/self/status`, `ulimit -Sn 200; $L a -c 'ulimit -Sn'`,
	} {
		if got, want := c.shell(c.ctl+" lock", script), c.shell("flock", script); got != want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

func TestTokenAndSignals(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	out := c.shell(c.ctl+" lock", `$L outer $L --json inner -- printenv COROSYNC_LOCK_NAME COROSYNC_LOCK_TOKEN`)
	m := regexp.MustCompile(`^inner\n(\d+)\n{"outcome":"done","lock":{"name":"inner","token":"(\d+)","exit_status":0}}\n`).FindStringSubmatch(out)
	if m == nil || m[1] != m[2] {
		t.Errorf("output: %s", out)
	}
	holder := c.spawn(1, "a", "sh", "-c", "trap 'exit 7' TERM; echo running; sleep 3600 & wait")
	c.prints(holder, "running")
	waiter := c.spawn(1, "a", "true")
	c.prints(waiter, "Waiting for lock")
	waiter.Signal(unix.SIGTERM)
	c.exits(waiter, 128+int(unix.SIGTERM))
	holder.Signal(unix.SIGTERM)
	c.exits(holder, 7)
}

func TestTerminal(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	harness.Must(t, err)
	user := os.NewFile(uintptr(fd), "ptmx")
	defer func() { _ = user.Close() }()
	harness.Must(t, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	harness.Must(t, err)
	tty, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	harness.Must(t, err)
	defer func() { _ = tty.Close() }()
	cmd := c.Node(1).Command("setsid", "--ctty", "env", "--default-signal", c.ctl, "lock", "a", "sh", "-c",
		`trap 'echo trapped' INT; read -r x </dev/tty; sh -c "echo got $x; exec cat"; read -r x; trap - INT; echo got $x; exec cat`)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = tty, tty, tty
	harness.Must(t, cmd.Start())
	defer time.AfterFunc(timeout, func() { _, _ = user.Close(), cmd.Process.Kill() }).Stop()
	screen := ""
	for _, step := range [][2]string{{"one\n", "got one"}, {"1\n", "1\r\n1"}, {"\x03", "trapped"}, {"two\n", "got two"}, {"2\n", "2\r\n2"}, {"\x03", ""}} {
		_, err := user.WriteString(step[0])
		harness.Must(t, err)
		for buffer := make([]byte, 256); !strings.Contains(screen, step[1]); {
			n, err := user.Read(buffer)
			if screen += string(buffer[:n]); err != nil {
				t.Fatalf("%q is missing from %q: %v", step[1], screen, err)
			}
		}
	}
	if err := cmd.Wait(); fmt.Sprint(err) != "signal: interrupt" || strings.Count(screen, "trapped") != 1 {
		t.Errorf("%v, after %q", err, screen)
	}
}

func TestOutages(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	holder := c.spawn(1, "a", "sh", "-c", "echo running; sleep 3600")
	c.prints(holder, "running")
	queued := c.spawn(1, "a", "true")
	c.prints(queued, "Waiting for lock")
	c.Partition([]int{1}, []int{2, 3})
	c.exits(holder, 75)
	c.WaitQuorate(timeout, false, 1)
	waiter := c.spawn(1, "a", "true")
	c.prints(waiter, "no quorum")
	c.fails(66, "no quorum", "-n", "-E0", "a", "true")
	c.fails(66, "no quorum", "-w.3", "a", "true")
	c.Heal()
	c.exits(waiter, 0)
	c.exits(queued, 0)
	c.Node(1).Exec(c.cfgtool, "--unload", service)
	c.fails(66, "corosync-cfgtool --load "+service, "a", "true")
	c.Node(1).Stop()
	c.fails(66, "not running", "a", "true")
}

func TestJobSurvivesReplacement(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Long)
	const host = "libcorosync-go/cmd/corosync-plugin"
	current, withoutLeases := netns.BuildGo(t, host), release.Program(t, release.Second, host)
	candidate := netns.BuildGo(t, "tests/locks/testdata/candidate")
	c := newCluster(t, 3)
	holder := c.spawn(1, "a", "sh", "-c", "echo running; sleep 3600")
	c.prints(holder, "running")
	c.prints(c.Node(1).Spawn("leader", candidate, "first"), "elected")
	for i, program := range []string{current, withoutLeases, current} {
		c.Node(1).Exec(c.cfgtool, "--replace", service, program)
		if code, exited := holder.Wait(8 * time.Second); exited { // longer than a lease
			t.Fatalf("exit code %d: %s", code, holder.Output())
		}
		c.exits(c.spawn(2, "-n", "a", "true"), 1)
		c.prints(c.Node(1).Spawn(fmt.Sprint("observer", i), candidate), "1 first")
		if program == withoutLeases {
			c.fails(66, "without leases", "b", "true")
			c.prints(c.Node(2).Spawn("refused", candidate, "second", "vacant"), election.ErrNoLeases.Error())
			c.exits(c.spawn(1, "--force", "b", "true"), 0)
		}
	}
}

func TestUnprivilegedUser(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	n := c.Node(1)
	if !n.HasNobody() {
		t.Skip("needs a second user ID")
	}
	n.Exec("install", c.ctl, "/dev/shm/corosyncctl")
	lock := append(strings.Fields(netns.AsNobody), "/dev/shm/corosyncctl", "lock", "a", "true")
	if out, err := n.Try(lock...); netns.ExitCode(err) != 66 || !strings.Contains(out, "uidgid") {
		t.Errorf("without authorization: %v: %s", err, out)
	}
	n.Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cmapctl"), "-s", "uidgid.uid.65534", "u8", "1")
	n.Exec(lock...)
}
