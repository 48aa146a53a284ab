package status

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// large has two links.
func large(size int) []view.View {
	var names []string
	for i := range size {
		names = append(names, fmt.Sprint("n", i+1))
	}
	return cluster(2, names...)
}

// spoilLink sets a key of a link for some pairs of nodes, in both directions.
func spoilLink(v []view.View, link int, key, value string, between func(a, b int) bool) {
	for a := 1; a <= len(v); a++ {
		for b := 1; b <= len(v); b++ {
			if between(a, b) || between(b, a) {
				v[a-1].Keys[fmt.Sprintf("stats.knet.node%d.link%d.%s", b, link, key)] = value
			}
		}
	}
}

func everyPair(_, _ int) bool { return true }

func TestCondensedFindings(t *testing.T) {
	for name, x := range map[string]struct {
		spoil func(v []view.View)
		want  []string
	}{
		"a switch and a cable": {func(v []view.View) {
			spoilLink(v, 1, "connected", "0", everyPair)
			spoilLink(v, 0, "connected", "0", func(a, b int) bool { return a == 20 && b == 21 })
		}, []string{"link 0 between n20 and n21 is down", "link 1 is down between all members"}},
		"the uplink of a rack": {func(v []view.View) {
			spoilLink(v, 1, "connected", "0", func(a, b int) bool { return a > 58 && b <= 58 })
		}, []string{"link 1 is down between 348 of 2016 pairs of members, each with one of n59, n60, n61, n62, n63, n64"}},
		"loss everywhere": {func(v []view.View) {
			spoilLink(v, 0, "rx_pong_packets", "950", everyPair)
		}, []string{"link 0 is losing packets between all members: up to 5% since the daemon started"}},
		"a muted node": {func(v []view.View) {
			spoilLink(v, 1, "connected", "0", func(a, _ int) bool { return a <= 7 })
			v[0].Keys[ipcmsg.MutePrefix+"link-down.1"] = fmt.Sprint(uint64(ipcmsg.MuteForever))
		}, []string{"link 1 is down between 357 of 2016 pairs of members, each with one of n2, n3, n4, n5, n6, n7",
			"link 1 between n1 and all other nodes is down"}},
		"the local settings": {func(v []view.View) { v[0].Keys["totem.token"] = "3000" },
			[]string{`totem.token is "3000" on n1 and "1000" on n2; one of 63 similar findings, on all members`}},
		"one problem among others": {func(v []view.View) {
			for i := range v {
				v[i].Keys["runtime.components.kv.problem"] = fmt.Sprintf("%d changes behind", i)
			}
			v[40].Keys["runtime.components.kv.problem"] = "damaged log"
		}, []string{"service kv on n1: 0 changes behind; one of 63 similar findings, on all members except n41", "service kv on n41: damaged log"}},
	} {
		v := large(64)
		x.spoil(v)
		c := assessed(v)
		var got []string
		for _, f := range c.condense(c.Findings) {
			got = append(got, f.What)
		}
		if !slices.Equal(got, x.want) || len(c.Findings) <= mostAlike {
			t.Errorf("%s: %d findings are condensed to %q", name, len(c.Findings), got)
		}
	}
}

func TestLargeClusterFitsAScreen(t *testing.T) {
	v := large(64)
	spoilLink(v, 1, "connected", "0", everyPair)
	c := assessed(without(v, ipcmsg.CauseDaemonCrash, 0))
	c.Node(9).Again = 12
	var b strings.Builder
	c.width = 80
	c.Text(&b)
	text := strings.Join(strings.Fields(b.String()), " ")
	if strings.Count(b.String(), "\n") > 30 || !strings.Contains(text, "63 nodes member yes 1.8 3 ms 0 0-12 (n9) n64 missing") {
		t.Error(b.String())
	}
	b.Reset()
	c.width = 0
	if c.Text(&b); strings.Count(b.String(), " member ") != 63 {
		t.Errorf("a pipe lacks nodes: %s", &b)
	}
}

func TestHealthLineNamesEachFindingOnce(t *testing.T) {
	c, b := assessed(large(8)), new(strings.Builder)
	c.Findings = []Finding{{ID: "node-missing"}, {ID: "link-down"}, {ID: "node-missing"}}
	if c.summaryText(b); !strings.HasSuffix(b.String(), "; node-missing, link-down\n") {
		t.Error(b.String())
	}
}

// BenchmarkLook is the client's work for one refresh.
func BenchmarkLook(b *testing.B) {
	for _, size := range []int{64, 128} {
		for _, connected := range []string{"1", "0"} {
			b.Run(fmt.Sprintf("nodes=%d/link1=%s", size, connected), func(b *testing.B) {
				v := large(size)
				spoilLink(v, 1, "connected", connected, everyPair)
				for b.Loop() {
					assessed(v).Text(new(strings.Builder))
				}
			})
		}
	}
}
