package sim

import (
	"bytes"
	"errors"
	"fmt"
	"hash/fnv"
	"io/fs"
	"math/rand"
	"net/netip"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/engine/wd"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/driver"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/tests/history"
)

// host is a machine: what survives the death of the daemon that runs on it.
type host struct {
	c     *Cluster
	id    totem.NodeID
	card  *simnet.Host
	conf  string        // text of corosync.conf
	read  string        // what the daemon has read of it last
	asked clock.Instant // when it may be asked again to do so
	// broken, if not empty, is what the file holds for a while instead.
	broken string
	rate   float64
	late   time.Duration // how late the process comes to things at most
	// foreign says that control frames are written in the other byte order, cRules that the daemon follows C's rules.
	foreign, cRules bool

	proc   *proc // nil while no daemon runs
	life   int
	diedAt clock.Instant

	stored  uint64 // ring sequence number on disk
	older   uint64 // what it was some time ago
	barrier uint32 // of votequorum
	diskErr error  // the disk refuses to write
	// diskTime is how long a write takes.
	diskTime time.Duration
	// readTime is how long it takes to read the configuration.
	readTime time.Duration

	slots   []*slot
	nextPID uint32
}

// proc is one daemon from start to death.
type proc struct {
	h       *host
	c       *Cluster
	loop    *simloop.Node
	turns   clock.Turns
	net     *simnet.Process
	end     transport.Transport
	node    *node.Node
	db      *icmap.Map
	spy     *spy
	watcher *watcher
	greets  bool // ready is still to be called
	mapper  *mapper
	alive   bool
	// reserving is nil if the daemon waits for its disk.
	reserving *driver.ReservingStore
	// writeRefused is set if the disk has refused the last reservation.
	writeRefused bool
	// guardian is nil if there is none.
	guardian *guardian
	// stopping says that a graceful stop was asked for.
	stopping bool

	// crashIn counts the outputs (packets, writes, events to clients) until the process dies; 0 is never.
	crashIn int

	// stalled says that the process waits for its disk; outbox is what it sends afterwards.
	stalled bool
	outbox  []transport.Packet

	conns  []*conn
	connID uint64
	retry  bool // connections that wait for flow control are looked at when the turn ends
}

// invariants makes the protocol machines verify theirs after each input. Mutants are to be found by what the histories show.
var invariants = true

// died ends the goroutine's way through a process that has just died, at whatever depth it is.
type died struct{ p *proc }

// output is called before each thing that the process does to the world.
func (p *proc) output() {
	if p.crashIn == 0 {
		return
	}
	if p.crashIn--; p.crashIn == 0 {
		panic(died{p})
	}
}

func (h *host) up() bool { return h.proc != nil }

func (h *host) String() string { return fmt.Sprintf("n%d", h.id) }

// write writes the configuration file.
func (h *host) write(text string) {
	if m := h.c.opt.Mutant; m != nil && m.Conf != nil {
		text = m.Conf(h, text)
	}
	h.conf, h.broken = text, ""
}

// boot starts a daemon, unless the configuration has no such node.
func (h *host) boot() {
	c := h.c
	if !c.files.lists(int(h.id)) {
		return
	}
	h.life++
	p := &proc{h: h, c: c, loop: c.world.NewNode(), alive: true}
	p.drive()
	p.net = h.card.Process(p.loop)
	h.proc = p
	c.log(h, "boot", "life %d stored ring %d", h.life, h.stored)
	p.db = icmap.New()
	p.db.ProtectDaemonKeys()
	h.read = h.conf
	files := machine{h}
	origin, err := config.Parse("corosync.conf", []byte(h.conf), files, p.db)
	var cfg *config.Config
	if err == nil {
		cfg, err = config.Read(p.db, files, origin)
	}
	if err == nil {
		cfg.Path = "corosync.conf"
		err = cfg.Validate(p.db)
	}
	if err != nil {
		c.violate("configuration", "%v: %v", h, err)
		h.proc = nil
		return
	}
	p.node, err = node.New(cfg, p.db, p.env())
	if err == nil {
		p.loop.OnTurnEnd(p.turnEnd)
		err = p.node.Start()
	}
	if err == nil {
		p.recordLateReloads()
		p.spy = &spy{p: p}
		err = p.node.Router().Load(p.spy)
	}
	if err != nil {
		c.violate("start", "%v: %v", h, err)
	}
}

