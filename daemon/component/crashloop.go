package component

import (
	"cmp"

	"github.com/corosync-go/corosync/daemon/internal/conf/servicefile"
)

// crashLimit is the number of exits, each within steadyTime of the start, after which a service has failed.
const crashLimit = 3

// crashes describes the latest series of such exits.
type crashes struct {
	count, afterReady int
	last              string
}

func (k *crashes) add(how string, wasReady bool) {
	if k.count, k.last = k.count+1, how; wasReady {
		k.afterReady++
	}
}

// failure returns why a service has failed, or "". One that has kept crashing after it was ready must first run steadily.
func (s *Supervisor) failure(c *component) string {
	p := c.current
	recovered := p != nil && p.Ready && (c.crashes.afterReady < crashLimit || s.cfg.Loop.Now().Sub(p.since) > steadyTime)
	if c.crashes.count < crashLimit || recovered {
		return ""
	}
	return "keeps exiting (" + c.crashes.last + ")"
}

// noteUnstarted records that a configured service could not be loaded.
func (s *Supervisor) noteUnstarted(name string, err error) {
	if servicefile.CheckName(name) == nil && s.find(name) == nil && !servicefile.Leftover(name, s.configuredProgram(name, "")) {
		if s.unstarted == nil {
			s.unstarted = make(map[string]string)
		}
		s.unstarted[name] = "cannot start: " + printable(err.Error())
	}
}

// configuredProgram returns the executable that a command names, or else that of the service's section, if any.
func (s *Supervisor) configuredProgram(name, given string) string {
	configured, _ := s.cfg.DB.GetString("service." + name + ".program")
	return cmp.Or(given, configured)
}

// reportStart completes the command that has started a service. Later restarts must not, because all commands share one result.
func (s *Supervisor) reportStart(c *component, err error) {
	if c.awaited {
		c.awaited = false
		s.result(c.Name, err)
	}
}

// down reports whether a service has crashed, and has no process that serves.
func (c *component) down() bool {
	p := c.current
	return c.crashes.count > 0 && !c.leaving && c.replacing == nil && (p == nil || !p.Ready && !p.Killed)
}

// restartWith replaces a service that is down. The readiness or the exit of the new process completes the command.
func (s *Supervisor) restartWith(c *component, program string) {
	s.cfg.Log.Noticef("service %s: restarting it with %s", c.Name, program)
	c.Program, c.pause, c.crashes.afterReady, c.awaited = program, firstPause, 0, true
	switch c.superseded = true; {
	case c.restart != nil:
		c.restart.Stop()
		s.run(c)
	case c.current != nil:
		s.stop(c, c.current)
	}
}
