package exporter

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tooltest"
	"github.com/corosync-go/corosync/libcorosync-go/conn/conntest"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
	"github.com/corosync-go/corosync/tests/statskeys"
)

// dump reads what corosync-cmapctl has printed.
func dump(t *testing.T, path string) map[string]cmap.Value {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	keys := map[string]cmap.Value{}
	line := regexp.MustCompile(`(?m)^(\S+) \((\w+)\) = (.*)$`)
	for _, m := range line.FindAllStringSubmatch(string(b), -1) {
		key, text := m[1], m[3]
		n, err := strconv.ParseUint(text, 10, 64)
		switch m[2] {
		case "u8":
			keys[key] = cmap.Of(uint8(n))
		case "u32":
			keys[key] = cmap.Of(uint32(n))
		case "i32":
			keys[key] = cmap.Of(int32(n))
		case "u64":
			keys[key] = cmap.Of(n)
		case "flt":
			var f float64
			f, err = strconv.ParseFloat(text, 32)
			keys[key] = cmap.Of(float32(f))
		case "str":
			keys[key], err = cmap.Of(text), nil
		default:
			t.Fatalf("type of %s", m[0])
		}
		if err != nil {
			t.Fatalf("%s: %v", key, err)
		}
	}
	return keys
}

// node2 is the node of testdata/node.dump. Its second link to node 3 is down, and there is a quorum
// device.
func node2(t *testing.T) *tooltest.Daemon {
	d := &tooltest.Daemon{
		Keys: dump(t, "testdata/node.dump"), Local: 2, Type: quorum.Set, Quorate: true,
		Votes: map[uint32]ipcmsg.VotequorumInfo{}, Status: map[uint32]ipcmsg.CfgNodeStatus{},
	}
	for id := uint32(1); id <= 3; id++ {
		d.Votes[id] = ipcmsg.VotequorumInfo{
			Votes: 1, ExpectedVotes: 4, HighestExpected: 4, TotalVotes: 4, Quorum: 3,
			QdeviceVotes: 1, Flags: votequorum.Quorate |
				votequorum.QdeviceRegistered | votequorum.QdeviceAlive | votequorum.QdeviceCastVote,
		}
		var s ipcmsg.CfgNodeStatus
		s.Version, s.Reachable = 1, true
		s.Links[0] = ipcmsg.CfgLinkStatus{Enabled: true, Connected: true, Src: "10.77.0.2"}
		s.Links[1] = ipcmsg.CfgLinkStatus{Enabled: true, Connected: id != 3, Src: "10.78.0.2"}
		d.Status[id] = s
	}
	return d
}

// serve returns an exporter that reads the daemon anew at each scrape, and a function that scrapes.
func serve(services tool.Services, timeout time.Duration) (*Exporter, func() string) {
	e := New(services, timeout, log.New(io.Discard, "", 0))
	e.fresh = 0
	h := e.Handler()
	return e, func() string { return get(h, "/metrics") }
}

func get(h http.Handler, path string) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
	if w.Code != http.StatusOK {
		return w.Result().Status
	}
	return w.Body.String()
}

func TestMetrics(t *testing.T) {
	_, scrape := serve(node2(t).Services(), time.Minute)
	tooltest.Golden(t, "metrics.txt", scrape())
}

// Each key of the statistics map has a metric, or is left out with a reason: those of our daemon
// and of the C daemon.
func TestEveryKey(t *testing.T) {
	all := statskeys.All()
	for key := range dump(t, "../../../../daemon/stats/testdata/knet2.dump") {
		all = append(all, key)
	}
	for key := range dump(t, "testdata/node.dump") {
		if strings.HasPrefix(key, "stats.") {
			all = append(all, key)
		}
	}

	used := map[string]bool{}
	instance := regexp.MustCompile(`^(knet\.node\d+\.link\d+|ipcs\.service\d+\.\d+\.\w+)\.`)
	for _, key := range all {
		name := strings.TrimPrefix(key, "stats.")
		part := instance.FindString(name)
		name = strings.TrimPrefix(name, part)
		used[name] = true
		var known bool
		switch {
		case strings.HasPrefix(part, "knet."):
			_, known = linkKeys[name]
		case part != "":
			_, known = clientKeys[name]
		default:
			_, known = ringKeys[name]
		}
		if _, out := leftOut[name]; known == out {
			t.Errorf("%s: has a metric: %v, is left out: %v", key, known, out)
		}
	}
	tables := slices.Concat(names(ringKeys), names(linkKeys), names(clientKeys), names(leftOut))
	for _, name := range tables {
		if !used[name] {
			t.Errorf("no daemon has %s", name)
		}
	}
}

