package status

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// answerOf is what a healthy node of a cluster says.
func answerOf(id uint32, links int, names ...string) view.View {
	v := view.View{Node: id, Quorate: true, Ring: "1.8", Keys: map[string]string{
		"totem.cluster_name": "demo", "totem.token": "1000", "stats.srp.mcast_tx": "100", "stats.srp.mtt_rx_token": "3",
		"stats.ipcs.service2.7.0x1.procname": "pacemakerd", "stats.ipcs.service2.7.0x1.queued": "0",
	}}
	for i, n := range names {
		v.Members = append(v.Members, uint32(i+1))
		entry := "nodelist.node." + decimal(uint32(i)) + "."
		v.Keys[entry+"nodeid"], v.Keys[entry+"name"] = decimal(uint32(i+1)), n
		for l := range links {
			link := fmt.Sprintf("stats.knet.node%d.link%d.", i+1, l)
			v.Keys[link+"enabled"], v.Keys[link+"connected"], v.Keys[link+"latency_ave"] = "1", "1", "250"
			v.Keys[link+"mtu"], v.Keys[link+"tx_ping_packets"], v.Keys[link+"rx_pong_packets"] = "1421", "1000", "1000"
		}
	}
	return v
}

// cluster is what all its nodes say.
func cluster(links int, names ...string) (v []view.View) {
	for i := range names {
		v = append(v, answerOf(uint32(i+1), links, names...))
	}
	return v
}

func healthy() []view.View { return cluster(1, "a", "b", "c") }

var noon = time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)

// Each fault has its finding, and a healthy cluster none. The manual page has them all.
func TestFindings(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range []struct {
		want  string
		spoil func(v []view.View) []view.View
	}{
		{"", func(v []view.View) []view.View { return v }},
		{"node-missing", func(v []view.View) []view.View {
			v[0].Members, v[1].Members = []uint32{1, 2}, []uint32{1, 2}
			return v[:2]
		}},
		{"cut-off no-quorum", func(v []view.View) []view.View {
			v[0].Members, v[0].Quorate = []uint32{1}, false
			v[0].Keys["stats.knet.node2.link0.connected"], v[0].Keys["stats.knet.node3.link0.connected"] = "0", "0"
			return v[:1]
		}},
		{"standstill", func(v []view.View) []view.View {
			v[0].Alone, v[0].Keys["stats.knet.node2.link0.connected"] = true, "0"
			return v[:1]
		}},
		{"node-silent", func(v []view.View) []view.View { return v[:2] }},
		{"no-quorum", func(v []view.View) []view.View {
			for i := range v {
				v[i].Quorate = false
			}
			return v
		}},
		{"quorum-differs", func(v []view.View) []view.View { v[2].Quorate = false; return v }},
		{"unheard", func(v []view.View) []view.View { v[1].Keys["runtime.totem.unheard"] = "1 and 3"; return v }},
		{"restless", func(v []view.View) []view.View {
			v[0].Changes = slices.Repeat([]view.Change{{Left: []uint32{3}}}, restlessRings)
			return v
		}},
		{"link-down", func(v []view.View) []view.View { v[0].Keys["stats.knet.node3.link0.connected"] = "0"; return v }},
		{"link-lossy", func(v []view.View) []view.View { v[0].Keys["stats.knet.node3.link0.rx_pong_packets"] = "900"; return v }},
		{"mtu-differs", func(v []view.View) []view.View { v[0].Keys["stats.knet.node3.link0.mtu"] = "8885"; return v }},
		{"settings-differ", func(v []view.View) []view.View { v[2].Keys["totem.token"] = "3000"; return v }},
		{"late", func(v []view.View) []view.View {
			for _, n := range []string{"0", "1", "2"} {
				v[1].Keys["stats.schedmiss."+n+".timestamp"] = fmt.Sprint(noon.UnixMilli())
			}
			return v
		}},
		{"service-hung service-waiting service-problem", func(v []view.View) []view.View {
			for i, problem := range []string{"not responding", "waiting for node 3", "disk full"} {
				v[i].Keys["runtime.components.kv.problem"] = problem
			}
			return v
		}},
		{"slow-disk", func(v []view.View) []view.View { v[1].Keys["runtime.findings.slow-disk"] = "a | b | c"; return v }},
	} {
		found := assemble(c.spoil(healthy()), 1, noon).check()
		var ids []string
		for _, f := range found {
			ids = append(ids, f.ID)
			seen[f.ID] = true
			if f.What == "" || f.Why == "" || f.Do == "" {
				t.Errorf("%+v", f)
			}
		}
		if want := strings.Fields(c.want); !slices.Equal(ids, want) {
			t.Errorf("%v, want %v", ids, want)
		}
	}
	manual, err := os.ReadFile(filepath.Join("..", "..", "..", "..", "packaging", "man", "corosync-status.8"))
	if err != nil {
		t.Fatal(err)
	}
	for id := range severities {
		seen[id] = true
	}
	for id := range seen {
		if !strings.Contains(string(manual), "\n.It "+id+"\n") {
			t.Errorf("the manual page lacks %s", id)
		}
	}
}

