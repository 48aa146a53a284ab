package transaction_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"net/netip"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/seed"
)

const (
	confPath   = config.DefaultPath
	keyPath    = config.DefaultKeyfile
	recordPath = config.DefaultStateDir + "/config/record.json"
)

// host is a machine that runs the whole daemon on virtual time.
type host struct {
	disk
	c       *cluster
	id      uint32
	card    *simnet.Host
	ring    uint64
	latency time.Duration // of work off the loop, at most
	legacy  bool          // the daemon knows no transactions

	node *node.Node // nil while it is down
	keys *icmap.Map
	loop *simloop.Node
	net  *simnet.Process
}

func address(link int, id uint32) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(link), 0, byte(id)})
}

func (h *host) String() string            { return fmt.Sprint("n", h.id) }
func (h *host) Hostname() (string, error) { return h.String(), nil }
func (h *host) InterfaceAddrs() ([]netip.Addr, error) {
	return []netip.Addr{address(0, h.id), address(1, h.id), address(2, h.id)}, nil
}
func (h *host) Resolve(string) ([]netip.Addr, error) { return nil, errors.ErrUnsupported }
func (h *host) Names(netip.Addr) []string            { return nil }
func (h *host) ReadDir(string) []string              { return nil }
func (h *host) UID(string) (uint32, bool)            { return 0, false }
func (h *host) GID(string) (uint32, bool)            { return 0, false }
func (h *host) MemoryUsed() (int32, error)           { return 0, nil }
func (h *host) Load15() (float64, error)             { return 0, nil }
func (h *host) Load() (uint64, error)                { return h.ring, nil }
func (h *host) Store(seq uint64) error               { h.ring = seq; return nil }

func (h *host) up() bool     { return h.node != nil }
func (h *host) text() []byte { return h.files[confPath] }

func (h *host) provision(text, key []byte) {
	h.files = map[string][]byte{confPath: text, keyPath: key, api.EnablePath(confPath): nil}
	h.crashIn, h.crashed, h.full = 0, false, false
	h.c.must(storage.Store{Disk: &h.disk, StateDir: config.DefaultStateDir}.Admit(api.Entry{Time: h.c.wall(), Text: text}))
}

func (h *host) env() node.Env {
	c, loop := h.c, h.loop
	env := node.Env{
		Turns: loop, Net: h.net, Logs: logsys.DiscardAll(), Files: h, Rand: rand.New(rand.NewSource(c.rnd.Int64())), Store: h, Sampler: h,
		Wall: c.wall, Exit: func(int) { h.crash() },
		Offload: func(work, then func()) {
			loop.After(c.upTo(h.latency), func() {
				if work(); h.crashed {
					h.crash()
				} else {
					loop.After(c.upTo(h.latency), then)
				}
			})
		},
	}
	if seed.Selected() {
		env.Logs = logsys.ToFunc(logsys.Notice, c.wall, func(r logsys.Record) { c.logf("%v: %s", h, r.Text) })
	}
	if !h.legacy {
		env.ConfigSync = &node.ConfigSync{Disk: &h.disk}
	}
	return env
}

func (h *host) boot() {
	if h.up() || !h.Exists(confPath) {
		return
	}
	c := h.c
	c.logf("%v boots", h)
	h.crashed, h.keys = false, icmap.New()
	origin, err := config.ParseFile(confPath, h, h.keys)
	c.must(err)
	cfg, err := config.Read(h.keys, h, origin)
	c.must(err)
	c.must(cfg.Validate(h.keys))
	cfg.Path, cfg.Text, cfg.System.StateDir = confPath, h.text(), config.DefaultStateDir
	h.loop = c.world.NewNode()
	h.net = h.card.Process(h.loop)
	h.node, err = node.New(cfg, h.keys, h.env())
	c.must(err)
	c.must(h.node.Start())
	h.watch()
}

