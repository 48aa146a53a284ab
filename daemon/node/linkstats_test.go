package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/loop/simloop"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/stats"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
)

// knetRegistry returns the knet statistics of node 1 in a cluster with two links.
func knetRegistry(tb testing.TB, size int) *stats.Registry {
	s := transport.Settings{Node: 1}
	for id := 1; id <= size; id++ {
		m := transport.Member{ID: totem.NodeID(id)}
		m.Addrs[0], m.Addrs[1] = netip.AddrFrom4([4]byte{10, 0, 0, byte(id)}), netip.AddrFrom4([4]byte{10, 1, 0, byte(id)})
		s.Members = append(s.Members, m)
	}
	var own []netip.Prefix
	for link, addr := range s.Members[0].Addrs[:2] {
		s.Links[link].Configured, s.Links[link].Bind = true, addr
		own = append(own, netip.PrefixFrom(addr, 24))
	}
	world := simloop.New()
	turns := world.NewNode()
	host := simnet.New(world, 1, simnet.Conditions{}).AddHost(1, own...)
	t, err := knet.New(transport.Env{Turns: turns, Net: host.Process(turns), Logs: logsys.ToFunc(logsys.Error, nil, func(logsys.Record) {})}, s)
	if err == nil {
		err = t.Apply(s)
	}
	if err != nil {
		tb.Fatal(err)
	}
	r := stats.New()
	r.Register(stats.PrefixKnet, func(o *stats.Out) { knetStats(o, t) })
	return r
}

func TestLinkStatsByPrefix(t *testing.T) {
	r := knetRegistry(t, 12)
	all := r.Keys("")
	for _, key := range all {
		if _, ok := r.Get(key); !ok {
			t.Errorf("%s is listed, but has no value", key)
		}
	}
	if !slices.Contains(all, "stats.knet.node12.link1.mtu") {
		t.Fatal(all)
	}
	for _, rest := range []string{"", "no", "node1", "node1.", "node12.link1.tx", "node01.", "1.", "node13.", "node65537.", "handle.", "."} {
		prefix := stats.PrefixKnet + rest
		want := slices.DeleteFunc(slices.Clone(all), func(key string) bool { return !strings.HasPrefix(key, prefix) })
		if got := r.Keys(prefix); !slices.Equal(got, want) {
			t.Errorf("%s: %d keys, want %d", prefix, len(got), len(want))
		}
	}
}

func BenchmarkLinkStats(b *testing.B) {
	for _, size := range []int{4, 64, 128} {
		r := knetRegistry(b, size)
		b.Run(fmt.Sprint("one key/nodes=", size), func(b *testing.B) {
			for b.Loop() {
				r.Get("stats.knet.node3.link1.connected")
			}
		})
		b.Run(fmt.Sprint("one key of each link/nodes=", size), func(b *testing.B) {
			for b.Loop() {
				r.Each(stats.PrefixKnet, []string{"connected"}, func(string, icmap.Value) {})
			}
		})
		b.Run(fmt.Sprint("dump/nodes=", size), func(b *testing.B) {
			for b.Loop() {
				for _, key := range r.Keys("") {
					r.Get(key)
				}
			}
		})
	}
}
