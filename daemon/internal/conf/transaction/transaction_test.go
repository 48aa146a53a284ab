package transaction_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/daemon/knet/envelope"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/seed"
)

func (h *host) setting(settings ...string) api.Request {
	state := h.state()
	return api.Request{Op: api.OpChange, Base: state.Digest, Text: h.c.edit(state.Text, settings...), Summary: strings.Join(settings, " ")}
}

func (h *host) replacing(text []byte) api.Request {
	return api.Request{Op: api.OpChange, Base: h.state().Digest, Text: text}
}

func forced(req api.Request) api.Request {
	req.Force = true
	return req
}

var rotation = api.Request{Op: api.OpRotate}

// expect sends a request, and checks the outcome and that the response has each phrase.
func (h *host) expect(req api.Request, outcome api.Outcome, phrases ...string) api.Response {
	h.c.t.Helper()
	r := h.request(req)
	text := fmt.Sprintf("%v %+v", r.Errors, r.Plan)
	if r.Outcome != outcome || slices.ContainsFunc(phrases, func(p string) bool { return !strings.Contains(text, p) }) {
		h.c.t.Fatalf("got %s: %s\nwant %s with %q", r.Outcome, text, outcome, phrases)
	}
	h.c.world.RunFor(200 * time.Millisecond)
	return r
}

func (c *cluster) expectNoLoss() {
	c.t.Helper()
	if c.world.RunFor(30 * time.Second); len(c.losses) > 0 {
		c.t.Fatal(c.losses)
	}
}

func (c *cluster) stop(hosts ...*host) {
	for _, h := range hosts {
		h.loop.Input(func() { h.node.Shutdown("test") })
		c.world.RunFor(2 * time.Second)
	}
}

// join adds a node as corosyncctl does.
func (c *cluster) join(via, h *host, settings ...string) {
	c.t.Helper()
	via.expect(via.replacing(c.withNode(via.text(), h, 0)), api.Done)
	h.provision(via.text(), via.files[keyPath])
	h.boot()
	c.world.RunFor(10 * time.Second)
	via.expect(forced(via.setting(append(settings, fmt.Sprintf("node.%v.quorum_votes", h))...)), api.Done)
}

func TestGrowAndShrinkKeepsQuorum(t *testing.T) {
	seed.Each(t, 1, 3, func(t *testing.T, number uint64) {
		c := newCluster(t, number, 1)
		n1 := c.hosts[0]
		c.join(n1, c.hosts[1], "quorum.two_node=1")
		c.join(n1, c.hosts[2], "quorum.two_node")
		for i, option := range []string{"quorum.two_node=1", "quorum.two_node"} {
			h := c.hosts[2-i]
			n1.expect(forced(n1.setting(fmt.Sprintf("node.%v.quorum_votes=0", h), option)), api.Done)
			n1.expect(api.Request{Op: api.OpRetire, Node: h.id}, api.Done)
			if c.world.RunFor(3 * time.Second); h.up() || h.Exists(confPath) || h.Exists(keyPath) || !h.Exists(confPath+".removed") {
				t.Fatalf("%v has not retired", h)
			}
			n1.expect(forced(n1.replacing(c.withoutNode(n1.text(), h))), api.Done)
		}
		c.converge()
		c.expectNoLoss()
	})
}

