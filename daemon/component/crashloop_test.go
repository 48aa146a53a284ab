package component

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/stats"
)

func (r *relays) stat(name, field string) string {
	registry := stats.New()
	r.RegisterStats(registry)
	v, _ := registry.Get("stats.components." + name + "." + field)
	text, _ := v.Str()
	return text
}

// replaceWithRelay configures a working program, and runs the command without naming it.
func (r *relays) replaceWithRelay(name string) {
	r.t.Helper()
	self, err := os.Executable()
	must(r.t, err)
	must(r.t, r.cfg.DB.SetString("service."+name+".program", self))
	must(r.t, r.cfg.DB.SetString(KeyCommand, "replace "+name))
	r.command()
	var result string
	r.until(func() bool {
		result, _ = r.cfg.DB.GetString(KeyResult)
		return !strings.HasPrefix(result, "replace")
	})
	if state := r.stat(name, "state"); result != "done: "+name || state != "running" || r.find(name).current.Program != self {
		r.t.Errorf("result %q, state %q; log: %q", result, state, r.log)
	}
}

func TestCrashingServiceCanBeReplaced(t *testing.T) {
	for phase, reached := range map[string]func(*component) bool{
		"pausing":  func(c *component) bool { return c.restart != nil },
		"starting": func(c *component) bool { return c.restart == nil },
		"started":  func(c *component) bool { return c.current != nil },
	} {
		t.Run(phase, func(t *testing.T) {
			r, name := newRelays(t), fmt.Sprint("relay", os.Getpid(), phase)
			must(t, r.load(name, "/bin/false"))
			r.until(func() bool { return r.stat(name, "state") == "failed" && reached(r.find(name)) })
			if got := r.stat(name, "failure"); got != "keeps exiting (exit status 1)" {
				t.Errorf("failure %q", got)
			}
			r.replaceWithRelay(name)
		})
	}
}

func TestCrashesAfterReadiness(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	for i, want := range []string{"running", "running", "failed"} {
		r.write(c, "exit")
		r.until(func() bool { return int(c.Restarts) > i && c.current != nil && c.current.Ready })
		if got := r.state(c); got != want {
			t.Errorf("%s after %d exits", got, i+1)
		}
	}
	if c.current.since = c.current.since.Add(-2 * steadyTime); r.state(c) != "running" {
		t.Errorf("%s after a steady run", r.state(c))
	}
}

func TestMissingExecutableIsReported(t *testing.T) {
	r, name := newRelays(t), fmt.Sprint("relay", os.Getpid(), "missing")
	must(t, r.cfg.DB.SetString("service."+name+".program", "/nonexistent"))
	must(t, r.cfg.DB.SetString("service.pacemaker.program", ""))
	r.Start()
	r.until(func() bool { return r.busy == 0 })
	if !strings.Contains(r.stat(name, "failure"), "/nonexistent") || r.stat("pacemaker", "state") != "" {
		t.Errorf("reported %q", r.unstarted)
	}
	r.replaceWithRelay(name)
}

func TestStateFollowsStatistics(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	for text, want := range map[string]string{
		"serving=0": "waiting", "serving=0 fencing=1": "fencing", "serving=1 fencing=0": "running", "serving=-1 state=3 = lag": "running",
	} {
		if r.send(c, "X_STATS="+text); r.stat(c.Name, "state") != want {
			t.Errorf("%s: state %q, want %s", text, r.stat(c.Name, "state"), want)
		}
	}
}

// The result key is shared, so a restart must not complete a command for another service.
func TestRestartsLeaveTheResultAlone(t *testing.T) {
	r := newRelays(t)
	c := r.add("")
	must(t, r.cfg.DB.SetString(KeyResult, "load other"))
	r.write(c, "exit")
	r.until(func() bool { return c.Restarts == 1 && r.state(c) == "running" })
	if result, _ := r.cfg.DB.GetString(KeyResult); result != "load other" {
		t.Errorf("result %q", result)
	}
}

// Removing the service twice would close its socket twice.
func TestUnloadWaitsForAStartInProgress(t *testing.T) {
	r, name := newRelays(t), fmt.Sprint("relay", os.Getpid(), "unload")
	must(t, r.load(name, "/bin/false"))
	if must(t, r.unload(name)); r.find(name) == nil {
		t.Fatal("the service was removed before its process")
	}
	r.until(func() bool { return r.find(name) == nil })
}
