package component

import (
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	sd "github.com/coreos/go-systemd/v22/daemon"
	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop"
	"github.com/corosync-go/corosync/lcr/handover"
)

// relayService sends each message that it gets on its client socket as a notification, and exits on "exit". It
// ignores SIGTERM apart from reporting it.
func relayService() int {
	notify := func(text string) { _, _ = sd.SdNotify(false, text) }
	term := make(chan os.Signal, 1)
	signal.Notify(term, syscall.SIGTERM)
	go func() {
		<-term
		notify("X_STATUS=terminating")
	}()
	notify("READY=1")
	buf := make([]byte, 256)
	for {
		n, _ := unix.Read(4, buf)
		if n == 0 || n > 0 && string(buf[:n]) == "exit" {
			return 0
		} else if n > 0 {
			notify(string(buf[:n]))
		}
	}
}

// relays supervises relay services. The test's goroutine is that of the loop.
type relays struct {
	fixture
	log  []string
	sent int
}

func newRelays(t *testing.T) *relays {
	t.Parallel()
	l, err := loop.New()
	must(t, err)
	t.Cleanup(l.Close)
	r := &relays{fixture: fixture{t: t}}
	log := logsys.ToFunc(logsys.Info, nil, func(x logsys.Record) { r.log = append(r.log, fmt.Sprint(int(x.Level), " ", x.Text)) })
	r.Supervisor, err = New(Config{Loop: l, DB: icmap.New(), Log: log.Logger("SERV"), Heard: func([]byte) {},
		Offload: func(work, then func()) {
			work()
			l.After(0, then)
		}})
	must(t, err)
	t.Cleanup(func() {
		r.Stop()
		r.until(func() bool {
			r.list = slices.DeleteFunc(r.list, func(c *component) bool { return c.current == nil })
			for _, c := range r.list {
				c.current.kill()
			}
			return len(r.list) == 0
		})
	})
	return r
}

func (r *relays) add(suffix string) *component {
	self, err := os.Executable()
	must(r.t, err)
	name := fmt.Sprint("relay", os.Getpid(), r.t.Name(), suffix)
	must(r.t, r.load(name, self))
	c := r.find(name)
	r.until(func() bool { return c.current != nil && c.current.Ready })
	return c
}

func (r *relays) write(c *component, text string) {
	_, err := unix.Write(c.current.clients, []byte(text))
	must(r.t, err)
}

// send has the service send a notification, and waits until the supervisor has handled it.
func (r *relays) send(c *component, text string) {
	r.sent++
	p, mark := c.current, fmt.Sprint(r.sent)
	r.write(c, text+"\nX_VERSION="+mark)
	r.until(func() bool { return p.Version == mark })
}

func (r *relays) runFor(d time.Duration) {
	over := false
	r.cfg.Loop.After(d, func() { over = true })
	r.until(func() bool { return over })
}

func (r *relays) problem(c *component) string {
	text, _ := r.cfg.DB.GetString(prefix + c.Name + ".problem")
	return text
}

func (r *relays) expectLog(level logsys.Level, text string) {
	r.t.Helper()
	if !slices.ContainsFunc(r.log, func(line string) bool {
		return strings.HasPrefix(line, fmt.Sprint(int(level), " service ")) && strings.Contains(line, text)
	}) {
		r.t.Errorf("no %q at level %d in %q", text, level, r.log)
	}
}

func TestStatusAndLogNotices(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	r.send(c, "X_WARNING=disk \x1b full\nX_NOTICE=100%s\nX_STATUS=waiting for node 3")
	r.expectLog(logsys.Warning, c.Name+": disk ? full")
	r.expectLog(logsys.Notice, c.Name+": 100%s")
	if got := r.problem(c); got != "waiting for node 3" {
		t.Errorf("problem %q", got)
	}
	if r.send(c, "X_STATUS="); r.problem(c) != "" {
		t.Errorf("problem %q after it was cleared", r.problem(c))
	}
	r.send(c, "X_STATUS=waiting")
	r.write(c, "exit")
	if r.until(func() bool { return c.current == nil }); r.problem(c) != "" {
		t.Errorf("problem %q outlives its process", r.problem(c))
	}
}

func TestWatchdogRestartsSilentProcess(t *testing.T) {
	r := newRelays(t)
	c, disarmed, invalid := r.add("a"), r.add("b"), r.add("c")
	r.send(disarmed, "X_WATCHDOG=1000\nX_WATCHDOG=0")
	r.send(invalid, "X_WATCHDOG=-1\nX_WATCHDOG=1s\nX_WATCHDOG=99999999999999")
	r.send(c, "X_WATCHDOG=15000\nX_STATUS=waiting")
	first := c.current
	r.until(func() bool { return r.problem(c) == notResponding })
	r.expectLog(logsys.Warning, "is not responding")
	begin := time.Now()
	if r.send(c, "X_WATCHDOG=1000"); r.problem(c) != "waiting" {
		t.Errorf("problem %q after the process has recovered", r.problem(c))
	}
	r.until(func() bool { return c.current != nil && c.current != first })
	if took := time.Since(begin); took < time.Second {
		t.Errorf("killed after %v", took)
	}
	r.expectLog(logsys.Error, "no watchdog notification for 1s")
	if disarmed.Restarts != 0 || invalid.Restarts != 0 || r.problem(disarmed)+r.problem(invalid)+r.problem(c) != "" {
		t.Errorf("a process without a watchdog was affected: %q", r.log)
	}
}

