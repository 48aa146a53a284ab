//go:build system

package packages

import (
	"bytes"
	"embed"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

//go:embed testdata/*.sh
var scripts embed.FS

func script(t *testing.T, name string) string {
	t.Helper()
	b, err := scripts.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// kinds are what base systems have besides the cluster software of an administrator's node: packages, and what commands do.
var kinds = map[string]struct{ packages, commands string }{
	"rpm":         {"dnf dnf-plugins-core rpm", "rm /etc/dnf/plugins/local.conf"}, // Fedora does not install that plug-in
	"qb":          {packages: "libqb-dev"},
	"development": {packages: "libsam4 gcc libc6-dev dpkg-dev pkg-config libcpg-dev libcmap-dev libcfg-dev libquorum-dev libvotequorum-dev libsam-dev"},
	"clients":     {packages: "sbd dlm-controld"},
	"services":    {packages: "gcc libc6-dev make pkg-config libqb-dev fence-agents"},
	"upgrade":     {commands: fetchUpgrade},
	"autopkgtest": {"autopkgtest dpkg-dev", fetchTests},
	"managers":    {commands: fetchManagers},
	"witness":     {commands: fetchWitness},
	"bare":        {commands: prepareBare},
	"manual":      {"openssh-client openssh-server", prepareManual},
}

var making sync.Mutex

// base returns a base system, and makes it at the first call on this machine. It is named by its suite and its kind.
func base(t *testing.T, name string) string {
	t.Helper()
	harness.Require(t, harness.Root, "mmdebstrap")
	const dir = harness.Systems
	harness.Must(t, os.MkdirAll(dir, 0o755))
	making.Lock()
	defer making.Unlock()
	suite, kind, special := strings.Cut(name, " ")
	plain := filepath.Join(dir, suite)
	makeBase(t, plain, "base.sh", suite)
	if !special {
		return plain
	}
	k, ok := kinds[kind]
	if !ok {
		t.Fatalf("no kind of system is called %q", kind)
	}
	makeBase(t, plain+"-"+kind, "kind.sh", plain, k.packages, k.commands)
	return plain + "-" + kind
}

// makeBase makes a base system by a script, if there is none yet.
func makeBase(t *testing.T, b, by string, args ...string) {
	t.Helper()
	if _, err := os.Stat(b); err == nil {
		return
	}
	// What an interrupted run has left has no mounts: those ended with their namespace.
	if err := os.RemoveAll(b + ".new"); err != nil {
		t.Fatal(err)
	}
	args = append([]string{"--mount", "bash", "-c", script(t, by), "-", b}, args...)
	if out, err := exec.Command("unshare", args...).CombinedOutput(); err != nil {
		t.Skipf("needs Debian's package registry to make the system %s: %v\n%s", filepath.Base(b), err, out)
	}
}

// system is a running Debian.
type system struct {
	t    *testing.T
	name string
	pid  string // of its systemd
}

// network is a switch that systems of one test share, in a namespace of its own.
type network struct {
	pid  string
	next int
}

func newNetwork(t *testing.T) *network {
	t.Helper()
	cmd := exec.Command("unshare", "--net", "sh", "-c", "ip link add switch type bridge && ip link set switch up && echo up && read end")
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { in.Close(); _ = cmd.Wait() })
	if _, err := io.ReadFull(out, make([]byte, 3)); err != nil {
		t.Skip("needs network namespaces with bridges")
	}
	return &network{pid: fmt.Sprint(cmd.Process.Pid)}
}

// address is that of the nth system.
func address(n int) string { return fmt.Sprintf("10.99.0.%d", n) }

// start boots a system. With a network, it gets the next address there.
func start(t *testing.T, suite, name string, net *network) *system {
	t.Helper()
	b := base(t, suite)
	harness.Admit(t)
	layer, err := os.MkdirTemp(filepath.Dir(b), "layer-")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range []string{"up", "work", "root"} {
		if err := os.Mkdir(filepath.Join(layer, d), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	mount, err := exec.Command("findmnt", "-nt", "cgroup2", "-o", "TARGET").Output()
	if err != nil {
		t.Skip("needs the unified control group hierarchy")
	}
	group := filepath.Join(strings.Fields(string(mount))[0], filepath.Base(layer))
	if err := os.Mkdir(group, 0o755); err != nil {
		t.Skipf("needs control groups: %v", err)
	}
	// systemd must see its group as the root, so it enters the group before the namespace.
	cmd := exec.Command("bash", "-c", `echo $$ >"$0/cgroup.procs" && exec unshare --cgroup --pid --mount --net --uts --ipc --fork --kill-child bash -c "$@"`,
		group, script(t, "init.sh"), "-", b, layer, name)
	var console bytes.Buffer
	cmd.Stdout, cmd.Stderr = &console, &console
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = os.WriteFile(filepath.Join(group, "cgroup.kill"), []byte("1"), 0)
		_ = cmd.Wait()
		removeGroups(group)
		_ = os.RemoveAll(layer)
	})
	s := &system{t: t, name: name}
	t.Cleanup(s.saveLogs)
	s.await("systemd", 30*time.Second, func() bool {
		task := fmt.Sprintf("/proc/%d/task/%[1]d/children", cmd.Process.Pid)
		child, _ := os.ReadFile(task)
		s.pid = strings.TrimSpace(string(child))
		comm, _ := os.ReadFile("/proc/" + s.pid + "/comm")
		return s.pid != "" && string(comm) == "systemd\n"
	})
	if net != nil {
		net.next++
		outside := fmt.Sprintf("port%d", net.next)
		plug := fmt.Sprintf("ip link add %s type veth peer name eth0 netns %s && ip link set %[1]s master switch up", outside, s.pid)
		harness.Run(t, "nsenter", "-t", net.pid, "--net", "sh", "-c", plug)
		s.run("ip addr add " + address(net.next) + "/24 dev eth0 && ip link set eth0 up")
	}
	s.await("boot", time.Minute, func() bool {
		out, _ := s.try("systemctl is-system-running --wait")
		return strings.Contains(out, "running") || strings.Contains(out, "degraded")
	})
	return s
}

// removeGroups removes a control group and those below it, which are empty once their last process is gone.
func removeGroups(dir string) {
	below, _ := os.ReadDir(dir)
	for _, d := range below {
		if d.IsDir() {
			removeGroups(filepath.Join(dir, d.Name()))
		}
	}
	for range 100 {
		if err := os.Remove(dir); err == nil || os.IsNotExist(err) {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// try runs commands as root in the system, without a terminal.
func (s *system) try(commands string) (string, error) {
	cmd := exec.Command("nsenter", "-t", s.pid, "--all", "env", "-i", "HOME=/root", "TERM=dumb", "LANG=C.UTF-8",
		"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "bash", "-c", commands)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// run is try for commands that must succeed.
func (s *system) run(commands string) string {
	s.t.Helper()
	out, err := s.try(commands)
	if err != nil {
		s.t.Fatalf("%s: %s: %v\n%s", s.name, commands, err, out)
	}
	return out
}

// put copies files into a directory of the system.
func (s *system) put(dir string, files ...string) {
	s.t.Helper()
	args := append([]string{"-C", filepath.Dir(files[0]), "-c"}, names(files)...)
	pack := exec.Command("tar", args...)
	unpack := exec.Command("nsenter", "-t", s.pid, "--all", "sh", "-c", "mkdir -p "+dir+" && tar -C "+dir+" -x")
	var err error
	if unpack.Stdin, err = pack.StdoutPipe(); err != nil {
		s.t.Fatal(err)
	}
	if err := pack.Start(); err != nil {
		s.t.Fatal(err)
	}
	if out, err := unpack.CombinedOutput(); err != nil || pack.Wait() != nil {
		s.t.Fatalf("copying to %s: %v\n%s", s.name, err, out)
	}
}

func names(files []string) []string {
	var n []string
	for _, f := range files {
		n = append(n, filepath.Base(f))
	}
	return n
}

// await asks until a condition holds.
func (s *system) await(what string, limit time.Duration, holds func() bool) {
	s.t.Helper()
	await.Eventually(s.t, limit, await.True(s.name+": "+what, holds))
}

// saveLogs keeps the journal of a failed test.
func (s *system) saveLogs() {
	if s.t.Failed() && s.pid != "" {
		journal, _ := s.try("journalctl --no-pager; systemctl --no-pager status corosync pacemaker; timeout 10 crm_mon -1")
		path := filepath.Join(harness.LogDir(s.t), s.name)
		harness.Must(s.t, os.WriteFile(path, []byte(journal), 0o644))
		s.t.Log(harness.Tail(path, 100))
	}
}
