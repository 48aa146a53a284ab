package component

import (
	"fmt"
	"strconv"
	"time"
)

const (
	// minWatchdog is the shortest watchdog timeout. A shorter request is rounded up.
	minWatchdog = time.Second
	// minSilence is how long a process must be silent before it is reported as notResponding.
	minSilence    = 3 * time.Second
	notResponding = "not responding"
)

// milliseconds parses the value of X_WATCHDOG or X_EXTEND.
func milliseconds(value string) (d time.Duration, ok bool) {
	n, err := strconv.ParseUint(value, 10, 32)
	return time.Duration(n) * time.Millisecond, err == nil
}

// keepAlive handles X_WATCHDOG. A timeout of zero disarms the watchdog.
func (s *Supervisor) keepAlive(c *component, p *process, timeout time.Duration) {
	if timeout > 0 {
		timeout = max(timeout, minWatchdog)
	}
	p.Watchdog, p.HandsOver = timeout, true
	s.armWatchdog(c, p)
	if p.Unresponsive {
		p.Unresponsive = false
		s.cfg.Log.Noticef("service %s: process %d is responding again", c.Name, p.PID)
		s.publishProblem(c)
	}
	s.drain(c)
}

// armWatchdog starts a full watchdog period. A process that is stopping has the stop timeout instead.
func (s *Supervisor) armWatchdog(c *component, p *process) {
	p.silence.stop()
	if p.Watchdog == 0 || p.Ending || p.Killed {
		return
	}
	p.silence.start(s.cfg.Loop, 0, min(maxTick, p.Watchdog/4), func() {
		s.said(c, p) // a notification that is still in the socket resets the timer
		s.checkSilence(c, p)
	})
}

func (s *Supervisor) checkSilence(c *component, p *process) {
	if p.Watchdog == 0 || p.Ending {
		return
	}
	expired := p.silence.elapsed >= p.Watchdog
	if !p.Unresponsive && (expired || p.silence.elapsed >= max(minSilence, p.Watchdog/5)) {
		p.Unresponsive = true
		s.cfg.Log.Warningf("service %s: process %d is not responding", c.Name, p.PID)
		s.publishProblem(c)
	}
	if expired {
		p.failure = fmt.Sprintf("no watchdog notification for %v", p.Watchdog)
		s.cfg.Log.Errorf("service %s: killing process %d: %s", c.Name, p.PID, p.failure)
		s.kill(c, p)
	}
}

// publishProblem updates runtime.components.NAME.problem, which describes the current process.
func (s *Supervisor) publishProblem(c *component) {
	problem := ""
	switch p := c.current; {
	case p == nil:
	case p.stuck():
		problem = notResponding + ": " + p.stuckError().Error()
	case p.Unresponsive:
		problem = notResponding
	default:
		problem = p.Problem
	}
	if err := s.cfg.DB.SetString(prefix+c.Name+".problem", problem); err != nil {
		s.cfg.Log.Errorf("service %s: %v", c.Name, err)
	}
}
