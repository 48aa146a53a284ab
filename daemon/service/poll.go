package service

import "time"

// pollInterval is the delay that an idle ring adds to the end of a wait.
const pollInterval = 10 * time.Millisecond

// Poll calls fn once: when the token has next been passed on, or after a short time. Unlike [Router.OnTokenSent], it does not
// release a held token, so a long wait does not keep the CPUs of all members busy.
func (r *Router) Poll(fn func()) Timer {
	w := &tokenWork{polled: true}
	timer := r.cfg.Scheduler.After(pollInterval, func() {
		if w.fn != nil {
			w.Stop()
			fn()
		}
	})
	w.fn = func() bool {
		timer.Stop()
		fn()
		return true
	}
	r.tokenWork = append(r.tokenWork, w)
	return w
}
