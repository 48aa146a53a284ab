package service

import "github.com/corosync-go/corosync/lcr/handover"

// Hand saves the state of the router and of all services, or restores it once they are loaded. clients returns the connections of a
// service, oldest first.
func (r *Router) Hand(s *handover.State, clients func(*Loaded) []Conn) {
	if s.Saving() && (r.syncing || r.stopping) {
		s.Later("service synchronization is in progress")
		return
	}
	s.Value("router", r)
	s.Require(r.ready && !r.syncing, "the services are not synchronized")
	if h, ok := r.sync.(interface{ Hand(*handover.State) }); ok {
		s.In("sync", h.Hand)
	}
	for _, l := range r.services {
		if l == nil {
			continue
		}
		if s.Err() != nil {
			return
		}
		conns := clients(l)
		if h, ok := l.Engine.(Hander); ok {
			s.In(l.Short, func(s *handover.State) { h.Hand(s, conns) })
		} else if !s.Saving() {
			for _, c := range conns {
				c.Close() // the engine does not know it
			}
		}
	}
	if !s.Saving() {
		r.flowChanged()
	}
}