// drive gives the process the clock and the haste of its host.
func (p *proc) drive() {
	h := p.h
	p.turns = p.loop
	if h.rate != 1 {
		p.turns = &skewed{p.loop, h.rate}
	}
	p.loop.SetLate(func() time.Duration {
		if h.late == 0 {
			return 0
		}
		return time.Duration(p.c.rnd.Int64N(int64(h.late)))
	})
}

// env is the world of the daemon.
func (p *proc) env() node.Env {
	h, c := p.h, p.c
	env := node.Env{
		Turns: p.turns, Net: p.net, Wire: p.plug, Logs: c.logs(h), Files: machine{h},
		Rand: rand.New(rand.NewSource(c.rnd.Int64())), Store: p.ringStore(),
		Barrier: barrier{h}, Sampler: idle{}, Platform: wdNone{},
		Offload:   p.offload,
		Endpoints: p, Wall: c.wall, Check: invariants && c.services == nil, StartSeq: c.Plan.StartSeq,
		OnReady: func() { p.greets = true; p.loop.Next(p.ready) },
		CRules:  h.cRules, Buggify: c.buggify(),
		Exit: p.exit,
	}
	if c.Plan.Guardians && !h.cRules {
		p.guardian = &guardian{h: h}
		env.Guardian = p.guardian
	}
	if m := c.opt.Mutant; m != nil && m.Env != nil {
		m.Env(h, &env)
	}
	return env
}

func (p *proc) offload(work, then func()) {
	if work(); p.h.readTime > 0 {
		p.loop.After(p.h.readTime, then)
	} else {
		p.loop.Next(then)
	}
}

// ready is called when the daemon admits clients.
func (p *proc) ready() {
	if p.alive {
		p.greets = false
		// Without a provider the quorum service says yes, and knows of no ring.
		if strings.Contains(p.h.conf, "provider:") {
			p.watchQuorum()
		}
		if p.c.Plan.Maps {
			p.useMap()
		}
	}
}

// buggify is the function that makes rare paths common; nil in runs without. Each seed does so at about half of the places.
func (c *Cluster) buggify() func(place string) bool {
	if c.Plan.Buggify == 0 {
		return nil
	}
	return func(place string) bool {
		h := fnv.New64a()
		h.Write([]byte(place))
		if (h.Sum64()^c.Seed*0x9e3779b97f4a7c15)>>32&1 == 0 || c.whole || c.rnd.Float64() >= c.Plan.Buggify {
			return false
		}
		c.faults["buggify: "+place]++
		return true
	}
}

// exit is what ends the process from within.
func (p *proc) exit(status int) {
	want := p.stopping || p.h.diskErr != nil
	p.c.log(p.h, "exit", "status %d", status)
	if !want {
		p.c.violate("exit", "%v ended itself with status %d", p.h, status)
	}
	p.kill("exit")
}

// kill ends the process, now and without a word.
func (p *proc) kill(how string) {
	if !p.alive {
		return
	}
	p.alive = false
	p.h.diedAt = p.c.world.Now()
	p.loseReservation()
	p.loop.Kill()
	p.net.Close()
	if p.h.proc == p {
		p.h.proc = nil
	}
	if p.spy != nil && p.spy.life != nil {
		if p.spy.visit.sent {
			p.spy.endVisit()
		}
		p.spy.life.Ended = true
	}
	p.c.log(p.h, "dead", "%s", how)
	for _, c := range p.conns {
		if !c.gone {
			c.gone = true
			c.client.closed("died")
		}
	}
	p.conns = nil
	if p.guardian != nil {
		p.guardian.follow()
	}
}

