package openais

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/internal/keeper"
	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Requests of libSaAmf. The answer has the same number. 1.1.4 never had a working one, so the messages are ours.
const (
	amfRegister = iota
	amfUnregister
	amfWatch
	amfUnwatch
	amfCheckStart
	amfCheckConfirm
	amfCheckStop
	amfRole
	amfQuiesced
	amfTrack
	amfTrackStop
	amfReport
	amfClear
	amfRespond
)

// Events.
const (
	amfSet = 14 + iota
	amfCheck
	amfRemove
	amfTerminate
	amfTracked
)

// Requests that release 06049e7 does not have.
const (
	amfLease = 32 + iota
	amfToken
)

// Bits of SaAmfCSIFlagsT, and values of SaAmfCSITransitionDescriptorT.
const (
	addOne, targetOne = 1, 2

	newAssign, notQuiesced = 1, 3
)

const (
	amfFile    = "/etc/corosync/amf.conf"
	amfFileEnv = "COROSYNC_AMF_CONFIG_FILE"
)

// manager is the availability management framework. It starts and ends the programs of this node as the state wants it.
type manager struct {
	host  *Host
	plan  *amf.State
	agent agent
	launcher
	text    string   // the configuration of this node
	names   []string // what this machine is called
	running map[string]*running
	checks  map[checkKey]*check
	last    uint64 // number of a health check
	timing  bool
	seen    string        // the configuration of all, when it was looked at last
	over    chan struct{} // closed when the programs have ended; nil: they may run
	ended   bool          // it has been closed
	left    chan struct{} // closed when the state no longer has the agent; nil unless leave waits for that

	leased   func() bool
	deadline time.Duration // of the lease
	deferred []func()      // assignments that wait for a lease
}

// running is what there is of a component on this node.
type running struct {
	life    amf.Life          // that has been dealt with
	busy    bool              // a command runs
	keeper  *keeper.Keeper    // has its processes; may be nil
	ending  *keeper.Keeper    // had them, while the cleanup command runs
	client  *client           // that has registered it
	tokens  map[string]uint64 // of its active assignments, by part
	watched map[int]amf.Recovery
	asked   uint64 // call that wants the program to end
	over    bool   // it has ended, does not want to, or has taken too long
}

func (r *running) exists() bool { return r.keeper != nil }

func newManager(h *Host) *manager {
	m := &manager{host: h, leased: h.leased, launcher: newLauncher(), running: make(map[string]*running), checks: make(map[checkKey]*check)}
	m.plan = amf.New(h.server.Tell)
	return m
}

func (m *manager) state() component.Service { return m.plan }

func (m *manager) warn(format string, args ...any) {
	const warning = 4
	fmt.Fprintf(os.Stderr, "<%d>%s: %s\n", warning, m.host.server.Name, fmt.Sprintf(format, args...)) // as journald reads it
}