func TestPauseDoesNotCount(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	r.send(c, "X_WATCHDOG=1000")
	time.Sleep(1500 * time.Millisecond) // neither the loop nor the service runs
	must(t, r.cfg.Loop.RunOnce(false))
	if c.current.failure != "" || r.problem(c) != "" {
		t.Errorf("the pause was counted: %q", r.log)
	}
}

func TestWatchdogSurvivesHandOver(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	r.send(c, "X_WATCHDOG=1000\nX_STATUS=waiting")
	saved := handover.Save()
	r.Hand(saved)
	must(t, saved.Err())
	var files []int
	for _, fd := range saved.Files() {
		fd, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 0)
		must(t, err)
		files = append(files, fd)
	}
	c.current.close()
	must(t, unix.Close(c.door))
	restored, err := handover.Open(saved.Bytes(), files)
	must(t, err)
	r.Hand(restored)
	must(t, restored.Finish())
	c = r.list[0]
	if !c.current.HandsOver || c.current.Problem != "waiting" {
		t.Errorf("restored %+v", c.current)
	}
	r.until(func() bool { return c.Restarts == 1 })
	r.expectLog(logsys.Error, "no watchdog notification")
}

func TestExtendIsBounded(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	p := c.current
	r.send(c, "X_EXTEND=60000")
	must(t, r.unload(c.Name))
	if p.stopTimeout != endPatience {
		t.Errorf("stop timeout %v after an X_EXTEND before SIGTERM", p.stopTimeout)
	}
	p.stopTimeout = 2 * maxTick
	r.send(c, "X_EXTEND=1500")
	if r.runFor(1400 * time.Millisecond); p.failure != "" {
		t.Fatalf("killed in spite of X_EXTEND: %s", p.failure)
	}
	if r.send(c, "X_EXTEND=100000"); p.stopTimeout != 70*time.Second {
		t.Errorf("stop timeout %v, want 70s", p.stopTimeout)
	}
	p.stopTimeout = 0
	r.until(func() bool { return len(r.list) == 0 })
	r.expectLog(logsys.Error, "was killed")
}

func TestDrainWithoutHandOverIsImmediate(t *testing.T) {
	r := newRelays(t)
	c, done := r.add(""), false
	if r.Drain(func() { done = true }); !done || c.current.Ending {
		t.Errorf("done: %v, service stopped: %v", done, c.current.Ending)
	}
}

func TestDrainWaitsForHandOver(t *testing.T) {
	r := newRelays(t)
	c, late, plain, provider := r.add("a"), r.add("b"), r.add("c"), r.add("d")
	r.cfg.Provider = provider.Name
	r.send(provider, "X_WATCHDOG=15000")
	r.send(c, "X_WATCHDOG=1000")
	done := 0
	r.Drain(func() { done++ })
	r.until(func() bool { return r.problem(c) == "terminating" })
	r.runFor(1300 * time.Millisecond) // the watchdog does not apply after SIGTERM
	if done != 0 || late.current.Ending || plain.current.Ending || provider.current.Ending {
		t.Fatalf("done %d times; log %q", done, r.log)
	}

	for _, command := range []string{"load other /bin/true", "replace " + plain.Name, "unload " + provider.Name} {
		must(t, r.cfg.DB.SetString(KeyCommand, command))
		r.cfg.DB.Flush()
		if got, _ := r.cfg.DB.GetString(KeyResult); got != "failed: the daemon is shutting down" {
			t.Errorf("%s: %s", command, got)
		}
	}

	first := provider.current
	r.write(provider, "exit")
	r.write(plain, "exit")
	r.until(func() bool { return provider.current != nil && provider.current != first && r.find(plain.Name) == nil })

	r.send(late, "X_WATCHDOG=15000")
	r.write(c, "exit")
	if r.until(func() bool { return r.find(c.Name) == nil }); done != 0 || !late.current.Ending {
		t.Fatalf("a service that armed its watchdog late is not awaited: %q", r.log)
	}
	r.write(late, "exit")
	if r.until(func() bool { return r.find(late.Name) == nil }); done != 1 {
		t.Errorf("done %d times", done)
	}
}

func TestOnlyUnloadIsPublishedAsUnloading(t *testing.T) {
	r := newRelays(t)
	unloaded, drained := r.add("a"), r.add("b")
	unloading := func(c *component) bool { return r.cfg.DB.Has(prefix + c.Name + ".unloading") }
	r.send(drained, "X_WATCHDOG=15000")
	must(t, r.unload(unloaded.Name))
	if r.Drain(func() {}); !unloading(unloaded) || unloading(drained) {
		t.Errorf("after an unload: %v, during a shutdown: %v", unloading(unloaded), unloading(drained))
	}
	r.write(unloaded, "exit")
	r.until(func() bool { return !unloading(unloaded) })
}
