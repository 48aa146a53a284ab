package component

import (
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	sd "github.com/coreos/go-systemd/v22/daemon"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
)

func TestMain(m *testing.M) {
	if os.Args[0] == Launcher {
		os.Exit(Launch(os.Args))
	}
	if strings.HasPrefix(os.Getenv("COROSYNC_COMPONENT"), "relay") {
		os.Exit(relayService())
	}
	if os.Getenv("COROSYNC_COMPONENT") != "" {
		os.Exit(fakeService())
	}
	os.Exit(m.Run())
}

// fakeService behaves as the file next to its executable says.
func fakeService() int {
	mode, _ := os.ReadFile(os.Args[0] + ".mode")
	notify := func(text string) { _, _ = sd.SdNotify(false, text) }
	if string(mode) == "refuse" {
		notify("X_ERROR=bad \x1b[0m snapshot")
		return 1
	}
	go func() { // greets each client that the supervisor passes on
		oob := make([]byte, unix.CmsgSpace(4))
		for {
			if n, _, _, _, _ := unix.Recvmsg(4, make([]byte, 1), oob, 0); n == 0 {
				os.Exit(0)
			} else if n > 0 {
				list, _ := unix.ParseSocketControlMessage(oob)
				fds, _ := unix.ParseUnixRights(&list[0])
				_, _ = unix.Write(fds[0], fmt.Appendln(nil, os.Getpid()))
			}
		}
	}()
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	notify("READY=1\nX_SERVICE_1X=3")
	<-term
	switch string(mode) {
	case "abort once":
		notify("X_ABORT=unknown field")
		<-term
	case "lose clients":
		notify("X_ERROR=no confirmation")
	}
	return 0
}

type fixture struct {
	*Supervisor
	t          *testing.T
	name, path string
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// supervise runs a fake service. The test's goroutine is that of the loop.
func supervise(t *testing.T, mode string) *fixture {
	l, err := loop.New()
	must(t, err)
	t.Cleanup(l.Close)
	s, err := New(Config{Loop: l, DB: icmap.New(), Log: logsys.Discard(), Offload: func(work, then func()) {
		work()
		l.After(0, then)
	}})
	must(t, err)
	f := &fixture{s, t, fmt.Sprint("test", os.Getpid()), filepath.Join(t.TempDir(), "service")}
	f.install(mode)
	must(t, s.load(f.name, f.path))
	t.Cleanup(func() {
		must(t, s.unload(f.name))
		f.until(func() bool { return len(s.list) == 0 })
	})
	f.until(func() bool { return s.list[0].current != nil && s.list[0].current.Ready })
	return f
}

func (f *fixture) install(mode string) {
	self, err := os.ReadFile("/proc/self/exe")
	must(f.t, err)
	must(f.t, os.WriteFile(f.path+".mode", []byte(mode), 0o644))
	must(f.t, os.WriteFile(f.path+".new", self, 0o755))
	must(f.t, os.Rename(f.path+".new", f.path))
}

func (f *fixture) until(done func() bool) {
	f.t.Helper()
	defer f.cfg.Loop.After(time.Minute, func() { f.t.Fatal("timeout") }).Stop()
	for !done() {
		must(f.t, f.cfg.Loop.RunOnce(true))
	}
}

func (f *fixture) pid() int { return f.list[0].current.PID }

// expect upgrades, and checks the error and whether the process has changed.
func (f *fixture) expect(replaced bool, failure string) {
	f.t.Helper()
	before, finished := f.pid(), false
	f.Upgrade(func(err error) {
		finished = true
		if (err == nil) != (failure == "") ||
			err != nil && (!strings.HasPrefix(err.Error(), f.name+": ") || !strings.Contains(err.Error(), failure)) {
			f.t.Errorf("error %v, want %q", err, failure)
		}
	})
	f.until(func() bool { return finished })
	if alive := unix.Kill(before, 0) == nil; (f.pid() != before) != replaced || alive == replaced {
		f.t.Fatalf("process %d (alive: %v) is now %d; want replaced: %v", before, alive, f.pid(), replaced)
	}
}

func TestUpgradeReplacesChangedExecutable(t *testing.T) {
	f := supervise(t, "")
	f.expect(false, "")
	f.install("")
	f.expect(true, "")
	f.expect(false, "")
}

func TestUpgradeKeepsOldProcess(t *testing.T) {
	f := supervise(t, "abort once")
	must(t, os.Remove(f.path))
	f.expect(false, "no such file")
	f.install("refuse")
	f.expect(false, "bad ?[0m snapshot")
	f.install("")
	f.expect(false, "unknown field")
	f.expect(true, "")
}

func TestUpgradeReportsLostClients(t *testing.T) {
	f := supervise(t, "lose clients")
	f.install("")
	f.expect(true, "disconnected: no confirmation")
}

func TestClientReachesRemainingProcess(t *testing.T) {
	f := supervise(t, "abort once")
	f.install("")
	c := f.list[0]
	for range 2 { // aborted, then completed
		must(t, f.replace(f.name, f.path))
		f.until(func() bool { return c.replacing.switched })
		r, w, err := os.Pipe()
		must(t, err)
		if !f.Pass(3, []byte{0}, int(w.Fd())) {
			t.Fatal("the client was refused")
		}
		must(t, w.Close())
		f.until(func() bool { return c.replacing == nil })
		var server int
		if _, err := fmt.Fscan(r, &server); err != nil || server != f.pid() {
			t.Errorf("served by %d (%v), want %d", server, err, f.pid())
		}
		must(t, r.Close())
	}
}

func TestPluginIsReplacedOnlyByName(t *testing.T) {
	p := &process{Program: "/service_ckpt.lcrso", Service: 4, PID: os.Getpid()}
	if expectedLoss("openais_ckpt", p, true) == nil {
		t.Error("a plug-in is replaced automatically")
	}
	must(t, expectedLoss("openais_ckpt", p, false))
}

func TestUpgradeReportsMissingFencingService(t *testing.T) {
	r := newRelays(t)
	must(t, r.cfg.DB.SetString("service.corosync_fence.program", ""))
	result := ""
	r.Upgrade(func(err error) { result = fmt.Sprint(err) })
	if r.until(func() bool { return result != "" }); !strings.Contains(result, "--load corosync_fence") {
		t.Errorf("got %s", result)
	}
}
