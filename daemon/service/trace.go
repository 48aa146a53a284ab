package service

import (
	"reflect"
	"runtime"
	"strings"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/totem"
)

// FollowLog makes the log have each request and each ring message of the services that are traced now, and of no others. It is
// called when the level of the log changes.
func (r *Router) FollowLog() {
	for _, s := range r.services {
		if s != nil {
			s.followLog()
		}
	}
}

// followLog exchanges the handlers for ones that log, or back. So a service that is not traced does not even ask.
func (s *Loaded) followLog() {
	log := s.api.log
	on := log.Enabled(logsys.Trace)
	switch {
	case on && s.untraced == nil:
		u := &handlers{lib: s.Lib, exec: s.exec}
		s.untraced = u
		s.Lib = make([]LibFunc, len(u.lib))
		for fn, f := range u.lib {
			s.Lib[fn] = f
			if f.Call == nil {
				continue
			}
			name := nameOf(f.Call)
			s.Lib[fn].Call = func(c Conn, req []byte) {
				log.Tracef("Request %s from pid %d, %d bytes", name, c.PID(), len(req))
				f.Call(c, req)
			}
		}
		s.exec = make([]execFunc, len(u.exec))
		for fn, f := range u.exec {
			s.exec[fn] = f
			if f.call == nil {
				continue
			}
			name := nameOf(f.call)
			s.exec[fn].call = func(from totem.NodeID, msg []byte, foreign bool) {
				log.Tracef("Message %s from node %d, %d bytes", name, uint32(from), len(msg))
				f.call(from, msg, foreign)
			}
		}
	case !on && s.untraced != nil:
		s.Lib, s.exec, s.untraced = s.untraced.lib, s.untraced.exec, nil
	}
}

// handlers are the functions of a service as its engine gave them.
type handlers struct {
	lib  []LibFunc
	exec []execFunc
}

// nameOf is the name of a method that handles something: who reads a trace reads the code next.
func nameOf(fn any) string {
	name := runtime.FuncForPC(reflect.ValueOf(fn).Pointer()).Name()
	return strings.TrimSuffix(name[strings.LastIndexByte(name, '.')+1:], "-fm")
}
