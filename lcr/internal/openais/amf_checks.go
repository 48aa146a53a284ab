package openais

import (
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// checkCall marks the calls of health checks. Those of the state are small numbers.
const checkCall = 1 << 63

// Values of SaAmfHealthcheckInvocationT.
const (
	byManager   = 1
	byComponent = 2
)

type checkKey struct{ component, key string }

// check is a health check under way. Only this node knows of it.
type check struct {
	amf.Check
	client   *client
	life     amf.Life
	by       uint32
	recovery amf.Recovery
	call     uint64 // without an answer
	end      func() // of the timer
}

// checkOf is the place of a health check in the configuration, or -1.
func checkOf(l amf.Life, key string) int {
	if l.Component == nil {
		return -1
	}
	return slices.IndexFunc(l.Checks, func(c amf.Check) bool { return c.Key == key })
}

func (m *manager) startCheck(c *client, component, key string, by uint32, recovery amf.Recovery) cserr.Error {
	l, ok := m.plan.Find(component, m.agent.node())
	i := checkOf(l, key)
	switch {
	case !ok || i < 0:
		return cserr.NotExist
	case m.checks[checkKey{component, key}] != nil:
		return cserr.Exist
	case by != byManager && by != byComponent:
		return cserr.InvalidParam
	}
	k := &check{Check: l.Checks[i], client: c, life: l, by: by, recovery: recovery}
	m.checks[checkKey{component, key}] = k
	m.arm(k)
	return cserr.OK
}

// arm waits for the next check.
func (m *manager) arm(k *check) {
	k.end = m.host.after(k.Period, func() {
		if k.by == byComponent {
			m.unhealthy(k, "did not confirm its health check within %v", k.Period)
			return
		}
		m.last++
		k.call = checkCall | m.last
		k.client.tell(reply(amfCheck, cserr.OK, 336).u64(24, k.call).name(32, []byte(k.life.Name)).name(296, []byte(k.Key)))
		k.end = m.host.after(k.Duration, func() { m.unhealthy(k, "did not respond to a health check within %v", k.Duration) })
	})
}

func (m *manager) unhealthy(k *check, format string, args ...any) {
	k.end()
	delete(m.checks, checkKey{k.life.Name, k.Key})
	m.warn("%s "+format, append([]any{k.life.Name}, args...)...)
	m.fail(k.life.Name, k.life.Number, k.recovery)
}

// checked takes the answer to a health check.
func (m *manager) checked(call uint64, result cserr.Error) cserr.Error {
	for _, r := range m.running {
		if r.asked == call {
			r.over = r.over || result != cserr.OK
			m.watch()
			return cserr.OK
		}
	}
	for _, k := range m.checks {
		if k.call != call {
			continue
		}
		if k.call = 0; result != cserr.OK {
			m.unhealthy(k, "failed a health check: %v", result)
			return cserr.OK
		}
		k.end()
		m.arm(k)
		return cserr.OK
	}
	return cserr.InvalidParam
}

// confirm takes a component's own word for its health.
func (m *manager) confirm(component, key string, result cserr.Error) cserr.Error {
	k := m.checks[checkKey{component, key}]
	switch {
	case k == nil:
		if l, ok := m.plan.Find(component, m.agent.node()); !ok || checkOf(l, key) < 0 {
			return cserr.NotExist
		}
		return cserr.FailedOperation
	case k.by != byComponent:
		return cserr.InvalidParam
	case result != cserr.OK:
		m.unhealthy(k, "failed a health check: %v", result)
	default:
		k.end()
		m.arm(k)
	}
	return cserr.OK
}

func (m *manager) stopCheck(component, key string) cserr.Error {
	k := m.checks[checkKey{component, key}]
	if k == nil {
		return cserr.NotExist
	}
	k.end()
	delete(m.checks, checkKey{component, key})
	return cserr.OK
}

// endChecks ends the health checks of a component.
func (m *manager) endChecks(component string) {
	for key, k := range m.checks {
		if key.component == component {
			k.end()
			delete(m.checks, key)
		}
	}
}

const (
	// maxWatched bounds the processes of a component.
	maxWatched = 64
	// allProcesses is a value of SaAmfPmStopQualifierT.
	allProcesses = 3
)

// watchProcess reports an error when a process has ended. Only its parent could learn how, so each end counts.
func (m *manager) watchProcess(name string, pid int, errors uint32, recovery amf.Recovery) cserr.Error {
	l, ok := m.plan.Find(name, m.agent.node())
	switch {
	case !ok:
		return cserr.NotExist
	case errors == 0 || pid <= 0:
		return cserr.InvalidParam
	}
	r := m.of(name)
	if _, ok := r.watched[pid]; ok {
		r.watched[pid] = recovery
		return cserr.OK
	}
	if len(r.watched) >= maxWatched {
		return cserr.NoResources
	}
	fd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return cserr.FailedOperation
	}
	r.watched[pid] = recovery
	go func() {
		await(fd)
		unix.Close(fd)
		m.host.server.Do(func() {
			if recovery, ok := r.watched[pid]; ok {
				delete(r.watched, pid)
				m.fail(name, l.Number, recovery)
			}
		})
	}()
	return cserr.OK
}

func (m *manager) unwatch(name string, which uint32, pid int) cserr.Error {
	r := m.running[name]
	if r == nil {
		return cserr.NotExist
	}
	if which == allProcesses {
		clear(r.watched)
		return cserr.OK
	}
	if _, ok := r.watched[pid]; !ok {
		return cserr.NotExist
	}
	delete(r.watched, pid)
	return cserr.OK
}
