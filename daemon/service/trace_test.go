package service_test

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/daemon/totem"
)

// handling is an engine with handlers that have names.
type handling struct {
	engine
	n int
}

func (h *handling) ask(c service.Conn, _ []byte)        { h.n++; c.Reply(make([]byte, 24)) }
func (h *handling) execTell(totem.NodeID, []byte, bool) { h.n++ }

// levels is a log whose level the test changes.
type levels struct {
	logsys.Factory
	max *logsys.Level
}

type leveled struct {
	logsys.Logger
	max *logsys.Level
}

func (l levels) Logger(subsys string) logsys.Logger { return leveled{l.Factory.Logger(subsys), l.max} }
func (l leveled) Enabled(level logsys.Level) bool   { return level <= *l.max }

func TestFollowLog(t *testing.T) {
	var notes, log []string
	h := &handling{engine: engine{info: service.Info{ID: service.CFG, Short: "cfg", Subsys: "CFG", AllowInquorate: true}, log: &notes}}
	h.lib = []service.LibFunc{{Call: h.ask}, {}}
	h.exec = []service.ExecFunc{nil, h.execTell}
	max := logsys.Debug
	all := logsys.ToFunc(logsys.Trace, nil, func(r logsys.Record) {
		if r.Level == logsys.Trace {
			log = append(log, r.Subsys+" "+r.Text)
		}
	})
	c := servicetest.New(t, 1, func(n *servicetest.Node) { n.Load(h) }, func(c *service.Config) { c.Logs = levels{all, &max} })
	r, conn := c.Node(1).Router, c.Node(1).Connect(service.CFG)
	conn.ClientPID = 77
	use := func() {
		conn.Call(request(0, 20))
		r.Deliver(service.GroupExec, 3, execMsg(service.CFG, 1, 40), false)
	}
	use()
	max = logsys.Trace
	r.FollowLog()
	r.FollowLog()
	use()
	max = logsys.Debug
	r.FollowLog()
	use()
	if want := []string{"CFG Request ask from pid 77, 20 bytes", "CFG Message execTell from node 3, 40 bytes"}; !slices.Equal(log, want) {
		t.Errorf("log %q, want %q", log, want)
	}
	if h.n != 6 {
		t.Errorf("%d calls of handlers, want 6", h.n)
	}
}