// tap stands between totem and the transport of a process.
type tap struct {
	transport.Transport
	p *proc
}

func (p *proc) plug(t transport.Transport) transport.Transport {
	p.end = t
	return tap{t, p}
}

// Send sends packets; each one, and each copy of a multicast, may be the last.
func (w tap) Send(batch []transport.Packet) {
	if m := w.p.c.opt.Mutant; m != nil && m.Send != nil {
		var changed []transport.Packet
		for _, k := range batch {
			changed = append(changed, m.Send(w.p, k)...)
		}
		batch = changed
	}
	for _, k := range batch {
		if w.p.spy != nil {
			w.p.spy.count(k.To, k.Frame)
		}
		w.p.stored(k.Frame)
		w.p.c.countSequenced(k.Frame)
	}
	if w.p.h.foreign {
		for i := range batch {
			batch[i].Frame = swapped(batch[i].Frame)
		}
	}
	if w.p.stalled {
		for _, k := range batch {
			k.Frame = bytes.Clone(k.Frame)
			w.p.outbox = append(w.p.outbox, k)
		}
		return
	}
	if w.p.crashIn == 0 {
		w.Transport.Send(batch)
		return
	}
	for _, k := range batch {
		if k.To != 0 {
			w.p.output()
			w.Transport.Send([]transport.Packet{k})
			continue
		}
		for _, to := range w.p.c.hosts {
			if to != w.p.h {
				w.p.output()
				w.Transport.Send([]transport.Packet{{To: to.id, Frame: k.Frame}})
			}
		}
	}
}

// Hand passes the transport on.
func (w tap) Hand(s *handover.State, h transport.Handler) { w.Transport.(transport.Hander).Hand(s, h) }

// Bequeath gives the guardian its frame.
func (w tap) Bequeath(frame []byte) {
	if w.p.h.foreign && frame != nil {
		frame = swapped(frame)
	}
	w.Transport.Bequeath(frame)
}

// stored looks whether the id of a ring that is proposed or accepted is on the disk. No history shows it: who dies between the two
// takes no part in the ring, and gives it another number when it comes back and hears of it. But nothing else keeps an id from
// being used twice by who does not hear of it.
func (p *proc) stored(frame []byte) {
	if h, err := wire.ParseHeader(frame); err != nil || h.Type != wire.TypeCommitToken {
		return
	}
	var t wire.CommitToken
	if t.Parse(frame) == nil && t.Ring.Seq > p.h.stored && !p.awaitsDisk() && !p.c.opt.Mutant.changesWorld() {
		p.c.violate("stored", "%v sends a commit token of ring %v, its disk has %d", p.h, t.Ring, p.h.stored)
	}
}

// disk is the ring id store.
type disk struct{ h *host }

// Load reads the number.
func (d disk) Load() (uint64, error) { return d.h.stored, nil }

// Store writes the number; the process may die before or after.
func (d disk) Store(seq uint64) error {
	if d.h.proc != nil {
		d.h.proc.output()
	}
	if d.h.diskErr != nil {
		return d.h.diskErr
	}
	d.h.older, d.h.stored = d.h.stored, seq
	if p := d.h.proc; p != nil {
		p.output()
		if d.h.diskTime > 0 {
			p.stall(d.h.diskTime)
		}
	}
	return nil
}

// stall lets the process stand still in the middle of its turn: what it sends in the rest of that leaves at the end.
func (p *proc) stall(d time.Duration) {
	if p.stalled {
		return
	}
	p.stalled = true
	p.stand()
	p.c.world.Do(d, p.endStall)
}

func (p *proc) endStall() {
	if !p.alive || !p.stalled {
		return
	}
	p.stalled = false
	batch := p.outbox
	p.outbox = nil
	if len(batch) > 0 {
		p.end.Send(batch)
	}
	p.goOn()
}

// stand stops the process where it is, and goOn lets it run again.
func (p *proc) stand() {
	p.loop.Pause()
	p.record(history.LifeStands)
}

