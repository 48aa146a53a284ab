package knet

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/network/incarnation"
	"github.com/corosync-go/corosync/daemon/knet/internal/relay"
	"github.com/corosync-go/corosync/daemon/knet/reassembly"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/net"
)

// Handler takes what other nodes send.
type Handler interface {
	// Receive hands over messages. Those of one node are in the order in which they were complete. They are
	// valid during the call, and may be overwritten by who reads them.
	Receive(messages [][]byte)
}

// Env is the world of a handle.
type Env struct {
	Turns   clock.Turns
	Network net.Network
	// Log is the logger KNET.
	Log logsys.Logger
	// Guardian, optional, keeps what tells the others of the death of this process.
	Guardian net.Guardian
	// Incarnation, optional, identifies this start of the daemon to its peers. Its low byte is not 0.
	Incarnation uint16
}

// Handle is one node's end of all links. Its methods are called on the goroutine of Env.Turns.
type Handle struct {
	env     Env
	log     logsys.Logger
	handler Handler
	set     Settings
	alarm   clock.Alarm
	alarmAt clock.Instant
	closed  bool
	still   bool // nothing is sent: the state is being restored

	locals [MaxLinks]*local
	hosts  []*host // by id
	byID   map[NodeID]*host
	byAddr map[netip.Addr][]*host // each list by id
	busy   []*host                // see busyHosts
	pool   reassembly.Pool
	crypt  crypt

	compression compression
	routes      routes
	relay       relaying
	out         output
	will        will
	in          input
	bad         complaints
	probeReply  func(from NodeID, id uint8, large bool)
	echoReply   func(from NodeID, id uint8)
	stats       counters
	own         LinkStats     // of messages to all, which this node gets too
	sent        net.SendStats // by links that are gone
	mtu         int           // smallest fragment size of all links that are up, as it was told last
	tunnel      Tunnel
	notices     notices
}

// host is another node.
type host struct {
	Host   `handover:"-"`
	idle   idle             `handover:"-"`
	handle *Handle          `handover:"-"`
	links  [MaxLinks]*link  `handover:"-"`
	rx     *reassembly.Peer `handover:"rx"`
	told   bool             `handover:"told"`   // a message has been sent to it
	zstd   bool             `handover:"zstd"`   // it understands zstd
	ahead  bool             `handover:"ahead"`  // it has sent with the encryption that is prepared here
	heard  *link            `handover:"-"`      // of the last message
	closed clock.Instant    `handover:"closed"` // when its port was found closed; 0: never
	best   int              `handover:"best"`   // number of its first link in use and one, as it was told last; 0: none

	route  relay.Route `handover:"route,optional"`
	relays bool        `handover:"relays,optional"` // it accepts and forwards relayed messages
	cursor int         `handover:"-"`               // the position of the search for a relay to it

	runs     incarnation.Peer `handover:"incarnations,optional"`
	resetAt  clock.Instant    `handover:"-"` // see resetWindow
	evidence Evidence         `handover:"-"`

	tunnels bool        `handover:"tunnels,optional"` // it tells nozzle frames from other messages
	queue   tunnelQueue `handover:"-"`
}

func (h *host) String() string {
	if h.Name == "" {
		return fmt.Sprintf("node %d", h.ID)
	}
	return fmt.Sprintf("node %d (%s)", h.ID, h.Name)
}

// reachable reports whether a link to the host works.
func (h *host) reachable() bool {
	for _, l := range h.links {
		if l != nil && l.live.Up() {
			return true
		}
	}
	return false
}

// New returns a handle without links.
func New(env Env, handler Handler) *Handle {
	h := &Handle{env: env, log: env.Log, handler: handler, byID: map[NodeID]*host{}, alarmAt: clock.Never}
	h.alarm = env.Turns.NewAlarm(h.tick)
	h.in.box = net.NewInbox(inboxSize)
	h.crypt.clear = true
	h.pool.Extended = env.Incarnation != 0
	h.tunnel.h = h
	return h
}

// Errors of Apply.
var (
	ErrNode = errors.New("a node id is 0 or duplicated")
	ErrAddr = errors.New("two links of this node have the same address and port")
)