// start reads the configuration. A node without one takes that of the others.
func (m *manager) start(ctx context.Context) error {
	file := os.Getenv(amfFileEnv)
	if file == "" {
		file = amfFile
	}
	b, err := braceconf.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err == nil {
		if _, err := amf.Parse(string(b)); err != nil {
			return fmt.Errorf("%s:%s", file, strings.ReplaceAll(err.Error(), "\n", "\n"+file+":"))
		}
		m.text = amf.Normal(string(b))
	}
	host, err := os.Hostname()
	if err != nil {
		return err
	}
	short, _, _ := strings.Cut(host, ".")
	m.names = []string{host, short}
	c, err := dialMap(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	if position, err := cmap.Get[uint32](ctx, c, "nodelist.local_node_pos"); err == nil {
		if name, err := cmap.Get[string](ctx, c, fmt.Sprintf("nodelist.node.%d.name", position)); err == nil {
			m.names = append(m.names, name)
		}
	}
	return nil
}

func (m *manager) ready(open func()) {
	m.agent.enter(m.host, m.watch)
	m.watch()
	open()
}

// send is news for all nodes, from this one.
func (m *manager) send(r amf.Request) {
	r.Now = time.Now().UnixNano()
	m.agent.local.Send(r.Append())
}

// watch does what the state wants, and has not been done yet.
func (m *manager) watch() {
	m.notify()
	if m.over != nil {
		m.finish()
		return
	}
	if m.agent.local == nil {
		return
	}
	if !m.host.server.LiveCluster().Quorum {
		m.halt("quorum was lost")
		return
	}
	lives, joined := m.plan.Lives(m.agent.local.Client())
	if !joined {
		m.join()
		return
	}
	if m.leased() { // otherwise a keeper would kill at once what it has started
		for _, l := range lives {
			m.follow(l)
		}
	}
	if wait, ok := m.plan.Waits(); ok && !m.timing {
		m.timing = true
		m.host.after(wait, func() {
			m.timing = false
			if _, ok := m.plan.Waits(); ok {
				m.agent.propose(amf.Request{Op: amf.Begin}.Append())
			}
		})
	}
}

// join makes this node one of those that run components.
func (m *manager) join() {
	text := m.plan.Text()
	known, free := m.plan.Free(m.names)
	if free || text == "" && m.text != "" {
		m.agent.propose(amf.Request{Op: amf.Join, Text: m.text, Names: m.names, Now: time.Now().UnixNano()}.Append())
	}
	if text == m.seen {
		return
	}
	m.seen = text
	if m.text != "" && text != m.text {
		m.warn("the local configuration differs from the cluster's; using the cluster's")
	}
	if !known {
		m.warn("this node runs no components: no saAmfNodeClmNode is %s", strings.Join(m.names, " or "))
	}
}

// finish goes on with the end of all programs.
func (m *manager) finish() {
	some := false
	for _, r := range m.running {
		some = some || r.busy || r.exists()
		if !r.busy && r.exists() && !m.terminates(r) {
			m.end(r.life.Component, r, func() {})
		}
	}
	if !some && !m.ended {
		m.ended = true
		close(m.over)
	}
	if m.left == nil {
		return
	}
	if _, joined := m.plan.Lives(m.agent.local.Client()); !joined || !m.host.server.LiveCluster().Quorum {
		close(m.left)
		m.left = nil
	}
}

// terminates asks a program to end, and says whether it may still do so. A connection that others have given up is not asked.
func (m *manager) terminates(r *running) bool {
	if r.asked != 0 {
		return !r.over
	}
	l, _ := m.plan.Find(r.life.Name, m.agent.node())
	for _, c := range m.host.clients {
		if l.Presence != amf.Up || c.local.Client() != l.Client {
			continue
		}
		fd, err := unix.PidfdOpen(c.pid, 0)
		if err != nil {
			return false
		}
		m.last++
		r.asked = checkCall | m.last
		c.tell(reply(amfTerminate, cserr.OK, 296).u64(24, r.asked).name(32, []byte(l.Name)))
		over := func() {
			r.over = true
			m.watch()
		}
		m.host.after(min(l.AnswerTime, leavePatience), over)
		go func() {
			await(fd)
			unix.Close(fd)
			m.host.server.Do(over)
		}()
		return true
	}
	return false
}

func (m *manager) of(name string) *running {
	r := m.running[name]
	if r == nil {
		r = &running{watched: make(map[int]amf.Recovery), tokens: make(map[string]uint64)}
		m.running[name] = r
	}
	return r
}

// follow brings a component of this node to where the state has it.
func (m *manager) follow(l amf.Life) {
	r := m.of(l.Name)
	if r.busy || r.life.Number == l.Number {
		return
	}
	r.life = l
	switch l.Presence {
	case amf.Cleaning:
		m.end(l.Component, r, func() { m.send(amf.Request{Op: amf.Cleaned, Name: l.Name, Number: l.Number}) })
	case amf.Starting:
		if len(l.Start) > 0 {
			m.begin(l, r)
		}
	}
}

// begin starts a component. It has to register in time.
func (m *manager) begin(l amf.Life, r *running) {
	cmd := command(l.Component, l.Start)
	err := cmd.Err
	if err == nil {
		err = m.keep(l, r, cmd)
	}
	if err != nil {
		m.warn("%s failed to start: %v", l.Name, err)
		m.fail(l.Name, l.Number, amf.NoRecommendation)
		return
	}
	m.host.after(l.StartTime, func() {
		if r.life.Number == l.Number && m.presence(l.Name) == amf.Starting {
			m.warn("%s did not register within %v", l.Name, l.StartTime)
			m.fail(l.Name, l.Number, amf.NoRecommendation)
		}
	})
}

func (m *manager) presence(name string) amf.Presence {
	l, _ := m.plan.Find(name, m.agent.node())
	return l.Presence
}

// fail reports an error of a life of a component.
func (m *manager) fail(name string, number uint64, recovery amf.Recovery) {
	m.send(amf.Request{Op: amf.Failed, Name: name, Number: number, Recovery: recovery})
}

// end ends what is left of a component.
func (m *manager) end(c *amf.Component, r *running, done func()) {
	m.endChecks(c.Name)
	k := r.keeper
	r.busy, r.keeper, r.ending = true, nil, k
	clear(r.watched)
	go func() {
		err := m.launcher.clean(c, k)
		m.host.server.Do(func() {
			if err != nil {
				m.warn("the cleanup command of %s failed: %v", c.Name, err)
			}
			r.busy, r.ending, r.client = false, nil, nil
			clear(r.tokens)
			done()
			m.watch()
		})
	}()
}

// halt kills all components now. Their cleanup commands run afterwards, because other nodes do not wait for those.
func (m *manager) halt(reason string) {
	for _, r := range m.running {
		if r.ending != nil {
			r.ending.Kill()
		}
		if !r.exists() {
			continue
		}
		r.keeper.Kill()
		if l := r.life; !r.busy {
			m.warn("%s is being terminated: %s", l.Name, reason)
			m.end(l.Component, r, func() { m.fail(l.Name, l.Number, amf.ComponentRestart) })
		}
	}
}

// leavePatience is how long programs may take to end by themselves.
const leavePatience = 5 * time.Second

// leave ends the programs before this node leaves the others.
func (m *manager) leave() {
	m.host.server.Do(func() {
		if m.over == nil {
			m.over = make(chan struct{})
		}
		m.watch()
	})
	<-m.over
	m.depart()
}

// departTimeout bounds the wait for the other nodes to learn that the agent has left.
const departTimeout = time.Second

// depart removes the agent from the state, so that other nodes take over without waiting for the lease.
func (m *manager) depart() {
	left := make(chan struct{})
	m.host.server.Do(func() {
		if m.agent.local == nil || m.left != nil {
			close(left)
			return
		}
		m.left = left
		m.agent.local.Leave()
		m.finish()
	})
	select {
	case <-left:
	case <-time.After(departTimeout):
	}
}

func (m *manager) failure(r message, result cserr.Error) response {
	size := responseHead
	switch r.id() {
	case amfRole, amfToken:
		size += 8
	case amfTrack:
		size = trackHead
	}
	return reply(r.id(), result, size)
}

func (m *manager) request(c *client, r message) {
	name := string(r.name(16))
	switch r.id() {
	case amfRegister:
		if len(r.name(280)) > 0 {
			c.fail(r, cserr.NotSupported) // by way of a proxy
			return
		}
		m.register(c, r, name)
	case amfLease:
		c.reply(m.host.leaseResponse(r))
	case amfToken:
		m.token(c, r, name, string(r.name(280)))
	case amfUnregister:
		m.change(c, r, amf.Request{Op: amf.Unregister, Name: name}, nil)
	case amfReport:
		m.change(c, r, amf.Request{Op: amf.Report, Name: name, Recovery: amf.Recovery(r.u32(288))}, nil)
	case amfClear:
		m.change(c, r, amf.Request{Op: amf.Clear, Name: name}, nil)
	case amfRespond, amfQuiesced:
		if call := r.u64(16); call&checkCall != 0 {
			c.fail(r, m.checked(call, cserr.Error(r.u32(24))))
			return
		}
		m.change(c, r, amf.Request{Op: amf.Respond, Number: r.u64(16), Error: cserr.Error(r.u32(24))}, nil)
	case amfRole:
		c.whenCurrent(r, func() { m.role(c, r, name, string(r.name(280))) })
	case amfCheckStart:
		c.fail(r, m.startCheck(c, name, string(r.name(280)), r.u32(320), amf.Recovery(r.u32(328))))
	case amfCheckConfirm:
		c.fail(r, m.confirm(name, string(r.name(280)), cserr.Error(r.u32(320))))
	case amfCheckStop:
		c.fail(r, m.stopCheck(name, string(r.name(280))))
	case amfWatch:
		c.fail(r, m.watchProcess(name, int(r.u64(280)), r.u32(296), amf.Recovery(r.u32(304))))
	case amfUnwatch:
		c.fail(r, m.unwatch(name, r.u32(280), int(r.u64(288))))
	case amfTrack:
		c.whenCurrent(r, func() { m.track(c, r) })
	case amfTrackStop:
		c.fail(r, m.untrack(c, name))
	default:
		c.fail(r, cserr.InvalidParam)
	}
}

func (m *manager) change(c *client, r message, change amf.Request, then func(result cserr.Error)) {
	change.Now = time.Now().UnixNano()
	c.change(r, change.Append(), func(b []byte) {
		result := amf.ParseAnswer(b)
		if then != nil {
			then(result)
		}
		c.fail(r, result)
	}, nil)
}

// assign tells a component its role. It has to answer in time.
func (m *manager) assign(c *client, e amf.Event) {
	l, ok := m.plan.Find(e.Component, c.local.Client().Node)
	if !ok {
		return
	}
	m.host.after(l.AnswerTime, func() {
		if m.plan.Owes(e.Component, e.Call) {
			m.warn("%s did not respond within %v", e.Component, l.AnswerTime)
			m.fail(l.Name, l.Number, amf.NoRecommendation)
		}
	})
	const head = 856
	if e.Role == amf.None {
		c.tell(reply(amfRemove, cserr.OK, 568).u64(24, e.Call).name(32, []byte(e.Component)).name(296, []byte(e.Part)).u32(560, targetOne))
		return
	}
	r := reply(amfSet, cserr.OK, head).u64(24, e.Call).name(32, []byte(e.Component)).u32(296, uint32(e.Role)).u32(304, targetOne).name(312, []byte(e.Part)).
		name(584, []byte(e.Other)).u32(576, 1) // rank of the only standby, or a new assignment
	if e.First {
		r.u32(304, addOne)
	}
	if e.Role == amf.Active && e.Other != "" {
		r.u32(576, notQuiesced)
	}
	if p := m.plan.Part(e.Part); p != nil {
		r.u32(848, uint32(len(p.Attributes)))
		for _, a := range p.Attributes {
			r = append(r, a.Name+"\x00"+a.Value+"\x00"...)
		}
	}
	c.tell(r.u32(0, uint32(len(r))))
}

// gone says what to do about the components of a program that has ended, if the program has told.
func (m *manager) gone(c *client) {
	for name, r := range m.running {
		l, _ := m.plan.Find(name, m.agent.node())
		if recovery, ok := r.watched[c.pid]; ok && l.Presence == amf.Up && l.Client == c.local.Client() {
			m.fail(name, l.Number, recovery)
		}
	}
	for key, check := range m.checks {
		if check.client == c {
			check.end()
			delete(m.checks, key)
		}
	}
}

// lost kills the components of a client: the other nodes have gone on without them, or the daemon has exited.
func (m *manager) lost(c *client) {
	for _, r := range m.running {
		if r.client == c && r.exists() {
			r.keeper.Kill()
		}
	}
}

// dialMap connects to the map of the daemon, and waits until it has begun.
func dialMap(ctx context.Context) (c *cmap.Client, err error) {
	err = hostio.WhileStarting(ctx, func() error {
		c, err = cmap.Dial(ctx, cmap.Options{})
		return err
	})
	return c, err
}
