package transaction_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/seed"
)

// spareHosts is the number of machines that can join a cluster.
const spareHosts = 2

var firstKey = bytes.Repeat([]byte("k"), 256)

type cluster struct {
	t       *testing.T
	rnd     *rand.Rand
	world   *simloop.World
	net     *simnet.Network
	hosts   []*host
	losses  []string
	timeout time.Duration // of converge

	permitsTwoQuorums bool
}

func newCluster(t *testing.T, number uint64, nodes int, settings ...string) *cluster {
	c := &cluster{t: t, rnd: rand.New(rand.NewPCG(number, 1)), world: simloop.New(), timeout: 2 * time.Minute}
	c.net = simnet.New(c.world, number, simnet.Conditions{Delay: 2 * time.Millisecond, Jitter: time.Millisecond})
	text := c.edit([]byte("# a comment\n"), "totem.version=2", "totem.cluster_name=sim", "totem.crypto_cipher=aes256",
		"totem.crypto_hash=sha256", "quorum.provider=corosync_votequorum")
	for id := uint32(1); int(id) <= nodes+spareHosts; id++ {
		h := &host{c: c, id: id, latency: 5 * time.Millisecond}
		h.card = c.net.AddHost(simnet.ID(id),
			netip.PrefixFrom(address(0, id), 24), netip.PrefixFrom(address(1, id), 24), netip.PrefixFrom(address(2, id), 24))
		if c.hosts = append(c.hosts, h); int(id) <= nodes {
			text = c.withNode(text, h, 1)
		}
	}
	text = c.edit(text, settings...)
	for _, h := range c.hosts[:nodes] {
		h.provision(text, firstKey)
		h.boot()
	}
	c.converge()
	c.world.RunFor(3 * time.Second)
	c.losses = nil
	return c
}

func (c *cluster) must(err error) {
	if err != nil {
		c.t.Helper()
		c.t.Fatal(err)
	}
}

func (c *cluster) wall() time.Time { return time.Unix(0, int64(c.world.Now())).UTC() }

func (c *cluster) logf(format string, args ...any) {
	if seed.Selected() {
		c.t.Log(c.wall().Format("04:05.000 "), fmt.Sprintf(format, args...))
	}
}

func (c *cluster) upTo(d time.Duration) time.Duration { return time.Duration(c.rnd.Int64N(int64(d))) }

func (c *cluster) await(what string, done func() bool) {
	if !c.world.RunUntil(3*time.Minute, done) {
		c.t.Fatalf("timed out waiting for %s", what)
	}
}

// edit sets each KEY=VALUE, and unsets each KEY.
func (c *cluster) edit(text []byte, settings ...string) []byte {
	for _, s := range settings {
		var err error
		if key, value, ok := strings.Cut(s, "="); ok {
			text, err = editor.Set(text, key, value)
		} else {
			text, err = editor.Unset(text, key)
		}
		c.must(err)
	}
	return text
}

func has(text []byte, key string) bool {
	_, ok := editor.Get(text, key)
	return ok
}

func (c *cluster) withNode(text []byte, h *host, votes uint32) []byte {
	n := editor.Node{ID: h.id, Name: h.String(), Votes: votes}
	n.Links[0] = address(0, h.id).String()
	if has(text, "node.n1.ring1_addr") {
		n.Links[1] = address(1, h.id).String()
	}
	text, err := editor.AddNode(text, n)
	c.must(err)
	return text
}

func (c *cluster) withoutNode(text []byte, h *host) []byte {
	text, err := editor.RemoveNode(text, h.id)
	c.must(err)
	return text
}

// toggleLink returns the settings that add or remove link 1.
func (c *cluster) toggleLink(text []byte) (settings []string) {
	for _, h := range c.listed(text) {
		key := fmt.Sprintf("node.%v.ring1_addr", h)
		if !has(text, key) {
			key += "=" + address(1, h.id).String()
		}
		settings = append(settings, key)
	}
	return settings
}

func (c *cluster) listed(text []byte) (hosts []*host) {
	nodes, err := editor.Nodes(text)
	c.must(err)
	for i := range nodes {
		hosts = append(hosts, c.hosts[nodes[i].ID-1])
	}
	return hosts
}

// newest returns the running host with the highest revision on its disk.
func (c *cluster) newest() (best *host) {
	for _, h := range c.hosts {
		if h.up() && (best == nil || storage.RevisionOf(h.text()).After(storage.RevisionOf(best.text()))) {
			best = h
		}
	}
	return best
}

// disagreement returns "" if all listed nodes have and run the same files, in one quorate ring.
func (c *cluster) disagreement() string {
	best := c.newest()
	listed := c.listed(best.text())
	want, _ := editor.Get(best.text(), api.RevisionKey)
	for _, h := range listed {
		if !h.up() {
			return fmt.Sprintf("%v is down", h)
		}
		running, _ := h.keys.GetString(api.RevisionKey)
		switch q := h.node.Router().Quorum(); {
		case !bytes.Equal(h.text(), best.text()) || running != want:
			return fmt.Sprintf("%v has revision %v and runs %q, but %v has %s", h, storage.RevisionOf(h.text()), running, best, want)
		case !bytes.Equal(h.files[keyPath], best.files[keyPath]):
			return fmt.Sprintf("%v and %v have different keys", h, best)
		case !q.Quorate || len(q.Members) != len(listed):
			return fmt.Sprintf("%v has %+v", h, q)
		case bytes.Contains(h.files[recordPath], []byte(`"switch"`)):
			return fmt.Sprintf("%v keeps a second key", h)
		}
	}
	return ""
}

func (c *cluster) converge() {
	c.t.Helper()
	const interval = 200 * time.Millisecond
	for range c.timeout / interval {
		if c.world.RunFor(interval); c.disagreement() == "" {
			return
		}
	}
	c.t.Fatal(c.disagreement())
}