// watch records each loss of quorum, and of a member that is running.
func (h *host) watch() {
	last := h.node.Router().Quorum()
	h.node.Router().WatchQuorum(func(q service.QuorumState) {
		if last.Quorate && !q.Quorate {
			h.c.losses = append(h.c.losses, fmt.Sprintf("%v lost quorum", h))
		}
		for _, id := range last.Members {
			if last.Quorate && !slices.Contains(q.Members, id) && h.c.hosts[id-1].up() {
				h.c.losses = append(h.c.losses, fmt.Sprintf("%v lost n%d", h, id))
			}
		}
		last = q
		h.c.checkOneQuorum(h, q)
	})
}

// checkOneQuorum fails if a node gains quorum in a ring that shares no member with the ring of another quorate node. A ring that
// has yet to notice a partition still lists the nodes that it has lost, and a paused daemon serves no client.
func (c *cluster) checkOneQuorum(h *host, q service.QuorumState) {
	if !q.Quorate || !h.node.Router().Ready() && len(q.Members) == 0 || c.permitsTwoQuorums {
		return
	}
	for _, other := range c.hosts {
		if other == h || !other.up() || other.loop.Paused() || !other.node.Router().Ready() {
			continue
		}
		theirs := other.node.Router().Quorum()
		if theirs.Quorate && !slices.ContainsFunc(q.Members, func(id totem.NodeID) bool { return slices.Contains(theirs.Members, id) }) {
			c.t.Errorf("two quorums at %s: %v has %v at revision %v, and %v has %v at revision %v", c.wall().Format("04:05.000"),
				h, q.Members, storage.RevisionOf(h.text()), other, theirs.Members, storage.RevisionOf(other.text()))
		}
	}
}

func (h *host) crash() {
	if h.up() {
		h.c.logf("%v is down", h)
		h.loop.Kill()
		h.net.Close()
		h.node = nil
	}
}

// upgrade performs a live upgrade, unless the daemon postpones it.
func (h *host) upgrade() bool {
	c, saved := h.c, handover.Save()
	if !h.up() || h.loop.Paused() {
		return false
	}
	if h.node.Hand(saved); errors.Is(saved.Err(), handover.ErrLater) {
		return false
	}
	c.must(saved.Err())
	c.logf("%v is upgraded", h)
	state, err := handover.Open(saved.Bytes(), nil)
	c.must(err)
	defer h.net.Close()
	defer h.loop.Kill()
	h.loop = c.world.NewNode()
	h.net = h.net.Successor(h.loop)
	cfg, keys, err := node.Settings(state, h)
	c.must(err)
	if h.keys = keys; h.legacy {
		cfg.Text = nil // an earlier release does not keep it
	}
	h.node, err = node.New(cfg, keys, h.env())
	c.must(err)
	h.node.Hand(state)
	c.must(state.Finish())
	h.watch()
	return true
}

// call is a connection with one request.
type call struct {
	service.Conn
	host     *host
	daemon   *node.Node
	id       uint64
	response *api.Response
}

func (k *call) ID() uint64 { return k.id }
func (k *call) UID() int   { return 0 }
func (k *call) Reply(parts ...[]byte) {
	if k.response != nil {
		k.host.c.t.Fatal("a request got two responses")
	}
	k.host.c.must(json.Unmarshal(parts[1], &k.response))
}

func (h *host) send(req api.Request) *call {
	k := &call{host: h, daemon: h.node, id: h.c.rnd.Uint64()}
	body, err := json.Marshal(req)
	h.c.must(err)
	h.loop.Input(func() {
		if view := k.daemon.Router().Service(service.View); view != nil {
			h.c.must(view.Engine.LibInit(k))
			view.Engine.Lib()[ipcmsg.ViewReqConfig].Call(k, append(make([]byte, ipcmsg.RequestHeaderSize), body...))
		}
	})
	return k
}

// wait returns the response. Without its daemon, a client cannot know the outcome.
func (k *call) wait() api.Response {
	k.host.c.await("a response", func() bool { return k.response != nil || !k.host.up() || k.host.node != k.daemon })
	if k.response == nil {
		return api.Response{Outcome: api.Uncertain}
	}
	return *k.response
}

func (h *host) request(req api.Request) api.Response { return h.send(req).wait() }

func (h *host) state() *api.State { return h.request(api.Request{Op: api.OpState}).State }
