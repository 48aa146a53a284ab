package component

import (
	"fmt"
	"time"
)

// killTimeout is how long a process may take to exit after SIGKILL. One in uninterruptible sleep can take for ever.
const killTimeout = 2 * time.Second

// kill sends SIGKILL to a process, and isolates it if it does not exit.
func (s *Supervisor) kill(c *component, p *process) {
	p.Killed = true
	p.silence.stop()
	p.stopping.stop()
	p.kill()
	p.dying.start(s.cfg.Loop, p.dying.elapsed, maxTick, func() {
		if p.dying.elapsed >= killTimeout {
			p.dying.stop()
			s.isolate(c, p)
		}
	})
}

// stuck reports whether a process has outlived SIGKILL.
func (p *process) stuck() bool { return p.dying.elapsed >= killTimeout }

func (p *process) stuckError() error {
	return fmt.Errorf("process %d cannot be killed; check for a hung disk or a frozen cgroup", p.PID)
}

// isolate removes a stuck process from its process groups, and completes the operations that wait for its exit.
//
// If it has served clients, it remains the current process, so that no successor runs before it has exited. Their
// connections are still open, and a successor would release their locks without their knowledge.
func (s *Supervisor) isolate(c *component, p *process) {
	s.cfg.Log.Errorf("service %s: %v. Closing its connections to the daemon", c.Name, p.stuckError())
	switch r := c.replacing; {
	case r == nil:
	case p == c.next:
		c.next = nil
		s.keepOld(c, p.stuckError())
	case p == c.current || p == r.old:
		for _, other := range c.processes() {
			if other != p {
				s.kill(c, other)
				s.cfg.Disconnect(other.PID)
			}
		}
		c.current, c.next = p, nil
		s.finish(c, p.stuckError())
	}
	s.cfg.Disconnect(p.PID)
	if p == c.current {
		p.Answer = nil
		s.speak(c)
		s.publishProblem(c)
		s.reportStuckUnload(c)
	}
	s.checkDrained()
}

// reportStuckUnload completes the command that unloads c if its process is stuck.
func (s *Supervisor) reportStuckUnload(c *component) {
	if c.leaving && c.current.stuck() {
		s.result(c.Name, fmt.Errorf("%s will be unloaded when it exits: %w", c.Name, c.current.stuckError()))
	}
}
