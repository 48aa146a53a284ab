package status

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// sited returns a healthy cluster with a node for each label. witness is its label, "-" for none, or "" for no witness.
func sited(witness string, labels ...string) *Cluster {
	var names []string
	for i := range labels {
		names = append(names, fmt.Sprint("n", i+1))
	}
	views := cluster(1, names...)
	info := votequorum.Info{Votes: 1}
	for _, v := range views {
		v.Keys["quorum.provider"] = "corosync_votequorum"
		for i, label := range labels {
			v.Keys[fmt.Sprintf("nodelist.node.%d.site", i)] = label
		}
		if witness == "" {
			continue
		}
		v.Keys["quorum.device.witness"], v.Keys["quorum.device.net.host"], v.Keys["quorum.device.site"] = "1f", "w", strings.Trim(witness, "-")
		if len(labels)%2 == 0 {
			v.Keys["quorum.device.model"] = "net"
			info.QdeviceVotes, info.Flags = 1, votequorum.QdeviceRegistered|votequorum.QdeviceAlive|votequorum.QdeviceCastVote
		}
	}
	info.ExpectedVotes = uint32(len(labels)) + info.QdeviceVotes
	info.TotalVotes, info.Quorum = info.ExpectedVotes, info.ExpectedVotes/2+1
	c := assemble(views, 1, noon)
	c.readVotes(func(uint32) (votequorum.Info, error) { return info, nil })
	c.assess()
	return c
}

