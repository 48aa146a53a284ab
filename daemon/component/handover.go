package component

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand passes the programs on to the next daemon, or takes them over. They do not notice.
func (s *Supervisor) Hand(st *handover.State) {
	n := len(s.list)
	changing := func(c *component) bool {
		return c.replacing != nil || c.current == nil || c.leaving && !c.current.stuck()
	}
	if i := slices.IndexFunc(s.list, func(c *component) bool { return changing(c) && s.failure(c) != "" }); i >= 0 && st.Saving() {
		st.Later("service " + s.list[i].Name + " keeps exiting; replace or unload it first")
		return
	}
	if st.Saving() && (s.busy > 0 || slices.ContainsFunc(s.list, changing)) {
		st.Later("a service is starting or stopping")
		return
	}
	st.Value("components", &n)
	st.Value("question", &s.question)
	st.Optional("unstarted", &s.unstarted)
	if !st.Saving() {
		s.list = make([]*component, n)
		for i := range s.list {
			s.list[i] = &component{pause: firstPause, current: &process{}}
		}
	}
	for i, c := range s.list {
		st.In(fmt.Sprint(i), c.hand)
	}
	if st.Saving() || st.Err() != nil {
		return
	}
	for _, c := range s.list {
		if err := s.follow(c, c.current); err != nil {
			st.Fail(err)
		}
		c.awaited = !c.current.Ready
		c.current.Durable = cmp.Or(c.current.Durable, s.configuredDurability(c))
		if c.current.Killed {
			s.kill(c, c.current)
		}
	}
}

func (c *component) hand(st *handover.State) {
	st.Value("component", c)
	st.Value("process", c.current)
	st.File("door", &c.door)
	st.File("pid", &c.current.fd)
	st.File("notice", &c.current.notice)
	st.File("clients", &c.current.clients)
	st.OptionalFile("output", &c.current.output)
}
