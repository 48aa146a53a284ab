package component

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// hang makes a process outlive SIGKILL until release is called, by hiding its pidfd from the supervisor.
func (r *relays) hang(c *component, p *process) (release func()) {
	var disconnected []int
	r.cfg.Disconnect = func(pid int) { disconnected = append(disconnected, pid) }
	fd := p.fd
	p.fd = -1
	r.kill(c, p)
	p.fd = fd
	r.until(func() bool { return slices.Contains(disconnected, p.PID) })
	return func() {
		p.kill()
		r.until(func() bool { return p.fd < 0 })
	}
}

func (r *relays) expectResult(want string) {
	r.t.Helper()
	if got, _ := r.cfg.DB.GetString(KeyResult); !strings.Contains(got, want) {
		r.t.Errorf("result %q, want %q", got, want)
	}
}

func TestStuckProcessBlocksNoCommand(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	r.send(c, "X_WATCHDOG=15000")
	release := r.hang(c, c.current)
	if !strings.HasPrefix(r.problem(c), "not responding: process") || c.Restarts != 0 {
		t.Errorf("problem %q after %d restarts", r.problem(c), c.Restarts)
	}
	must(t, r.replace(c.Name, c.Program))
	r.expectResult("failed")
	must(t, r.unload(c.Name))
	r.expectResult("will be unloaded when it exits")
	drained := false
	if r.Drain(func() { drained = true }); !drained {
		t.Error("the shutdown waits")
	}
	if release(); len(r.list) != 0 {
		t.Error("the service is still loaded")
	}
}

func TestStuckOldProcessHasNoSuccessor(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	old := c.current
	must(t, r.replace(c.Name, c.Program))
	r.until(func() bool { return c.current != old })
	next := c.current
	release := r.hang(c, old)
	r.expectResult("cannot be killed")
	if r.until(func() bool { return next.fd < 0 }); c.current != old {
		t.Error("the stuck process has a successor")
	}
	release()
	r.until(func() bool { return c.current != nil && c.current.Ready })
}

func TestStuckNewProcessEndsReplacement(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	old := c.current
	must(t, r.replace(c.Name, c.Program))
	r.until(func() bool { return c.next != nil })
	c.next.Ending = true
	release := r.hang(c, c.next)
	r.expectResult("the old process keeps running")
	if release(); c.current != old || old.Killed {
		t.Error("the old process was stopped")
	}
}

func TestStartWaitsForSocket(t *testing.T) {
	r := newRelays(t)
	other := r.add("")
	name := other.Name + "b"
	fd, err := listen(name)
	must(t, err)
	r.startConfigured(name, other.Program, func(error) { must(t, unix.Close(fd)) })
	r.until(func() bool { c := r.find(name); return c != nil && c.current != nil })
}
