package replica

// observer waits for the state to reach a position of the history.
type observer struct {
	events uint64
	fn     func(Stamp)
}

// Observe calls fn as soon as the state has all events that have been delivered so far. Members that call it for the
// same message thus see the same position, unless the membership changes. fn may only read the state. A call cancels the previous one.
func (m *Machine) Observe(fn func(Stamp)) {
	m.observer = observer{m.applied.Events + uint64(len(m.held)), fn}
	m.notifyObserver()
}

func (m *Machine) notifyObserver() {
	if o := m.observer; o.fn != nil && m.applied.Events >= o.events {
		m.observer = observer{}
		o.fn(m.applied)
	}
}

// Lag returns the number of delivered events that this member has yet to apply, or to store.
func (m *Machine) Lag() uint64 {
	lag := uint64(len(m.held))
	if m.options.Log != nil {
		lag = max(lag, m.count-min(m.storedIndex, m.count))
	}
	return lag
}
