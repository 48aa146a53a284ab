package openais

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/lcr/internal/saf/clm"
	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Requests of libSaClm. The answer has the next number.
const (
	clmTrack = iota
	clmTrackStop
	clmNodeGet
	clmNodeGetAsync
)

// Events.
const (
	clmTracked = 0
	clmNode    = 5
)

const (
	trackCurrent, trackChanges, trackChangesOnly, trackLocal = 1, 2, 4, 8

	clmItem  = 384 // bytes of a node in a list
	clmItems = 384 // nodes in a list
	clmHead  = 40
	// localNode is how programs call their own node.
	localNode = 1<<32 - 1
)

// members is the membership service.
type members struct {
	host  *Host
	view  *clm.State
	agent agent
	node  clm.Node
	open  func() // lets clients in
}

func newMembers(h *Host) *members {
	m := &members{host: h}
	m.view = clm.New(m.changed)
	return m
}

func (m *members) state() component.Service { return m.view }

// start waits for the daemon.
func (m *members) start(ctx context.Context) error {
	return hostio.WhileStarting(ctx, func() error { return m.learn(ctx) })
}

// learn asks about this node.
func (m *members) learn(ctx context.Context) error {
	c, err := cfg.Dial(ctx, cfg.Options{})
	if err != nil {
		return err
	}
	defer c.Close()
	if m.node.ID, err = c.LocalNode(ctx); err != nil {
		return err
	}
	addrs, err := c.NodeAddrs(ctx, m.node.ID)
	if err != nil || len(addrs) == 0 {
		addrs = []netip.Addr{netip.IPv4Unspecified()}
	}
	at := addrs[0].Unmap()
	m.node.Name, m.node.Address = at.String(), at.AsSlice()
	var up unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &up); err != nil {
		return err
	}
	m.node.Boot = time.Now().UnixNano() - up.Nano()
	return nil
}

// ready is called once the state is there. Clients wait until this node is a member.
func (m *members) ready(open func()) {
	m.open = open
	m.agent.enter(m.host, m.watch)
	m.watch()
}

// watch describes this node if the others do not know it, and has the lowest node say who is in the ring.
func (m *members) watch() {
	if m.agent.local == nil {
		return
	}
	now := m.host.server.LiveCluster()
	if _, ok := m.view.Member(m.node.ID); m.open != nil && (ok || !now.Quorum) {
		m.open()
		m.open = nil
	}
	switch {
	case now.Ring == 0 || !now.Quorum || len(now.Members) == 0:
	case !m.view.Knows(m.node.ID):
		m.agent.propose(clm.Describe(m.node))
	case m.node.ID == slices.Min(now.Members) && m.view.Outdated(now.Nodes):
		m.agent.propose(clm.View(now.Ring/4, now.Nodes))
	}
}

// changed tells the clients of a new view.
func (m *members) changed(items []clm.Item) {
	for _, c := range m.host.clients {
		flags, _ := c.own.(uint32)
		if flags == 0 {
			continue
		}
		list := items
		if flags&trackChangesOnly != 0 {
			list = slices.DeleteFunc(slices.Clone(items), func(i clm.Item) bool { return i.Change == clm.NoChange })
		}
		if flags&trackLocal != 0 {
			if list = m.local(list); !slices.ContainsFunc(list, func(i clm.Item) bool { return i.Change != clm.NoChange }) {
				continue
			}
		}
		c.tell(m.list(clmTracked, list, false))
	}
}

// list is an answer or event with nodes. The library wants answers of full size.
func (m *members) list(id uint32, items []clm.Item, full bool) response {
	items = items[:min(len(items), clmItems)]
	room := len(items)
	if full {
		room = clmItems
	}
	r := reply(id, cserr.OK, clmHead+room*clmItem).u64(24, m.view.Number()).u32(32, uint32(len(items)))
	for i, item := range items {
		at := clmHead + i*clmItem
		r.node(at, item.Node, item.Change != clm.Left)
		r.u32(at+376, uint32(item.Change))
	}
	return r
}

