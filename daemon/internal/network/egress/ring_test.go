package egress

import (
	"math/rand"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/driver"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
	"github.com/corosync-go/corosync/daemon/totem/transport/udp"
	"github.com/corosync-go/corosync/daemon/totem/transport/udpu"
)

var lan = simnet.Conditions{Delay: 100 * time.Microsecond, Jitter: 20 * time.Microsecond}

// member is the totem stack of one simulated node.
type member struct {
	*driver.Driver
	host      *simnet.Host
	egress    *Controller
	log       strings.Builder
	delivered int
	onDeliver func(from totem.NodeID, msg []byte) // optional
}

func (m *member) Deliver(_ string, from totem.NodeID, msg []byte, _ bool) {
	if m.delivered++; m.onDeliver != nil {
		m.onDeliver(from, msg)
	}
}

func (m *member) Told(totem.NodeID, []byte, bool) {}
func (m *member) Remaining([]totem.NodeID)        {}
func (m *member) Unheard(string)                  {}

func (m *member) Confchg(c *totem.Configuration) {
	if c.Type == totem.RegularConfiguration {
		m.TransAck()
	}
}

func (m *member) logged(text string) int { return strings.Count(m.log.String(), text) }

type ringOptions struct {
	transport string
	nodes     int                // 0 means 3
	baseline  bool               // run without a Controller
	prepare   func(*simnet.Host) // called before the nodes start
}

type ring struct {
	t       *testing.T
	world   *simloop.World
	net     *simnet.Network
	members []*member
}

func eachTransport(t *testing.T, test func(t *testing.T, transport string)) {
	for _, name := range []string{"knet", "udpu", "udp"} {
		t.Run(name, func(t *testing.T) { test(t, name) })
	}
}

// newRing returns an idle ring with the default timeouts of three nodes.
func newRing(t *testing.T, o ringOptions) *ring {
	r := &ring{t: t, world: simloop.New()}
	r.net = simnet.New(r.world, 1, lan)
	list := make([]transport.Member, max(o.nodes, 3))
	for i := range list {
		list[i].ID, list[i].Addrs[0] = totem.NodeID(i+1), netip.AddrFrom4([4]byte{10, 0, 0, byte(i + 1)})
	}
	for _, self := range list {
		r.members = append(r.members, r.start(o, self, list))
	}
	r.world.RunFor(10 * time.Second)
	if got := r.members[0].Members(); len(got) != len(list) {
		t.Fatalf("the ring has formed with %v", got)
	}
	return r
}

func (r *ring) start(o ringOptions, self transport.Member, list []transport.Member) *member {
	m := &member{host: r.net.AddHost(simnet.ID(self.ID), netip.PrefixFrom(self.Addrs[0], 24))}
	if o.prepare != nil {
		o.prepare(m.host)
	}
	loop := r.world.NewNode()
	logs := logsys.ToFunc(logsys.Info, time.Now, func(rec logsys.Record) { m.log.WriteString(rec.Text + "\n") })
	env := transport.Env{Turns: loop, Net: m.host.Process(loop), Logs: logs}
	const ms = time.Millisecond
	cfg := driver.Config{
		SRP: srp.Config{
			NodeID: self.ID, NetMTU: 1410, Token: 3650 * ms, TokenRetransmit: 869 * ms, Hold: 685 * ms, Join: 50 * ms,
			Consensus: 4380 * ms, Merge: 200 * ms, FailRecvConst: 2500, SeqnoUnchangedConst: 30, MissCountConst: 5, Adapt: true,
		},
		Members: list, Loop: loop, Store: &driver.MemStore{}, Rand: rand.New(rand.NewSource(int64(self.ID))),
		Log: logs.Logger("TOTEM"), Fatal: func(err error) { r.t.Error(err) },
	}
	if !o.baseline {
		m.egress = New(loop, cfg.Log)
		env.Net, cfg.Egress, cfg.SRP.Congestion = m.egress.Wrap(env.Net), m.egress, m.egress
	}
	s := transport.Settings{Node: self.ID, Members: list, MTUInterval: 30 * time.Second}
	s.Links[0] = transport.LinkSettings{
		Configured: true, Bind: self.Addrs[0], Group: netip.MustParseAddr("239.1.1.1"), TTL: 1,
		PingInterval: 912 * ms, PingTimeout: 1825 * ms, PongCount: 2, PingPrecision: 2048,
	}
	var err error
	switch o.transport {
	case "knet":
		cfg.SRP.NetMTU = 65446
		cfg.Transport, err = knet.New(env, s)
	case "udpu":
		cfg.Transport, err = udpu.New(env, s)
	case "udp":
		cfg.Transport, err = udp.New(env, s)
	}
	if err == nil {
		m.Driver, err = driver.New(cfg, m)
	}
	if err == nil {
		err = m.Start()
	}
	if err != nil {
		r.t.Fatal(err)
	}
	return m
}

// load is count messages from each of the first senders nodes, with at most window of each under way.
type load struct{ senders, count, size, window int }

// delivered returns the number of messages that have reached all members.
func (r *ring) delivered() int {
	n := r.members[0].delivered
	for _, m := range r.members {
		n = min(n, m.delivered)
	}
	return n
}

// run returns the simulated time that the load takes. All members must deliver it within limit, on the same ring.
func (r *ring) run(l load, limit time.Duration) time.Duration {
	r.t.Helper()
	start, id, before := r.world.Now(), r.members[0].Ring(), r.delivered()
	message, total := [][]byte{make([]byte, l.size)}, l.senders*l.count
	for sent, done := 0, 0; done < total; done = r.delivered() - before {
		if r.world.Now().Sub(start) > limit {
			r.t.Fatalf("%d of %d messages delivered after %v; node 1 logged:\n%s", done, total, limit, &r.members[0].log)
		}
		for sent < min(total, done+l.senders*l.window) && r.members[sent%l.senders].Multicast("a", totem.Agreed, message) == nil {
			sent++
		}
		r.world.RunFor(200 * time.Microsecond)
	}
	if now := r.members[0].Ring(); now != id {
		r.t.Errorf("ring %v has replaced %v", now, id)
	}
	return r.world.Now().Sub(start)
}
