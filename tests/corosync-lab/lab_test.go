//go:build cluster

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) { netns.Main(m) }

// user types commands, without rights where there is such a user.
type user struct {
	t       *testing.T
	program string
	env     []string
	as      *syscall.Credential
	runtime string // directory
}

func newUser(t *testing.T) *user {
	harness.Require(t, harness.Namespaces)
	harness.Admit(t)
	u := &user{t: t, program: netns.BuildGo(t, "daemon/cmd/corosync-lab"), runtime: t.TempDir()}
	path := os.Getenv("PATH")
	for _, p := range []string{u.program, netns.BuildGo(t, "daemon/cmd/corosync"), netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")} {
		path = filepath.Dir(p) + ":" + path
	}
	if ids, err := os.ReadFile("/proc/self/uid_map"); err == nil && strings.Contains(string(ids), "4294967295") {
		u.as = &syscall.Credential{Uid: 65534, Gid: 65534}
		for d := u.runtime; d != os.TempDir(); d = filepath.Dir(d) {
			if err := os.Chown(d, 65534, 65534); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := os.Chmod(u.runtime, 0o700); err != nil {
		t.Fatal(err)
	}
	u.env = append(os.Environ(), "PATH="+path, "XDG_RUNTIME_DIR="+u.runtime)
	t.Cleanup(func() { _, _ = u.run("down") }) // of a test that has failed
	return u
}

func (u *user) run(args ...string) ([]byte, error) {
	cmd := exec.Command(u.program, args...)
	cmd.Env, cmd.Dir = u.env, "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: u.as}
	return cmd.CombinedOutput()
}

// types carries out a command. It has to end with code, and its output has to match want.
func (u *user) types(line string, code int, want string) {
	u.t.Helper()
	args := strings.Fields(line)
	if command, script, ok := strings.Cut(line, " -c "); ok {
		args = append(strings.Fields(command), "-c", script)
	}
	out, err := u.run(args...)
	u.t.Logf("$ corosync-lab %s\n%s", line, out)
	if netns.ExitCode(err) != code || !regexp.MustCompile(want).Match(out) {
		u.t.Fatalf("%s: %v, want status %d and %q", line, err, code, want)
	}
}

// left waits until no process but this one is left in its namespace, and returns the others after a while.
func (u *user) left() (left map[int]string) {
	_ = await.Poll(10*time.Second, await.True("", func() bool { return len(u.processes()) == 0 }))
	return u.processes()
}

// processes returns command lines. Those that have ended have none.
func (u *user) processes() map[int]string {
	out := map[int]string{}
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	for _, f := range files {
		pid, _ := strconv.Atoi(strings.Split(f, "/")[2])
		line, err := os.ReadFile(f)
		if err == nil && len(line) > 0 && pid != os.Getpid() {
			out[pid] = strings.ReplaceAll(string(line), "\x00", " ")
		}
	}
	return out
}

func (u *user) nothingLeft() {
	u.t.Helper()
	if l := u.left(); len(l) > 0 {
		u.t.Errorf("processes are left: %v", l)
	}
	if files, err := os.ReadDir(u.runtime); err != nil || len(files) > 0 {
		u.t.Errorf("%s is not empty: %v %v", u.runtime, files, err)
	}
}

// A session, from the first command to the last.
func TestSession(t *testing.T) {
	u := newUser(t)
	u.types("status", 1, "create it with `corosync-lab up`")
	u.types("up --delay 2ms@1,2/3", 0, `(?s)3 nodes, knet, 2 links each.*2 ms one-way delay between sites 1 2 / 3.* 3 of 3 nodes, quorate`)
	u.types("up", 1, "is already up")
	// A refused connection takes one round trip.
	u.types("run 1 bash -c TIMEFORMAT=%3R; time : </dev/tcp/10.77.0.3/9", 1, `refused\n(0\.00[4-9]|0\.0?[1-9]|[1-9])`)
	u.types("cut 1 4", 1, "unknown node 4: valid nodes are 1 to 3")

	u.types("cut --link 0 1 2", 0, `(?s)membership unchanged; 3 of 3 nodes, quorate.*down after .*link 0: 1-2\n`)
	u.types("status", 0, `(?s)\n1 .* 1 2 3 +yes +0 to 2\n2 .* 0 to 1\n3 .* none\n.*traffic between nodes 1 and 2 is blocked on link 0`)
	u.types("heal", 0, `(?s)membership unchanged.*up after .*link 0: 1-2\n`)
	u.types("loss 10% 1", 0, "10% inbound packet loss on nodes: 1")
	u.types("heal", 0, "3 of 3 nodes, quorate")
	u.types("partition 3", 0, `cluster partitioned after .*; 1 2 quorate / 3 not quorate`)
	u.types("status", 0, `(?s)\n1 .* 1 2 +yes.*\n2 .* 1 2 +yes.*\n3 .* 3 +no `)
	u.types("heal", 0, "all partitions merged after")

	u.types("kill 3", 0, `node 3 left after .*; 2 of 3 nodes, quorate`)
	u.types("run 3 true", 1, "is powered off")
	u.types("start", 0, `node 3 joined after .*; 3 of 3 nodes, quorate`)
	u.types("pause 2", 0, `node 2 left after`)
	u.types("resume", 0, `node 2 joined after`)
	u.types("replace 1", 0, `(?s)node 1: live upgrade completed.*membership unchanged`)
	u.types("stop 1", 0, `node 1 left after`) // the new one
	u.types("start", 0, `node 1 joined after`)

	u.types("run 2 sh -c hostname; kill -9 $(cat /run/corosync.pid); exit 3", 3, "^n2\n$")
	u.types("logs 2", 0, " n2 corosync ")
	u.types("start 2", 0, "3 of 3 nodes, quorate")
	u.types("down", 0, "cluster removed after")
	u.nothingLeft()
}

// Whatever kills the keeper, nothing is left, and the next lab begins.
func TestKeeperDies(t *testing.T) {
	u := newUser(t)
	for i := range 2 { // the process outside, and process 1 of the namespaces
		u.types("up -n 2", 0, "2 of 2 nodes, quorate")
		var keepers []int
		for pid, line := range u.processes() {
			if strings.Contains(line, " "+"keeper"+" ") {
				keepers = append(keepers, pid)
			}
		}
		if len(keepers) != 2 {
			t.Fatalf("keepers: %v", keepers)
		}
		slices.Sort(keepers)
		if err := unix.Kill(keepers[i], unix.SIGKILL); err != nil {
			t.Fatal(err)
		}
		if l := u.left(); len(l) > 0 {
			t.Fatalf("processes are left: %v", l)
		}
		u.types("status", 1, "is not up")
		u.nothingLeft()
	}
}
