package sim

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Options are how a run is made, not what happens in it.
type Options struct {
	// Log gets one line per event; nil for none. LogLevel adds what the daemons log, up to that level; below 0 nothing.
	Log      io.Writer
	LogLevel logsys.Level
	// Mutant, optional, breaks the daemons, to see that it is found out.
	Mutant *Mutant
}

// Mutant is a fault that no daemon may have. Its functions are optional.
type Mutant struct {
	// Env changes the world of a node, Conf its configuration.
	Env  func(h *host, e *node.Env)
	Conf func(h *host, text string) string
	// Send changes a packet on its way out; nil loses it. The frame must be copied to be changed.
	Send func(p *proc, k transport.Packet) []transport.Packet
	// Event changes an event on its way to a client.
	Event func(c *conn, msg []byte) [][]byte
	// State changes the hand-over state on its way to the next daemon.
	State func(state []byte) []byte
}

// changesWorld says that the mutant may have another disk, or sends what no daemon has made.
func (m *Mutant) changesWorld() bool { return m != nil && (m.Env != nil || m.Send != nil) }

// Cluster is a run.
type Cluster struct {
	Seed  uint64
	Plan  Plan
	opt   Options
	rnd   *rand.Rand
	drawn Plan // as it was before the run
	files Plan // what the configuration files say now
	world *simloop.World
	net   wires
	hosts []*host
	begin clock.Instant

	histories    map[string][]*history.Process
	lives        []*history.Life
	mappers      []*mapper
	incarnations uint64
	services     *services // nil unless the plan has a service

	// final says that the faults have ended; whole, that all nodes are one ring.
	final, whole bool
	healed       clock.Instant
	// complete says that every client is a member and knows of all others.
	complete bool
	armed    []*trap

	hash         uint64
	faults       map[string]int
	packets      int
	sent         int
	delivered    int
	violations   []Violation
	excused      map[string]int // broken by C's rules, by property
	unjudged     map[string]string
	stormed      bool
	availability availability

	deliveredToServices int // which never stop sending
	configurations      int
	tokens              []int // longest token timeout that each node may have, milliseconds
	healing             time.Duration
}

// Violation is a broken promise.
type Violation struct{ Property, Text string }

func (v Violation) String() string { return v.Property + ": " + v.Text }

// Result is what came of a run.
type Result struct {
	Seed       uint64
	Plan       Plan
	Hash       uint64 // of everything that was sent and seen: equal hashes, equal runs
	Simulated  time.Duration
	Faults     map[string]int
	Sent       int // messages of clients
	Delivered  int // to clients
	Rings      int // configurations installed, counted at each node
	Healing    time.Duration
	Bound      time.Duration
	Violations []Violation
	// Excused counts the promises that C's rules have broken on nodes that follow them.
	Excused map[string]int
	// Reached counts the rare paths of a service.
	Reached map[string]int
	// Unjudged has each checker that applies to the run, with the reason for which it has not judged all of it, or "".
	Unjudged map[string]string

	availability availability
}

// maxViolations bounds what one run reports.
const maxViolations = 20

func (c *Cluster) violate(property, format string, args ...any) {
	c.blame(nil, property, format, args...)
}

// blame reports a violation that the daemons of certain nodes can have caused.
func (c *Cluster) blame(nodes []uint32, property, format string, args ...any) {
	v := Violation{property, fmt.Sprintf(format, args...)}
	if c.causedByC(property, nodes) {
		c.log(nil, "C rules", "%v", v)
		c.excused[property]++
		return
	}
	c.log(nil, "VIOLATION", "%v", v)
	if len(c.violations) < maxViolations {
		c.violations = append(c.violations, v)
	}
}

// log writes a line.
func (c *Cluster) log(h *host, kind, format string, args ...any) {
	if c.opt.Log == nil {
		return
	}
	d := c.world.Now().Sub(c.begin)
	who := "-"
	if h != nil {
		who = h.String()
	}
	fmt.Fprintf(c.opt.Log, "%4d.%06d %-4s %-9s %s\n", d/time.Second, d%time.Second/time.Microsecond, who, kind, fmt.Sprintf(format, args...))
}

// mix adds to the hash of the run.
func (c *Cluster) mix(values ...uint64) {
	h := c.hash ^ uint64(c.world.Now())
	for _, v := range values {
		h = (h ^ v) * 0x100000001b3
		h ^= h >> 29
	}
	c.hash = h
}

