package cfg

// Dependents returns the process IDs of the clients that want to be asked before a shutdown, such as Pacemaker.
func (e *Engine) Dependents() []int {
	pids := make([]int, len(e.trackers))
	for i, cl := range e.trackers {
		pids[i] = cl.conn.PID()
	}
	return pids
}