func names[V any](table map[string]V) []string { return slices.Collect(maps.Keys(table)) }

// A daemon that is not there, starts, ends or is started again costs no scrape its answer.
func TestDaemonComesAndGoes(t *testing.T) {
	d := node2(t)
	d.Refuse = map[string][]cserr.Error{"cmap": {cserr.TryAgain, cserr.Access}}
	e, scrape := serve(d.Services(), time.Minute)
	expect := func(when, want string) {
		t.Helper()
		got := scrape()
		alone := strings.Count(got, "\n") == 3 // help, type and value
		if !strings.Contains(got, "\ncorosync_up "+want+"\n") || alone != (want == "0") {
			t.Errorf("%s: want corosync_up %s:\n%s", when, want, got)
		}
	}
	expect("it starts", "0")
	if p := get(e.Handler(), "/"); !strings.Contains(p, "Cannot scrape the daemon") {
		t.Errorf("the page gives no reason:\n%s", p)
	}
	d.Refuse["votequorum"] = []cserr.Error{cserr.TryAgain}
	expect("it has no votes yet", "0")
	expect("it runs", "1")
	if p := get(e.Handler(), "/"); !strings.Contains(p, "is responding") {
		t.Errorf("the page:\n%s", p)
	}
	d.DieMap(cmap.Stats)
	expect("it was started again meanwhile", "1")
	d.DieMap(cmap.Icmap)
	d.Refuse["cmap"] = []cserr.Error{cserr.TryAgain}
	expect("it ended", "0")
	expect("it is back", "1")
}

// Many scrapers cause one reading, and none waits for a daemon that stands still.
func TestBounds(t *testing.T) {
	d := node2(t)
	services := d.Services()
	var dials atomic.Int32
	stuck := make(chan struct{})
	connect := services.Cmap
	services.Cmap = func(ctx context.Context, m cmap.Map) (*cmap.Client, error) {
		dials.Add(1)
		<-stuck // whatever ctx says
		return connect(context.Background(), m)
	}
	e, scrape := serve(services, 50*time.Millisecond)
	var wg sync.WaitGroup
	var refused atomic.Int32
	for range 10 * maxScrapes {
		wg.Go(func() {
			switch got := scrape(); {
			case strings.HasPrefix(got, "503"):
				refused.Add(1)
			case !strings.Contains(got, "\ncorosync_up 0\n"):
				t.Errorf("got\n%s", got)
			}
		})
	}
	wg.Wait()
	if n := dials.Load(); n != 1 {
		t.Errorf("%d connections at a time", n)
	}
	if n := refused.Load(); n == 10*maxScrapes {
		t.Error("all scrapes were refused")
	}
	close(stuck)
	e.timeout = time.Minute
	// The reading of before may have ended too late.
	for !strings.Contains(scrape(), "\ncorosync_up 1\n") {
	}
}

// A daemon that is too slow for the statistics of all links still counts as up.
func TestSlowDaemon(t *testing.T) {
	d := node2(t)
	services := d.Services()
	connect := services.Cmap
	services.Cmap = func(ctx context.Context, m cmap.Map) (*cmap.Client, error) {
		if m == cmap.Icmap {
			return connect(ctx, m)
		}
		return cmap.New(ctx, conntest.New(func(request []byte) []byte {
			r, err := ipcmsg.ParseCmapGetRequest(request)
			switch id := binary.NativeEndian.Uint32(request); {
			case id == uint32(ipcmsg.CmapReqIterInit):
				return ipcmsg.CmapHandleResponse{Error: cserr.OK}.Append(nil)
			case id == uint32(ipcmsg.CmapReqIterNext): // no service is loaded
				return ipcmsg.CmapIterNextResponse{Error: cserr.NoSections}.Append(nil)
			case err != nil: // it selects the map
				return ipcmsg.AppendResponse(nil, 0, cserr.OK)
			case strings.HasPrefix(string(r.Key), "stats.knet.node"):
				return nil
			}
			return ipcmsg.CmapGetResponse{Error: cserr.NotExist}.Append(nil, 0)
		}).Dial(), cmap.Options{Map: m})
	}
	_, scrape := serve(services, 2*time.Second)
	got := scrape()
	if !strings.Contains(got, "\ncorosync_up 1\n") || !strings.Contains(got, "\ncorosync_complete 0\n") {
		t.Errorf("got\n%s", got)
	}
}

