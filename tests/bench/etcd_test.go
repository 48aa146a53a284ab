//go:build timing

package bench

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// TestEtcd compares durable 256-byte writes with etcd's, on three nodes that share one disk. Each side first tries several
// placements of its clients, and is then measured with its fastest.
func TestEtcd(t *testing.T) {
	s := readSettings(t)
	netns.Need(t, "etcd")
	requireDisk(t)
	load := netns.BuildGo(t, svcloadPackage)
	ours := startServiceCluster(t, netns.BuildGo, true, checkpointService, kvService)
	etcd := startEtcd(t)
	etcdLeader(etcd, load) // waits for the election
	tab := table{heads: [2]string{"etcd", "corosync-go"}, peer: "etcd " + version("etcd", "--version") + ". " + diskDescription()}
	for _, row := range []struct {
		name    string
		clients int
		spread  bool
		target  float64
	}{{"1", 1, false, 1}, {"64", 64, false, 2}, {"64 on all nodes", 64, true, 2}} {
		name := "durable writes, clients: " + row.name
		if !s.rows.MatchString(name) {
			continue
		}
		var forEtcd, forKV, forCkpt []placement
		place := func(where string, members, nodes []*netns.Node) {
			forEtcd = append(forEtcd, etcdPlacement("etcd, "+where, members, load, false))
			forKV = append(forKV, onNodes("kv, "+where, nodes, load, "kv"))
			forCkpt = append(forCkpt, onNodes("ckpt, "+where, nodes, load, "ckpt"))
			if row.clients > 1 {
				forEtcd = append(forEtcd, etcdPlacement("etcd, shared connection "+where, members, load, true))
				forKV = append(forKV, onNodes("kv, shared connection "+where, nodes, load, "-shared", "kv"))
			}
		}
		if !row.spread {
			place("on one node", []*netns.Node{etcdLeader(etcd, load)}, ours.Nodes[:1])
		}
		if row.clients > 1 {
			place("on all nodes", etcd.Nodes, ours.Nodes)
		}
		reference := fastest(t, s, row.clients, forEtcd)
		tab.compareRates(t, s, name+", kv", row.clients, reference, fastest(t, s, row.clients, forKV), row.target)
		tab.compareRates(t, s, name+", ckpt", row.clients, reference, fastest(t, s, row.clients, forCkpt), row.target)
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

func etcdPlacement(name string, nodes []*netns.Node, load string, shared bool) placement {
	return placement{name, nodes, func(n *netns.Node) []string {
		return []string{load, "-endpoint=" + clientURL(n), fmt.Sprint("-shared=", shared), "etcd"}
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