// New makes the cluster of a plan; nothing runs yet.
func New(seed uint64, plan Plan, opt Options) *Cluster {
	plan.normalize()
	if plan.Story == nil {
		plan.Story = plan.story(seed)
	}
	c := &Cluster{
		Seed: seed, Plan: plan, drawn: plan, files: plan, opt: opt, rnd: rand.New(rand.NewPCG(seed, 0x73696d)), world: simloop.New(),
		histories: map[string][]*history.Process{}, faults: map[string]int{}, excused: map[string]int{}, unjudged: map[string]string{}, hash: seed,
	}
	c.begin = c.world.Now()
	c.tokens = slices.Clone(plan.TokenMs)
	c.net = newWires(c.world, seed, plan.Calm)
	c.net.Tap(c.tap)
	if plan.Distance > 0 {
		c.net.SetDistances(plan.distance)
	}
	for i := range plan.Nodes {
		id := totem.NodeID(i + 1)
		h := &host{c: c, id: id, rate: plan.Rates[i], stored: plan.StoredSeq, older: plan.StoredSeq, late: plan.Late}
		h.foreign = slices.Contains(plan.Foreign, int(id))
		h.cRules = slices.Contains(plan.CRules, int(id))
		h.card = c.net.addHost(id)
		h.write(plan.conf(id))
		c.hosts = append(c.hosts, h)
		for k := range plan.Clients {
			s := &slot{h: h, c: c, group: fmt.Sprintf("group%d", (k+i/ipcmsg.CPGMembersMax)%plan.Groups), reuse: plan.Reuse, quiet: c.rnd.IntN(6) == 0}
			h.slots = append(h.slots, s)
		}
	}
	return c
}

// Run makes the run of a seed.
func Run(seed uint64, opt Options) *Result {
	return RunPlan(NewPlan(seed), opt)
}

// RunPlan makes the run of a plan.
func RunPlan(plan Plan, opt Options) *Result {
	if plan.Lasting {
		plan = scenarioPlan(faults.DrawAny(plan.Seed))
	}
	r := play(plan, opt)
	if r.availability.unbounded && len(r.Violations) == 0 && len(plan.CRules) < plan.Nodes {
		r.judgeByTwin(plan)
	}
	return r
}

func play(plan Plan, opt Options) *Result {
	if plan.Service.State != "" {
		return newServices(plan, opt).run()
	}
	c := New(plan.Seed, plan, opt)
	if len(plan.During) > 0 {
		return c.runScenario()
	}
	if plan.Event.Name != "" {
		return c.runEvent()
	}
	c.Start()
	c.startQnetd(plan.Device)
	c.Clients()
	c.Trouble()
	c.run(c.Plan.Trouble)
	c.Heal()
	c.Settle()
	return c.Judge()
}

// run lets time pass. A process that dies in the middle of a turn ends that turn.
func (c *Cluster) run(d time.Duration) {
	if c.stormed {
		return
	}
	end := c.world.Now().Add(d)
	for c.guard(func() { c.world.RunFor(end.Sub(c.world.Now())) }) {
	}
}

// storm ends a run in which frames cause ever more frames.
type storm struct{}

// maxPending is how many events may be under way; ten thousand are many.
const maxPending = 60_000

// poll is how often runUntil looks.
const poll = 2 * time.Millisecond

// runUntil lets time pass until done, which is asked at intervals; false if that takes longer than limit.
func (c *Cluster) runUntil(limit time.Duration, done func() bool) (ok bool) {
	for end := c.world.Now().Add(limit); !done(); {
		if c.world.Now() >= end || c.stormed {
			return false
		}
		c.run(poll * time.Duration(max(len(c.hosts)/32, 1))) // some conditions visit each pair of nodes
	}
	return true
}

// guard calls fn and reports whether a process died in it, which has ended fn.
func (c *Cluster) guard(fn func()) (again bool) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case died:
			r.p.kill("crash")
			again = true
		case storm:
			c.stormed = true
			c.violate("storm", "%d events are under way", c.world.Pending())
		default:
			c.violate("panic", "%v", r)
			panic(r)
		}
	}()
	fn()
	return false
}

// Start boots the nodes, at once or one after the other.
func (c *Cluster) Start() {
	for _, h := range c.hosts {
		d := time.Duration(0)
		if !c.Plan.ColdStart {
			d = c.exp(time.Second)
		}
		c.world.After(d, func() {
			if !h.up() {
				h.boot()
			}
		})
	}
	c.world.After(c.exp(c.Plan.SpyEvery), c.spyStep)
}

// Clients starts the clients.
func (c *Cluster) Clients() {
	for _, h := range c.hosts {
		for _, s := range h.slots {
			c.world.After(c.exp(c.Plan.ClientStep), s.step)
		}
	}
}