func (r response) node(at int, n clm.Node, member bool) response {
	r.u32(at, n.ID).u32(at+8, uint32(len(n.Address))).u32(at+16, 1)
	if len(n.Address) > 4 {
		r.u32(at+16, 2)
	}
	copy(r[at+24:at+88], n.Address)
	name := n.Name[:min(len(n.Name), 255)]
	r.u32(at+88, uint32(len(name)))
	copy(r[at+96:], name)
	if member {
		r.u32(at+352, 1)
	}
	return r.u64(at+360, uint64(n.Boot)).u64(at+368, n.Since)
}

func (m *members) current() (items []clm.Item) {
	for _, n := range m.view.Members() {
		items = append(items, clm.Item{Node: n, Change: clm.NoChange})
	}
	return items
}

// local leaves only this node.
func (m *members) local(items []clm.Item) []clm.Item {
	return slices.DeleteFunc(slices.Clone(items), func(i clm.Item) bool { return i.Node.ID != m.node.ID })
}

func (m *members) failure(r message, result cserr.Error) response {
	size := responseHead
	switch r.id() {
	case clmTrack:
		size = clmHead + clmItems*clmItem
	case clmNodeGet:
		size = 416
	}
	return reply(r.id()+1, result, size)
}

func (m *members) needsNoQuorum(r message) bool { return r.id() == clmTrackStop }

func (m *members) request(c *client, r message) {
	if m.needsNoQuorum(r) {
		m.serve(c, r)
		return
	}
	c.whenCurrent(r, func() { m.serve(c, r) })
}

func (m *members) serve(c *client, r message) {
	switch r.id() {
	case clmTrack:
		m.track(c, r)
	case clmTrackStop:
		if c.own == nil {
			c.fail(r, cserr.NotExist)
			return
		}
		c.own = nil
		c.fail(r, cserr.OK)
	case clmNodeGet:
		n, ok := m.find(r.u32(24))
		if !ok {
			c.fail(r, cserr.NotExist)
			return
		}
		c.reply(m.failure(r, cserr.OK).u64(24, r.u64(16)).node(32, n, true).u32(408, 1))
	case clmNodeGetAsync:
		if r.u32(24) == 0 {
			c.fail(r, cserr.InvalidParam)
			return
		}
		c.fail(r, cserr.OK)
		event := reply(clmNode, cserr.InvalidParam, 408)
		if n, ok := m.find(r.u32(24)); ok {
			event = reply(clmNode, cserr.OK, 408).node(32, n, true)
		}
		c.tell(event.u64(24, r.u64(16)))
	default:
		c.fail(r, cserr.InvalidParam)
	}
}

func (m *members) find(id uint32) (clm.Node, bool) {
	if id == localNode {
		id = m.node.ID
	}
	return m.view.Member(id)
}

func (m *members) track(c *client, r message) {
	flags := r.u32(16) & 0xff
	if flags&(trackCurrent|trackChanges|trackChangesOnly) == 0 {
		c.fail(r, cserr.BadFlags)
		return
	}
	if flags&(trackChanges|trackChangesOnly) != 0 {
		c.own = flags &^ trackCurrent
	}
	var items []clm.Item
	if flags&trackCurrent != 0 {
		if items = m.current(); flags&trackLocal != 0 {
			items = m.local(items)
		}
	}
	c.reply(m.list(clmTrack+1, items, true))
	if r.u32(24) != 0 && flags&trackCurrent != 0 {
		c.tell(m.list(clmTracked, items, false))
	}
}

func (m *members) hand(c *client, st *handover.State) {
	flags, _ := c.own.(uint32)
	if st.Value("flags", &flags); flags != 0 {
		c.own = flags
	}
}

func (m *members) resume(*client) {}

func (m *members) event(*client, []byte) {}
func (m *members) gone(*client)          {}

// lost needs nothing: clients have nothing in the state, and hear of the view that comes.
func (m *members) lost(*client) {}