// One bad cable is one finding.
func TestCable(t *testing.T) {
	v := cluster(2, "a", "b", "c", "d")
	for i := range v {
		v[i].Keys["stats.knet.node3.link1.connected"] = "0"
		v[i].Keys["stats.knet.node4.link0.rx_pong_packets"] = "900"
	}
	var got []string
	for _, f := range assemble(v, 1, noon).check() {
		got = append(got, f.What)
	}
	want := []string{"link 1 between c and all other nodes is down", "link 0 between d and all other nodes is losing packets: up to 10% since the daemon started"}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

// Counters become rates, and the loss of a link is that since the last look.
func TestRates(t *testing.T) {
	before := assemble(healthy(), 1, noon)
	next := healthy()
	next[1].Keys["stats.srp.mcast_tx"] = "700"
	next[1].Keys["stats.knet.node1.link0.tx_ping_packets"], next[1].Keys["stats.knet.node1.link0.rx_pong_packets"] = "1101", "1050"
	next[2].Keys["stats.srp.mcast_tx"] = "7" // began anew
	c := assemble(next, 1, noon.Add(2*time.Second))
	c.compare(before)
	var s Source
	s.loss(before)
	s.loss(c)
	if n := c.Node(2); n.Sent != 300 || n.Links[0].Lost < 0.5 || n.Links[0].Lost > 0.51 {
		t.Errorf("%+v", n)
	}
	if n := c.Node(3); n.Sent != 0 {
		t.Errorf("%v", n.Sent)
	}
	link := "stats.knet.node1.link0."
	next[1].Keys[link+"down_count"], next[1].Keys[link+"tx_ping_packets"] = "1", "1300"
	c = assemble(next, 1, noon.Add(3*time.Second))
	s.loss(c)
	if n := c.Node(2); n.Links[0].Lost != 0 {
		t.Errorf("a link that was down: %+v", n.Links[0])
	}
}

// A name of a program or group cannot write to the terminal.
func TestText(t *testing.T) {
	c := assemble(healthy(), 1, noon)
	c.Groups = []Group{{"\x1b[2Jevil", []Member{{1, 7}}}}
	c.Services = Services{Locks: []Lock{{"\x1b[2Jevil", []Want{{0, true}}, []Want{{1, false}}}}, Queues: make([]Queue, shownThings+1)}
	c.Name, c.Nodes[2].Name, c.Nodes[2].Member, c.Nodes[0].Version = "\x1b]0;x\a", "\u009b2J\x1b", false, "\x1b"
	c.Incidents = []view.Incident{{Summary: "\x1b[2J"}}
	c.assess()
	c.Nodes[1].Clients = []Client{{"x\ty\x07", 3}}
	var b strings.Builder
	c.Text(&b)
	if err := (&runner{stdout: &b}).encode(c, ""); err != nil {
		t.Fatal(err)
	}
	if strings.ContainsAny(b.String(), "\x1b\x07\u009b") || !strings.Contains(b.String(), "3 events queued") {
		t.Errorf("%q", b.String())
	}
	for _, want := range []string{"orphaned", "a (shared)", "1 more"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("no %q in %s", want, b.String())
		}
	}
}

// The page needs nothing from elsewhere, and tells nothing to a page from elsewhere.
func TestWeb(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	looks := make(chan error, 8)
	ended := make(chan error)
	go func() {
		r := runner{stdout: io.Discard, stderr: io.Discard}
		ended <- r.serve(ctx, l, "", func(context.Context) (*Cluster, error) {
			err := <-looks
			return assemble(healthy(), 1, noon), err
		})
	}()
	get := func(path, host string) (string, *http.Response) {
		t.Helper()
		r, err := http.NewRequest("GET", "http://"+l.Addr().String()+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		if host != "" {
			r.Host = host
		}
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		b, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		return string(b), resp
	}
	looks <- nil
	var status struct {
		Problem string
		Cluster *Cluster
	}
	for status.Cluster == nil {
		body, _ := get("/status.json", "")
		if err := json.Unmarshal([]byte(body), &status); err != nil {
			t.Fatal(err)
		}
	}
	if len(status.Cluster.Nodes) != 3 || status.Cluster.Name != "demo" {
		t.Errorf("%+v", status.Cluster)
	}
	for _, path := range []string{"/", "/page.js", "/timeline.js", "/charts.js", "/style.css", "/icon.svg", "/history.json"} {
		body, resp := get(path, "")
		if resp.StatusCode != 200 || !strings.Contains(resp.Header.Get("Content-Security-Policy"), "default-src 'self'") {
			t.Errorf("%s: %s %v", path, resp.Status, resp.Header)
		}
		for _, far := range []string{"http://", "https://", "//cdn"} {
			if rest := strings.ReplaceAll(body, "http://www.w3.org/", ""); strings.Contains(rest, far) {
				t.Errorf("%s refers to %s", path, far)
			}
		}
	}
	if _, resp := get("/status.json", "evil.example"); resp.StatusCode != http.StatusMisdirectedRequest {
		t.Errorf("another name: %s", resp.Status)
	}
	looks <- errors.New("gone")
	for status.Problem != "gone" {
		body, _ := get("/status.json", "localhost:1")
		if err := json.Unmarshal([]byte(body), &status); err != nil {
			t.Fatal(err)
		}
	}
	cancel()
	close(looks)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Lowering the expected votes on a quarantined node would make two partitions quorate.
func TestAdviceInQuarantine(t *testing.T) {
	v := healthy()[:1]
	v[0].Members, v[0].Quorate = []uint32{1}, false
	v[0].Keys[findingsPrefix+"quarantined"] = "what|why|do"
	v[0].Keys["stats.incidents.node2.cause"] = "packet-loss"
	advice := map[string]string{}
	for _, f := range assemble(v, 1, noon).check() {
		advice[f.ID] += f.Do
	}
	if advice["node-missing"] != "Resolve quarantined first." || !strings.Contains(advice["no-quorum"], "Do not lower") {
		t.Error(advice)
	}
}