// spyStep makes the spies send.
func (c *Cluster) spyStep() {
	if h := c.hosts[c.rnd.IntN(len(c.hosts))]; h.up() && h.proc.spy != nil && !h.proc.stopping && !c.whole {
		p := h.proc
		p.loop.Input(p.spy.send)
	}
	c.world.After(c.exp(c.Plan.SpyEvery), c.spyStep)
}

// Heal ends all faults and starts what does not run.
func (c *Cluster) Heal() {
	if c.stormed {
		return // the run is over
	}
	c.log(nil, "heal", "")
	c.healed = c.world.Now()
	c.final = true
	c.armed = nil
	c.net.SetConditions(c.Plan.Calm)
	c.net.Drop(nil)
	c.net.SetQueue(simnet.DefaultQueue)
	for _, a := range c.hosts {
		for _, b := range c.hosts {
			c.net.SetDirection(a.id, b.id, nil)
		}
	}
	c.net.Heal()
	for _, h := range c.hosts {
		h.diskErr, h.diskTime, h.late, h.broken = nil, 0, c.Plan.Late, ""
		h.card.SetInterface(simnet.AllLinks, true)
		if h.up() {
			h.proc.crashIn = 0
			h.proc.goOn()
		}
		for _, s := range h.slots {
			if s.cur != nil && s.cur.slow {
				s.cur.resume()
			}
			c.world.Do(0, s.step)
		}
	}
	if c.files.Without > 0 {
		c.files.Without = 0
		c.write()
	}
	c.reviveAll()
}

// reviveAll starts the nodes that are down or go down; those that are stopping first end.
func (c *Cluster) reviveAll() {
	for _, h := range c.hosts {
		if !h.up() {
			h.boot()
		}
	}
	if !c.whole {
		c.world.After(50*time.Millisecond, c.reviveAll)
	}
}

// serves says whether a node is in a ring that is synchronised.
func (h *host) serves() bool {
	return h.up() && h.proc.node.Driver().State() == srp.Operational && !h.proc.node.Router().Syncing()
}

// formed says whether all nodes are in one ring, and synchronised.
func (c *Cluster) formed() bool {
	var first *proc
	for _, h := range c.hosts {
		p := h.proc
		if p == nil || p.stopping || p.spy == nil {
			return false
		}
		if first == nil {
			first = p
		}
		if !h.serves() || p.spy.ring != first.spy.ring || len(p.spy.nodes) != len(c.hosts) {
			return false
		}
	}
	return true
}

// turns says whether the token has been everywhere since then. A ring that has lost it looks as if it were formed, until it
// notices that (seeds 11032 and 54086).
func (c *Cluster) turns(since clock.Instant) bool {
	for _, h := range c.hosts {
		if h.proc.node.Driver().Stats().SRP.TimeSinceTokenLastReceived >= c.world.Now().Sub(since) {
			return false
		}
	}
	return true
}

// bound is the bound of the plan with the timeouts that reloads have made.
func (c *Cluster) bound() time.Duration {
	p := c.Plan
	p.TokenMs = c.tokens
	return p.Bound()
}

// Settle waits for the cluster to become one, and for the clients to have said and heard the last word.
func (c *Cluster) Settle() {
	if c.stormed {
		return
	}
	// What is still under way from before can undo a ring.
	c.run(c.Plan.Rough.Delay + c.Plan.Rough.Jitter + c.Plan.Rough.ReorderBy)
	from := c.world.Now()
	bound := c.bound()
	if !c.runUntil(bound, c.informed) {
		c.blame(c.outdatedNodes(), "reload", "not all nodes have read their files %v after the last fault", bound)
	}
	c.converge(from, bound, true)
}