// Labels stand for one thing each, whatever people and programs call themselves.
func TestLabels(t *testing.T) {
	d := node2(t)
	d.Keys["nodelist.node.0.name"] = cmap.Of("twin")
	d.Keys["nodelist.node.1.name"] = cmap.Of("twin")
	d.Keys["nodelist.node.2.name"] = cmap.Of("1")
	d.Keys["runtime.members.8.status"] = cmap.Of("joined")
	d.Keys["runtime.members.9.status"] = cmap.Of("left")
	d.Keys["totem.cluster_name"] = cmap.Of("caf\xe9")
	_, scrape := serve(d.Services(), time.Minute)
	got := scrape()
	for _, want := range []string{
		`corosync_node_info{id="1",node="1"} 1`,
		`corosync_node_info{id="2",node="2"} 1`,
		`corosync_node_info{id="3",node="3"} 1`,
		`corosync_node_member{node="3"} 1`,
		`corosync_node_member{node="8"} 1`,
		"corosync_cluster_info{cluster=\"caf\uFFFD\"} 1",
	} {
		if !strings.Contains(got, want+"\n") {
			t.Errorf("no %s in\n%s", want, got)
		}
	}
	if strings.Contains(got, `node="9"`) {
		t.Errorf("a node that was taken out is there:\n%s", got)
	}
}

// What programs have done is not forgotten when they go, and not counted twice.
func TestClients(t *testing.T) {
	var c clients
	conn := func(name string, requests, queued float64) *connection {
		return &connection{program{"cpg", name}, counts{clientRequests: requests, clientQueue: queued}}
	}
	check := func(when string, now map[program]counts, name string, want ...float64) {
		t.Helper()
		p := program{"cpg", name}
		got := []float64{now[p][clientConnections], c.total[p][clientRequests], now[p][clientQueue]}
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v of %s, in all %v", when, now[p], name, c.total[p])
		}
	}
	now := c.add(map[string]*connection{"a": conn("x", 10, 1), "b": conn("x", 5, 2)})
	check("two connections", now, "x", 2, 15, 3)
	now = c.add(map[string]*connection{"a": conn("x", 12, 0)})
	check("one has gone", now, "x", 1, 17, 0)
	now = c.add(map[string]*connection{"a": conn("x", 3, 0)})
	check("its counters were cleared", now, "x", 1, 20, 0)
	now = c.add(nil)
	check("all have gone", now, "x", 0, 20, 0)

	many := map[string]*connection{}
	for i := range 2 * maxPrograms {
		many[strconv.Itoa(i)] = conn(strconv.Itoa(i), 1, 0)
	}
	now = c.add(many)
	check("many programs", now, "other", maxPrograms+1, maxPrograms+1, 0)
	now = c.add(many)
	check("many programs again", now, "other", maxPrograms+1, maxPrograms+1, 0)
	if len(c.total) != maxPrograms+1 {
		t.Errorf("%d programs have names", len(c.total))
	}
}

// With too many connections they are not looked at one by one.
func TestManyConnections(t *testing.T) {
	d := node2(t)
	d.Keys["stats.ipcs.global.active"] = cmap.Of(uint64(maxConnections + 1))
	_, scrape := serve(d.Services(), time.Minute)
	got := scrape()
	if !strings.Contains(got, "corosync_up 1") || strings.Contains(got, "ipc_client") {
		t.Errorf("got\n%s", got)
	}
}

func TestServe(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	e, _ := serve(node2(t).Services(), time.Minute)
	ctx, cancel := context.WithCancel(t.Context())
	end := make(chan error)
	go func() { end <- e.Serve(ctx, l, "") }()
	for path, code := range map[string]int{"/": 200, "/metrics": 200, "/other": 404} {
		r, err := http.Get("http://" + l.Addr().String() + path)
		if err != nil {
			t.Fatal(err)
		}
		if r.Body.Close(); r.StatusCode != code {
			t.Errorf("%s: %s", path, r.Status)
		}
	}
	cancel()
	if err := <-end; err != nil {
		t.Error(err)
	}
	if _, err := http.Get("http://" + l.Addr().String()); err == nil {
		t.Error("it still answers")
	}
	if err := e.Serve(t.Context(), l, ""); err == nil || errors.Is(err, http.ErrServerClosed) {
		t.Errorf("a closed listener: %v", err)
	}
}