func TestRefusalsChangeNothing(t *testing.T) {
	for name, test := range map[string]struct {
		prepare  func(c *cluster, other *host)
		settings string
		outcome  api.Outcome
		phrase   string
	}{
		"invalid value":  {nil, "totem.token=soon", api.Refused, "totem.token"},
		"misspelt key":   {nil, "totem.tokn=5000", api.NeedsForce, "tokn"},
		"no cipher":      {nil, "totem.crypto_cipher", api.NeedsForce, "encryption would be off"},
		"duplicate ID":   {nil, "node.n3.nodeid=2", api.Refused, "duplicate nodeid 2: both n2 and n3"},
		"other ID":       {nil, "node.n3.nodeid=9", api.NeedsForce, "n3 (node ID 3) is a member"},
		"other address":  {nil, "node.n3.ring0_addr=10.0.0.99", api.Refused, "address of n3 on link 0"},
		"other name":     {nil, "node.n3.name=x", api.NeedsForce, "renamed"},
		"too many votes": {nil, "quorum.expected_votes=7", api.NeedsForce, "would lose quorum"},
		"too few votes":  {nil, "quorum.expected_votes=1", api.NeedsForce, "add up to 3"},
		"heavy node":     {nil, "node.n2.quorum_votes=5", api.NeedsForce, "from 1 to 0"},
		"port":           {nil, "totem.interface.0.mcastport=6000", api.NeedsForce, "mcastport"},
		"provider":       {nil, "quorum.provider", api.NeedsForce, "quorum.provider changes"},
		"ffsplit":        {nil, "quorum.device.model=net", api.NeedsForce, "corosync-qdevice would exit"},
		"another key":    {nil, "totem.keyfile=" + confPath, api.NeedsForce, "random and secret"},
		"foreign address": {
			nil, "node.n1.ring1_addr=10.1.0.1 node.n2.ring1_addr=10.1.0.22 node.n3.ring1_addr=10.1.0.3", api.NeedsForce, "[n2] Text:ring1_addr is 10.1.0.22",
		},
		"firewall": {
			func(c *cluster, _ *host) { c.net.Cut(simnet.Way{Link: 1, From: 2, To: 3}, true) },
			"node.n1.ring1_addr=10.1.0.1 node.n2.ring1_addr=10.1.0.2 node.n3.ring1_addr=10.1.0.3", api.Reverted, "UDP port 5406",
		},
		"full disk":   {func(_ *cluster, h *host) { h.full = true }, "a.b=c", api.Refused, "[n2] cannot write to /etc/corosync: no space"},
		"hung disk":   {func(_ *cluster, h *host) { h.latency = 1000 * time.Hour }, "a.b=c", api.Refused, "[n2] no response within"},
		"sandbox":     {func(_ *cluster, h *host) { h.readOnly = true }, "a.b=c", api.Refused, "ReadWritePaths"},
		"Proxmox VE":  {func(_ *cluster, h *host) { h.files["/etc/pve"] = nil }, "a.b=c", api.Refused, "pvecm"},
		"not enabled": {func(_ *cluster, h *host) { delete(h.files, api.EnablePath(confPath)) }, "a.b=c", api.Refused, "corosyncctl enable"},
		"old release": {func(c *cluster, h *host) { h.legacy = true; c.await("the upgrade", h.upgrade) }, "a.b=c", api.Refused, "[n2] no response: it runs upstream"},
		"manual edit": {func(c *cluster, h *host) { h.files[confPath] = c.edit(h.text(), "x.y=z") }, "a.b=c", api.NeedsForce, "[n2] Text:corosync.conf has been edited"},
		"stray key":   {func(_ *cluster, h *host) { h.files[keyPath] = make([]byte, 256) }, "a.b=c", api.Refused, "[n2] the key file"},
		"node down":   {func(c *cluster, h *host) { c.stop(h) }, "totem.crypto_hash=sha512", api.NeedsForce, "n2: down, and locked out"},
		"no change":   {nil, "totem.version=2", api.Unchanged, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 1, 3)
			if test.prepare != nil {
				test.prepare(c, c.hosts[1])
			}
			before := c.etc()
			c.hosts[0].expect(c.hosts[0].setting(strings.Fields(test.settings)...), test.outcome, test.phrase)
			if c.expectNoLoss(); c.etc() != before {
				t.Errorf("the files have changed:\n%s", c.etc())
			}
		})
	}
}

// etc returns the content of all configuration directories.
func (c *cluster) etc() (all string) {
	for _, h := range c.hosts {
		names, _ := h.List("/etc/corosync")
		for _, name := range names {
			all += fmt.Sprintf("%v %s %q\n", h, name, h.files["/etc/corosync/"+name])
		}
	}
	return all
}

func TestLostConnectivityIsReverted(t *testing.T) {
	for _, settings := range []string{"", "totem.token=1000", "totem.silence_timeout=1000", "totem.token=30000"} {
		for _, nodes := range []int{2, 5} {
			t.Run(fmt.Sprint(nodes, settings), func(t *testing.T) {
				c := newCluster(t, 1, nodes, strings.Fields(settings)...)
				n1 := c.hosts[0]
				n1.expect(n1.setting(c.toggleLink(n1.text())...), api.Done)
				c.net.Drop(func(w simnet.Way, _ []byte) bool { return w.Link == 0 })
				c.world.RunFor(time.Minute)
				before, req := c.etc(), n1.setting(c.toggleLink(n1.text())...)
				n1.expect(req, api.NeedsForce, "last working link")
				n1.expect(forced(req), api.Reverted, "break connectivity")
				if c.expectNoLoss(); c.etc() != before {
					t.Error("the files have changed")
				}
				n1.expect(n1.setting("totem.join=60"), api.Done) // the broken link blocks no other change
			})
		}
	}
}

func TestTwoAdministrators(t *testing.T) {
	c := newCluster(t, 1, 3)
	requests := []api.Request{c.hosts[0].setting("a.first=1"), c.hosts[1].setting("a.second=1")}
	first, second := c.hosts[0].send(requests[0]), c.hosts[1].send(requests[1])
	outcomes := []api.Outcome{first.wait().Outcome, second.wait().Outcome}
	loser := slices.Index(outcomes, api.Busy)
	if loser < 0 || outcomes[1-loser] != api.Done {
		t.Fatal(outcomes)
	}
	c.converge()
	c.hosts[loser].expect(requests[loser], api.Conflict)
}

