//go:build timing

package bench

import (
	"errors"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/tests/netns"
)

// etcdRows name the modes of svcload for each side. spread puts the clients on all nodes.
var etcdRows = []struct {
	name, theirs, ours string
	clients            int
	spread             bool
	target             float64
}{
	{"put, 1 client", "etcd", "put", 1, false, 1},
	{"put, 64 clients", "etcd", "put", 64, false, 2},
	{"put, 64 clients on all nodes", "etcd", "put", 64, true, 2},
	{"linearizable get, 1 client", "etcd-get", "get", 1, false, 1},
	{"linearizable get, 64 clients", "etcd-get", "get", 64, false, 2},
	{"linearizable get, 64 clients on all nodes", "etcd-get", "get", 64, true, 2},
	{"lock hand-over, 1 client on each node", "etcd-contend", "contend", 3, true, 1},
	{"put until its watch event, 1 client", "etcd-watch", "watch", 1, false, 1},
	{"checkpoint write, 1 client", "etcd", "ckpt", 1, false, 1},
	{"checkpoint write, 64 clients", "etcd", "ckpt", 64, false, 2},
	{"checkpoint write, 64 clients on all nodes", "etcd", "ckpt", 64, true, 2},
}

// TestEtcd compares the key-value service, locks and durable checkpoints with etcd, on three nodes that share one disk.
// Each side first tries several placements of its clients, and is then measured with its fastest.
func TestEtcd(t *testing.T) {
	s := readSettings(t)
	netns.Need(t, "etcd")
	requireDisk(t)
	load := netns.BuildGo(t, svcloadPackage)
	opt := netns.Options{Nodes: 3, TokenMS: -1, Tail: "service {\nname: openais_lck\n}\n"}
	ours := netns.New(t, withServices(t, opt, netns.BuildGo, true, checkpointService, kv.Name))
	startServices(ours, true, checkpointService, kv.Name)
	etcd := startEtcd(t)
	etcdLeader(etcd, load) // waits for the election
	tab := table{heads: [2]string{"etcd", "corosync-go"}, peer: "etcd " + version("etcd", "--version") + ". " + diskDescription()}
	for _, row := range etcdRows {
		if !s.rows.MatchString(row.name) {
			continue
		}
		var forEtcd, forOurs []placement
		place := func(where string, members, nodes []*netns.Node) {
			forEtcd = append(forEtcd, etcdPlacement("etcd, "+where, members, load, row.theirs))
			forOurs = append(forOurs, onNodes("ours, "+where, nodes, load, row.ours))
			if row.clients > len(nodes) {
				forEtcd = append(forEtcd, etcdPlacement("etcd, shared connection "+where, members, load, "-shared", row.theirs))
				forOurs = append(forOurs, onNodes("ours, shared connection "+where, nodes, load, "-shared", row.ours))
			}
		}
		if !row.spread {
			place("on one node", []*netns.Node{etcdLeader(etcd, load)}, ours.Nodes[:1])
		}
		if row.clients > 1 {
			place("on all nodes", etcd.Nodes, ours.Nodes)
		}
		tab.compareRates(t, s, row.name, row.clients, fastest(t, s, row.clients, forEtcd), fastest(t, s, row.clients, forOurs), row.target)
	}
	tab.report(t, s)
}

func fastest(t *testing.T, s settings, clients int, candidates []placement) (best placement) {
	most := -1.0
	for _, p := range candidates {
		rate := p.rate(t, s, clients)
		t.Logf("%s, clients: %d: %.0f op/s", p.name, clients, rate)
		if rate > most {
			best, most = p, rate
		}
	}
	return best
}

func clientURL(n *netns.Node) string { return "http://" + n.IP(0) + ":2379" }
func peerURL(n *netns.Node) string   { return "http://" + n.IP(0) + ":2380" }

func etcdPlacement(name string, nodes []*netns.Node, load string, args ...string) placement {
	return placement{name, nodes, func(n *netns.Node) []string {
		return append([]string{load, "-endpoint=" + clientURL(n)}, args...)
	}}
}

// startEtcd runs etcd with its default settings. No corosync daemon runs on these nodes.
func startEtcd(t *testing.T) *netns.Cluster {
	c := netns.New(t, netns.Options{Nodes: 3, Dir: diskDir, Daemon: netns.GoDaemon(t)})
	var members []string
	for _, n := range c.Nodes {
		members = append(members, n.Name+"="+peerURL(n))
	}
	for _, n := range c.Nodes {
		n.Spawn("etcd", "env", "no_proxy=*", "NO_PROXY=*", "etcd", "--name", n.Name, "--data-dir", "/var/lib/corosync/etcd",
			"--listen-client-urls", clientURL(n), "--advertise-client-urls", clientURL(n),
			"--listen-peer-urls", peerURL(n), "--initial-advertise-peer-urls", peerURL(n), "--initial-cluster", strings.Join(members, ","))
	}
	t.Log(strings.Split(c.Node(1).Exec("etcd", "--version"), "\n")[0])
	return c
}

func etcdLeader(c *netns.Cluster, load string) (leader *netns.Node) {
	c.Eventually(formTimeout, func() error {
		for _, n := range c.Nodes {
			r, err := runLoad(n, load, "-endpoint="+clientURL(n), "leader")
			if err != nil {
				return err
			}
			if r["leader"] == 1 {
				leader = n
			}
		}
		if leader == nil {
			return errors.New("etcd has no leader")
		}
		return nil
	})
	return leader
}