// Apply takes the settings, at start and whenever they change. Links and hosts that stay the same are not disturbed.
// After an error the old settings hold.
//
// Other encryption than before is only prepared: packets of both kinds are understood from now on. See [Handle.SwitchCrypto].
func (h *Handle) Apply(s Settings) error {
	if err := check(&s); err != nil {
		return err
	}
	writer, err := newCompressor(s.Compression)
	if err != nil {
		return err
	}
	if err := h.prepareCrypto(s.Crypto); err != nil {
		return err
	}
	h.setCompression(s.Compression, writer)
	s.Hosts = slices.Clone(s.Hosts)
	h.set = s
	for i := range h.locals {
		h.applyLocal(uint8(i))
	}
	h.applyHosts()
	for _, n := range h.hosts {
		if now := best(s.Policy.preferred(n)); now != 0 && now != n.best {
			h.changed(n)
		}
	}
	h.routes.stale = true
	h.keepWill()
	h.tick()
	return nil
}

func check(s *Settings) error {
	ids := map[NodeID]bool{s.Node: true}
	if s.Node == 0 {
		return ErrNode
	}
	for i := range s.Hosts {
		if id := s.Hosts[i].ID; id == 0 || ids[id] {
			return fmt.Errorf("%w: %d", ErrNode, id)
		}
		ids[s.Hosts[i].ID] = true
	}
	ends := map[netip.AddrPort]bool{}
	for i := range s.Links {
		if l := &s.Links[i]; l.Configured {
			end := netip.AddrPortFrom(l.Bind, l.Port)
			if ends[end] {
				return fmt.Errorf("%w: %v", ErrAddr, end)
			}
			ends[end] = true
		}
	}
	return nil
}

// applyHosts makes the hosts and their links what the settings say.
func (h *Handle) applyHosts() {
	old := h.byID
	h.byID = make(map[NodeID]*host, len(h.set.Hosts))
	h.hosts = h.hosts[:0]
	for _, s := range h.set.Hosts {
		n := old[s.ID]
		if n == nil {
			n = &host{handle: h, rx: reassembly.New(&h.pool)}
		}
		delete(old, s.ID)
		n.Host, n.runs.Vetting = s, h.set.Vetting
		n.touch()
		h.byID[s.ID] = n
		h.hosts = append(h.hosts, n)
		for i := range n.links {
			h.applyLink(n, uint8(i))
		}
	}
	for _, n := range old {
		for _, l := range n.links {
			if l != nil {
				h.down(l, "the node was removed")
			}
		}
		n.rx.Clear(0)
	}
	slices.SortFunc(h.hosts, func(a, b *host) int { return int(a.ID) - int(b.ID) })
	h.byAddr = map[netip.Addr][]*host{}
	for _, n := range h.hosts {
		for _, l := range n.links {
			if l != nil && n.at(l.addr.Addr()) == l {
				h.byAddr[l.addr.Addr()] = append(h.byAddr[l.addr.Addr()], n)
			}
		}
	}
}

// Close leaves the network. Nothing is handed over after it.
func (h *Handle) Close() {
	h.closed = true
	h.alarm.Stop()
	for _, lo := range h.locals {
		if lo != nil {
			lo.close()
		}
	}
	h.crypt.wipe()
}

// CheckInterfaces asks for a look at the local addresses now.
func (h *Handle) CheckInterfaces() {
	for _, lo := range h.locals {
		if lo != nil && lo.monitor != nil {
			lo.monitor.Check()
		}
	}
}

// tick does all that is due, and sets the alarm for what comes next. There is one alarm for all links.
func (h *Handle) tick() {
	if h.closed || h.still {
		return
	}
	now := h.env.Turns.Now()
	busy, next := h.busyHosts(now)
	for _, lo := range h.locals {
		if lo != nil && lo.socket == nil && lo.state.Usable() {
			lo.open()
			next = min(next, lo.retry)
		}
	}
	retry := lostLinkDue(busy, now)
	for _, n := range busy {
		for _, l := range n.links {
			if l == nil || l.local.socket == nil {
				continue
			}
			h.check(l, now, retry)
			next = min(next, l.next())
		}
		n.rest()
	}
	h.flush()
	h.alarmAt = min(next, h.checkRoutes(busy, now))
	h.alarm.Set(h.alarmAt)
	h.sendPending()
}

// wake makes the next tick come not later than the link needs it.
func (h *Handle) wake(l *link) { h.wakeAt(l.next()) }

func (h *Handle) wakeAt(at clock.Instant) {
	if at < h.alarmAt && !h.closed {
		h.alarmAt = at
		h.alarm.Set(at)
	}
}