func TestNoQuorumNeedsForce(t *testing.T) {
	c := newCluster(t, 1, 3)
	n1 := c.hosts[0]
	c.stop(c.hosts[1:3]...)
	req := n1.replacing(c.withoutNode(c.withoutNode(n1.text(), c.hosts[1]), c.hosts[2]))
	n1.expect(req, api.NeedsForce, "no quorum")
	if r := n1.expect(forced(req), api.Done); *r.Plan.After != (api.Votes{Expected: 1, Quorum: 1, Present: 1, Quorate: true}) {
		t.Error(r.Plan.After)
	}
	c.converge()
}

func TestEncryptionOff(t *testing.T) {
	c := newCluster(t, 1, 3)
	n1 := c.hosts[0]
	n1.expect(forced(n1.setting("totem.crypto_cipher", "totem.crypto_hash")), api.Done)
	n1.expect(forced(n1.setting("a.b=c")), api.Refused, "not authenticated")
	c.expectNoLoss()
}

func TestRotationHidesTheKeyFromHoldersOfTheOldOne(t *testing.T) {
	c := newCluster(t, 1, 3)
	old, err := envelope.New(envelope.Config{Cipher: "aes256", Hash: "sha256", Key: firstKey})
	c.must(err)
	var read []byte
	c.net.Tap(func(_ simnet.Way, datagram []byte) {
		if plain, err := old.Open(nil, datagram); err == nil {
			read = append(read, plain...)
		}
	})
	c.hosts[1].expect(rotation, api.Done)
	c.converge()
	key := c.hosts[0].files[keyPath]
	if !bytes.Contains(read, []byte(`"sealed"`)) || bytes.Equal(key, firstKey) {
		t.Fatal("no rotation was recorded")
	}
	for i := range len(key) - 12 {
		if part := key[i : i+12]; bytes.Contains(read, part) || bytes.Contains(read, base64.StdEncoding.AppendEncode(nil, part)) {
			t.Fatal("the traffic contains the new key")
		}
	}
	read = nil
	if c.expectNoLoss(); len(read) > 0 {
		t.Error("the old key is still in use")
	}
	n3 := c.hosts[2]
	c.stop(n3)
	n3.provision(n3.text(), firstKey)
	n3.boot()
	if c.world.RunFor(20 * time.Second); n3.state().Quorate {
		t.Error("the old key is still accepted")
	}
}

func TestHistoryKeepsReplacedFiles(t *testing.T) {
	c := newCluster(t, 1, 2, "totem.config_version=7")
	n1, n2 := c.hosts[0], c.hosts[1]
	edited := c.edit(n2.text(), "x.y=z")
	n2.files[confPath] = edited
	n1.expect(forced(n1.setting("a.b=c")), api.Done)
	if version, _ := editor.Get(n2.text(), "totem.config_version"); version != "8" || !bytes.HasPrefix(n2.text(), []byte("# a comment\n")) {
		t.Errorf("the file is:\n%s", n2.text())
	}
	list := n2.request(api.Request{Op: api.OpHistory}).History
	if len(list) != 3 || list[0].ID != "0" || list[1].Applied || list[2].ID != "1" || list[2].Author != "n1" || list[2].Summary != "a.b=c" {
		t.Fatalf("%+v", list)
	}
	if got := n2.request(api.Request{Op: api.OpHistory, Entry: "0.1"}).History; !bytes.Equal(got[0].Text, edited) {
		t.Errorf("%+v", got)
	}
	for i := range api.MaxHistory {
		n1.expect(n1.setting(fmt.Sprint("a.b=", i)), api.Done)
	}
	if list = n2.request(api.Request{Op: api.OpHistory}).History; len(list) != api.MaxHistory || list[0].ID != "2" {
		t.Errorf("%d entries from %s", len(list), list[0].ID)
	}
}

func TestLargeAndSlow(t *testing.T) {
	for nodes, conditions := range map[int]simnet.Conditions{32: {Delay: time.Millisecond}, 5: {Delay: 40 * time.Millisecond, Loss: 0.01}} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			c := newCluster(t, 1, nodes)
			c.net.SetConditions(conditions)
			n1 := c.hosts[0]
			n1.expect(n1.setting(c.toggleLink(n1.text())...), api.Done)
			n1.expect(rotation, api.Done)
			comments := bytes.Repeat([]byte("#"+strings.Repeat("x", 254)+"\n"), 1000)
			n1.expect(n1.replacing(slices.Concat(n1.text(), comments, comments)), api.Refused, "255 KiB")
			c.stop(c.hosts[1])
			c.await("the end of the synchronization", func() bool { return !n1.node.Router().Syncing() })
			n1.expect(n1.replacing(slices.Concat(n1.text(), comments)), api.Done)
			c.hosts[1].boot()
			c.converge()
			c.expectNoLoss()
		})
	}
}