// converge waits for one ring, for its clients, and for their last messages. While stalled is set, the stall that the faults
// have caused can still end in a quarantine: it lasts until the backlog is delivered.
func (c *Cluster) converge(from clock.Instant, bound time.Duration, stalled bool) {
	whole := func() bool { return c.formed() && c.turns(from) }
	if c.runUntil(bound, func() bool { return whole() || c.quarantining() }) && c.quarantining() {
		c.awaitReadmission()
		from, stalled = c.world.Now(), false
		c.runUntil(bound, whole)
	}
	if !whole() {
		c.violate("liveness", "no common ring %v after the last fault: %s", bound, c.states())
		return
	}
	c.healing = c.world.Now().Sub(from)
	c.whole = true
	c.log(nil, "whole", "after %v", c.healing)
	verdictBy := c.world.Now().Add(verdictDelay)
	evicted := func() bool { return stalled && c.world.Now() <= verdictBy && c.quarantining() }
	if !c.runUntil(bound, func() bool { return c.assembled() || evicted() }) {
		nodes, why := c.apart()
		c.blame(nodes, "liveness", "clients are not all members %v after the ring has formed: %s", bound, why)
		return
	}
	c.complete = true
	c.log(nil, "complete", "")
	if !c.runUntil(bound, func() bool { return c.served() || evicted() }) {
		nodes, why := c.unserved()
		c.blame(nodes, "liveness", "clients are not served %v after the ring has formed: %s", bound, why)
		return
	}
	if c.runUntil(2*time.Second, evicted) {
		c.whole, c.complete = false, false
		c.awaitReadmission()
		c.forgetLastMessages()
		c.converge(c.world.Now(), bound, false)
	}
}

// assembled says whether every client is a member that sees all others.
func (c *Cluster) assembled() bool {
	_, why := c.apart()
	return why == ""
}

func (c *Cluster) apart() (nodes []uint32, why string) {
	count := map[string]int{}
	for _, h := range c.hosts {
		for _, s := range h.slots {
			count[s.group]++
		}
	}
	for _, h := range c.hosts {
		if h.proc == nil || h.proc.watcher == nil || !h.proc.watcher.last.Quorate {
			return nodesOf(h), fmt.Sprintf("%v is not quorate", h)
		}
		for _, s := range h.slots {
			m := s.cur
			if m == nil || m.state != memberIn || m.slow {
				return nodesOf(h), fmt.Sprintf("%v: client of %s is not a member", h, s.group)
			}
			if len(m.members) < count[s.group] {
				return append(history.Differing(m.members, c.wanted(s.group)), uint32(h.id)),
					fmt.Sprintf("%v: client %d sees %v, not %d", h, m.pid, m.members, count[s.group])
			}
		}
	}
	return nil, ""
}

// served says whether every client has heard the last message of every other one.
func (c *Cluster) served() bool {
	_, why := c.unserved()
	return why == ""
}

func (c *Cluster) unserved() (nodes []uint32, why string) {
	for _, h := range c.hosts {
		if h.up() && h.proc.mapper != nil && !h.proc.mapper.idle() {
			m := h.proc.mapper
			return nodesOf(h), fmt.Sprintf("%v: the client of the map waits for %d answers and %d events", h, len(m.await), len(m.told))
		}
		for _, s := range h.slots {
			m := s.cur
			switch {
			case m == nil || m.state != memberIn:
				return nodesOf(h), fmt.Sprintf("%v: client of %s is no member any more", h, s.group)
			case !m.fin:
				return nodesOf(h), fmt.Sprintf("%v: client %d has not sent its last message", h, m.pid)
			}
			for _, o := range c.hosts {
				for _, t := range o.slots {
					if t.group == s.group && t.cur != nil && !m.fins[t.cur.incarnation] {
						return nodesOf(h, o), fmt.Sprintf("%v: client %d has not heard the last message of %d:%d", h, m.pid, o.id, t.pid)
					}
				}
			}
		}
	}
	return nil, ""
}

func (c *Cluster) states() string {
	s := ""
	for _, h := range c.hosts {
		p := h.proc
		switch {
		case p == nil:
			s += fmt.Sprintf("[%v down]", h)
		case p.spy == nil:
			s += fmt.Sprintf("[%v not started]", h)
		default:
			s += fmt.Sprintf("[%v state %d ring %v %v syncing %v]", h, p.node.Driver().State(), p.spy.ring, p.spy.nodes, p.node.Router().Syncing())
		}
	}
	return s
}

// Judge looks at everything that was recorded.
func (c *Cluster) Judge() *Result {
	// C's rules leave a message in two pieces when the ring changes in the middle of it.
	opt := history.Options{Settled: c.served() && c.whole && !c.stormed, Forgetful: c.Plan.OldDisk, Whole: len(c.Plan.CRules) == 0}
	opt.Safe = c.Plan.SafeEvery > 0 || c.faults[sequencedFrames] > 0
	if c.whole && !c.stormed {
		c.judgeEnd()
	}
	groups := make([]string, 0, len(c.histories))
	for g := range c.histories {
		groups = append(groups, g)
	}
	slices.Sort(groups)
	for _, g := range groups {
		for _, v := range history.Check(c.histories[g], opt) {
			c.blame(v.Nodes, string(v.Property), "%s: %v", g, v)
		}
	}
	for _, v := range history.CheckLives(c.lives, opt) {
		c.blame(v.Nodes, string(v.Property), "rings: %v", v)
	}
	c.judgeLives()
	return c.result()
}