func TestTolerance(t *testing.T) {
	change := func(c *Cluster, f func(*Cluster)) *Cluster { f(c); return c }
	missing := func(count int) func(*Cluster) {
		return func(c *Cluster) {
			for _, n := range c.Nodes[len(c.Nodes)-count:] {
				n.Member, n.Device = false, ""
			}
		}
	}
	for name, x := range map[string]struct {
		c                        *Cluster
		survives, fails, summary string
	}{
		"one node":        {sited("", ""), "", "n1", "[1] [] false"},
		"two nodes":       {sited("", "", ""), "", "n1 or n2", "[1 2] [] false"},
		"three nodes":     {sited("", "", "", ""), "any one node", "", "[] [] false"},
		"witness":         {sited("-", "", ""), "any one node or the witness", "", "[] [] false"},
		"only its label":  {sited("c", "", ""), "any one node or the witness", "", "[] [] false"},
		"two sites":       {sited("", "a", "a", "b", "b"), "any one node", "site a or site b", "[] [a b] false"},
		"three sites":     {sited("c", "a", "a", "b", "b"), "any one node, any one site or the witness", "", "[] [] false"},
		"no label on it":  {sited("-", "a", "a", "b", "b"), "any one node, any one site or the witness", "", "[] [] false"},
		"shared site":     {sited("A", "a", "a", "b", "b"), "any one node, site b or the witness", "site a (which has the witness)", "[] [a] false"},
		"case":            {sited("", "a", "A", "b"), "any one node or site b", "site a", "[] [a] false"},
		"partly labelled": {sited("", "a", "b", ""), "any one node or any one site; 1 member(s) have no site", "", "[] [] false"},
		"standby":         {sited("b", "a", "a", "b"), "any one node or site b", "site a", "[] [a] false"},
		"one is missing":  {change(sited("c", "a", "b"), missing(1)), "", "n1, site a, site c or the witness", "[1] [a c] true"},
		"not voting": {change(sited("c", "", ""), func(c *Cluster) { c.Nodes[0].Device, c.Nodes[1].Device = deviceNotVoting, deviceNotVoting }),
			"", "n1 or n2", "[1 2] [] false"},
		"voting for one": {change(sited("c", "", ""), func(c *Cluster) { c.Nodes[1].Device = deviceUnregistered }), "n2 or the witness", "n1", "[1] [] false"},
		"heavy node": {change(sited("", make([]string, 6)...), func(c *Cluster) { c.Nodes[0].Votes, c.Expected, c.Needed = 6, 11, 6 }),
			"one of 5 nodes", "n1", "[1] [] false"},
		"large": {change(sited("", make([]string, 64)...), missing(31)), "", "any node", ""},
	} {
		got := x.c.tolerance()
		summary := fmt.Sprint(got.Nodes, got.Sites, got.Device)
		if strings.TrimPrefix(got.Survives, "quorum survives the loss of ") != x.survives ||
			strings.TrimPrefix(got.Fails, "quorum does NOT survive the loss of ") != x.fails || summary != cmp.Or(x.summary, summary) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	for name, f := range map[string]func(*Cluster){
		"no quorum": func(c *Cluster) { c.Quorate = false }, "stalled": func(c *Cluster) { c.Still = true }, "no votequorum": func(c *Cluster) { c.Expected = 0 },
	} {
		if got := change(sited("", "a", "b", "c"), f).tolerance(); got != nil {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestSitesInText(t *testing.T) {
	large := sited("c", slices.Repeat([]string{"a", "b"}, 32)...)
	large.width = 80
	for want, c := range map[string]*Cluster{
		"n2 b member": sited("c", "a", "b"),
		"witness w, site c, 1 vote(s): voting on":                sited("c", "a", "b"),
		"witness w, site c: no vote with an odd number of nodes": sited("c", "a", "b", "b"),
		"nodes per site: a (32), b (32), c (0)":                  large,
		"NOT survive the loss of site":                           sited("\x1b[2J", "\x1b[2J", "b\tc\n"),
	} {
		var b strings.Builder
		c.Text(&b)
		if text := b.String(); !strings.Contains(strings.Join(strings.Fields(text), " "), want) || strings.ContainsAny(text, "\x1b\t") || len(c.Findings) > 0 {
			t.Errorf("want %q, and no finding:\n%s", want, text)
		}
	}
}

func TestOKToStopASite(t *testing.T) {
	for _, x := range []struct {
		c            *Cluster
		words, sites []string
		want         string
	}{
		{sited("c", "a", "a", "b", "b"), nil, []string{"B"}, "It is safe to stop n3, n4 (site b). 3 of 5 votes remain; 3 are needed. No further"},
		{sited("c", "a", "a", "b", "b"), []string{"b", "n1"}, nil, "does not vote for fewer than half"},
		{sited("a", "a", "b"), []string{"a"}, nil, "NOT safe to stop n1 and the witness (site a). Only 1 of 3 votes would remain, but 2 are needed. The quorum device would stop too."},
		{sited("c", "a", "b"), []string{"c"}, nil, "It is safe to stop the witness (site c). 2 of 3 votes"},
		{sited("c", "a", "a", "b"), []string{"c"}, nil, "It is safe to stop the witness (site c). 3 of 3 votes"},
		{sited("", "n3", "n3", "1"), []string{"n3"}, nil, "It is safe to stop n3."},
		{sited("", "n3", "n3", "1"), nil, []string{"n3"}, "NOT safe to stop n1, n2 (site n3)."},
		{sited("", "n3", "n3", "1"), []string{"1"}, nil, "It is safe to stop n1."},
		{sited("c", "a", ""), nil, []string{""}, `there is no site ""; the sites are "a", "c"`},
		{sited("c", "a", ""), []string{"x"}, nil, `no node has the name or ID "x", and there is no such site; the sites are "a", "c"`},
		{sited("", "", ""), nil, []string{"x"}, "no node has the key site"},
	} {
		var b strings.Builder
		if set, sites, err := x.c.resolveStop(x.words, x.sites); err != nil {
			b.WriteString(err.Error())
		} else {
			v := x.c.okToStop(set)
			v.Sites = sites
			v.text(&b, x.c)
		}
		if got := strings.Join(strings.Fields(b.String()), " "); !strings.Contains(got, x.want) {
			t.Errorf("%q, %q: got %q, want %q", x.words, x.sites, got, x.want)
		}
	}
}

func TestSiteNeedsOKToStop(t *testing.T) {
	for args, want := range map[string]string{"--site a": "applies only to --ok-to-stop", "--ok-to-stop --for-good --site a": "cannot be combined"} {
		app := App(io.Discard, io.Discard)
		app.ExitErrHandler = func(*cli.Context, error) {}
		if err := app.Run(strings.Fields("corosync-status " + args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", args, err)
		}
	}
}