func (p *proc) goOn() {
	p.record(history.LifeGoesOn)
	p.loop.Resume()
}

// record notes a step that has only its kind.
func (p *proc) record(kind history.StepKind) {
	if p.spy != nil && p.spy.life != nil {
		p.spy.record(history.Step{Kind: kind})
	}
}

// swapped writes a frame in the other byte order, where the formats allow it: control frames, and the outer header of what
// is recovered. Other messages would need each service's messages converted, and 3.1's synchronisation does not read those.
func swapped(frame []byte) []byte {
	h, err := wire.ParseHeader(frame)
	if err != nil || h.Foreign {
		return frame
	}
	var m interface {
		Parse(frame []byte) error
		AppendForeign(dst []byte) []byte
	}
	switch h.Type {
	case wire.TypeToken:
		m = new(wire.Token)
	case wire.TypeMergeDetect:
		m = new(wire.MergeDetect)
	case wire.TypeJoin:
		m = new(wire.Join)
	case wire.TypeCommitToken:
		m = new(wire.CommitToken)
	case wire.TypeMcast:
		if !h.Encapsulated {
			return frame
		}
		m = new(wire.Mcast)
	default:
		// A C peer does not convert HOLD_CANCEL, so that it means nothing to one of the other order.
		m = new(wire.HoldCancel)
	}
	if m.Parse(frame) != nil {
		return frame
	}
	if converted := m.AppendForeign(nil); len(converted) >= len(frame) {
		return converted
	}
	return frame // it would lose its trailer
}

var errDisk = errors.New("no space left on device")

type barrier struct{ h *host }

func (b barrier) Load() (uint32, error) { return b.h.barrier, nil }
func (b barrier) Save(v uint32)         { b.h.barrier = v }

// idle is a machine without load.
type idle struct{}

func (idle) MemoryUsed() (int32, error) { return 0, nil }
func (idle) Load15() (float64, error)   { return 0, nil }

// wdNone is a machine without watchdog.
type wdNone struct{}

func (wdNone) Open(string) (wd.Device, error) { return nil, fs.ErrNotExist }
func (wdNone) Reboot() error                  { return nil }
func (wdNone) PowerOff() error                { return nil }

// machine answers what the configuration asks.
type machine struct{ h *host }

func (m machine) Hostname() (string, error) { return fmt.Sprintf("node%d", m.h.id), nil }
func (m machine) InterfaceAddrs() ([]netip.Addr, error) {
	return []netip.Addr{addrOf(m.h.id, 0)}, nil
}
func (m machine) Resolve(name string) ([]netip.Addr, error) {
	a, err := netip.ParseAddr(name)
	return []netip.Addr{a}, err
}
func (m machine) Names(netip.Addr) []string { return nil }
func (m machine) ReadFile(path string) ([]byte, error) {
	if strings.HasSuffix(path, "corosync.conf") && m.h.broken != "" {
		return []byte(m.h.broken), nil
	}
	if strings.HasSuffix(path, "corosync.conf") {
		m.h.read = m.h.conf
		return []byte(m.h.conf), nil
	}
	return nil, fs.ErrNotExist
}
func (m machine) ReadDir(string) []string   { return nil }
func (m machine) UID(string) (uint32, bool) { return 0, false }
func (m machine) GID(string) (uint32, bool) { return 0, false }

// addrOf is the address of a node on a link; each link is a /16 of its own.
func addrOf(id totem.NodeID, link int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(link), byte(id >> 8), byte(id)})
}

// wall is the time of day in the simulation.
func (c *Cluster) wall() time.Time { return time.Unix(1e9, int64(c.world.Now())) }

// logs is where the daemon of a host logs to.
func (c *Cluster) logs(h *host) logsys.Factory {
	if c.opt.Log == nil || c.opt.LogLevel < 0 {
		return logsys.DiscardAll()
	}
	return logsys.ToFunc(c.opt.LogLevel, c.wall, func(r logsys.Record) {
		c.log(h, "log", "%s %s: %s", r.Level, r.Subsys, r.Text)
	})
}