func (c *Cluster) result() *Result {
	return &Result{
		Seed: c.Seed, Plan: c.Plan, Hash: c.hash, Simulated: c.world.Now().Sub(c.begin), Faults: c.faults, Sent: c.sent,
		Delivered: c.delivered, Rings: c.configurations, Healing: c.healing, Bound: c.bound(), Violations: c.violations, Excused: c.excused,
		Unjudged: c.unjudged, availability: c.availability,
	}
}

// judgeEnd compares what each daemon says of the nodes and the groups to what is.
func (c *Cluster) judgeEnd() {
	for _, h := range c.hosts {
		if !h.up() {
			continue
		}
		for i, got := range h.proc.memberStates() {
			if got != "joined" {
				c.violate("cmap", "%v says that node %d is %q", h, i+1, got)
				return // a daemon that does not answer would cost a timeout for each node
			}
		}
	}
	for g := range c.Plan.Groups {
		group := fmt.Sprintf("group%d", g)
		want := c.wanted(group)
		for _, h := range c.hosts {
			for _, s := range h.slots {
				if m := s.cur; m != nil && s.group == group && m.state == memberIn && !slices.Equal(m.members, want) {
					c.blame(append(history.Differing(m.members, want), uint32(h.id)), "ghost", "%v: client %d sees %v in %s, members are %v", h, m.pid, m.members, group, want)
				}
			}
			if h.proc == nil {
				continue
			}
			if got := h.proc.membership(group); !slices.Equal(got, want) {
				c.blame(append(history.Differing(got, want), uint32(h.id)), "ghost", "%v: the daemon lists %v in %s, members are %v", h, got, group, want)
			}
		}
	}
}

// wanted returns the clients that are in a group.
func (c *Cluster) wanted(group string) (want []history.Member) {
	for _, h := range c.hosts {
		for _, s := range h.slots {
			if s.group == group && s.cur != nil && s.cur.state == memberIn {
				want = append(want, s.cur.hist.ID)
			}
		}
	}
	history.SortMembers(want)
	return want
}

// once is a client that makes one request.
type once struct {
	conn *conn
	then func(answer []byte)
}

func (o *once) reply(msg []byte) {
	if o.then != nil {
		then := o.then
		o.then = nil
		then(msg)
		o.conn.disconnect()
	}
}
func (o *once) event([]byte)  {}
func (o *once) closed(string) { o.then = nil }

// ask makes a request as a client of its own. then gets the answer, if there is one before the daemon dies.
func (p *proc) ask(id service.ID, req []byte, then func(answer []byte)) {
	p.h.nextPID++
	o := &once{then: then}
	if o.conn = p.connect(id, p.h.nextPID, o); o.conn != nil {
		o.conn.send(req)
	}
}

// answer is ask that waits for the answer; nil if there is none in time.
func (p *proc) answer(id service.ID, req []byte) (answer []byte) {
	p.ask(id, req, func(a []byte) { answer = a })
	p.c.runUntil(p.c.bound(), func() bool { return answer != nil })
	return answer
}

// membership asks a daemon who is in a group.
func (p *proc) membership(group string) []history.Member {
	r, err := ipcmsg.ParseCPGMembershipResponse(p.answer(service.CPG, ipcmsg.CPGMembershipRequest{Group: []byte(group)}.Append(nil)))
	if err != nil {
		p.c.violate("ipc", "%v: membership: %v", p.h, err)
	}
	var out []history.Member
	for _, a := range r.Members {
		out = append(out, history.Member{Node: a.NodeID, PID: a.PID})
	}
	history.SortMembers(out)
	return out
}

// memberStates reads the status of all nodes from a daemon's map, at once. It is empty where the daemon does not respond.
func (p *proc) memberStates() []string {
	states, awaited := make([]string, len(p.c.hosts)), len(p.c.hosts)
	for i := range states {
		key := fmt.Sprintf("runtime.members.%d.status", i+1)
		p.ask(service.CMAP, ipcmsg.CmapGetRequest{Key: []byte(key), ValueLen: 256}.Append(nil), func(answer []byte) {
			r, err := ipcmsg.ParseCmapGetResponse(answer)
			if err != nil {
				p.c.violate("ipc", "%v: reading %s: %v", p.h, key, err)
			}
			states[i], awaited = strings.TrimRight(string(r.Value), "\x00"), awaited-1
		})
	}
	p.c.runUntil(p.c.bound(), func() bool { return awaited == 0 })
	return states
}
