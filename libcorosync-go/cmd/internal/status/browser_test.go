//go:build system

package status

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// browser is a Chromium that is told what to do by its DevTools protocol, over a pipe.
type browser struct {
	testing.TB
	in       io.Writer
	pipe     *os.File
	out      *bufio.Reader // of pipe
	last     int
	session  string
	requests []string // addresses that the page has asked for
}

func newBrowser(t testing.TB) *browser {
	var program string
	for _, name := range []string{"chromium-headless-shell", "chromium", "google-chrome", "chrome-headless-shell"} {
		if path, err := exec.LookPath(name); err == nil {
			program = path
			break
		}
	}
	if program == "" {
		t.Skip("skip: no Chromium here")
	}
	files, err := os.MkdirTemp("", "chromium") // its helpers may outlive it, and write there
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(files) })
	hisIn, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	out, hisOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run", "--hide-scrollbars",
		"--disable-background-networking", "--remote-debugging-pipe", "--user-data-dir="+files)
	cmd.ExtraFiles = []*os.File{hisIn, hisOut} // 3 and 4
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	hisIn.Close()
	hisOut.Close()
	b := &browser{TB: t, in: in, pipe: out, out: bufio.NewReader(out)}
	t.Cleanup(func() {
		if b.session = ""; !t.Failed() {
			b.call("Browser.close", nil, nil)
		}
		in.Close() // it ends with the pipe too
		_ = cmd.Wait()
		out.Close()
	})
	var target struct{ TargetID string }
	b.call("Target.createTarget", map[string]any{"url": "about:blank"}, &target)
	var attached struct{ SessionID string }
	b.call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}, &attached)
	b.session = attached.SessionID
	b.call("Network.enable", nil, nil)
	b.call("Page.enable", nil, nil)
	b.call("Runtime.enable", nil, nil)
	return b
}

// call runs a method of the protocol.
func (b *browser) call(method string, params map[string]any, result any) {
	b.Helper()
	b.last++
	msg := map[string]any{"id": b.last, "method": method, "params": params}
	if b.session != "" {
		msg["sessionId"] = b.session
	}
	text, err := json.Marshal(msg)
	if err != nil {
		b.Fatal(err)
	}
	if _, err := b.in.Write(append(text, 0)); err != nil {
		b.Fatal(err)
	}
	m := b.next(func(m *message) bool { return m.ID == b.last })
	if m.Error != nil {
		b.Fatalf("%s: %s", method, m.Error.Message)
	}
	if result != nil {
		if err := json.Unmarshal(m.Result, result); err != nil {
			b.Fatal(err)
		}
	}
}

// message is an answer or an event of the protocol.
type message struct {
	ID     int
	Method string
	Params struct {
		Request          struct{ URL string }
		ExceptionDetails json.RawMessage
	}
	Result json.RawMessage
	Error  *struct{ Message string }
}

// next reads until a message that is wanted.
func (b *browser) next(wanted func(*message) bool) *message {
	b.Helper()
	const patience = time.Minute
	if err := b.pipe.SetReadDeadline(time.Now().Add(patience)); err != nil {
		b.Fatal(err)
	}
	for {
		line, err := b.out.ReadBytes(0)
		if err != nil {
			b.Fatalf("the browser does not answer: %v", err)
		}
		var m message
		if err := json.Unmarshal(line[:len(line)-1], &m); err != nil {
			b.Fatal(err)
		}
		switch m.Method {
		case "Network.requestWillBeSent":
			b.requests = append(b.requests, m.Params.Request.URL)
		case "Runtime.exceptionThrown":
			b.Errorf("the page fails: %s", m.Params.ExceptionDetails)
		}
		if wanted(&m) {
			return &m
		}
	}
}

// eval runs a script in the page, and waits for the promise that it may return.
func (b *browser) eval(script string, result any) {
	b.Helper()
	var r struct {
		Result           struct{ Value json.RawMessage }
		ExceptionDetails json.RawMessage
	}
	b.call("Runtime.evaluate", map[string]any{"expression": script, "awaitPromise": true, "returnByValue": true}, &r)
	if r.ExceptionDetails != nil {
		b.Fatalf("%s: %s", script, r.ExceptionDetails)
	}
	if result != nil {
		if err := json.Unmarshal(r.Result.Value, result); err != nil {
			b.Fatalf("%s: %v", script, err)
		}
	}
}

// show opens a page at a width, and waits until it shows data.
func (b *browser) show(url string, width int, scheme string) {
	b.Helper()
	b.call("Emulation.setDeviceMetricsOverride", map[string]any{"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": width < 600}, nil)
	b.call("Emulation.setEmulatedMedia", map[string]any{"features": []map[string]string{{"name": "prefers-color-scheme", "value": scheme}}}, nil)
	b.call("Page.navigate", map[string]any{"url": url}, nil)
	b.next(func(m *message) bool { return m.Method == "Page.loadEventFired" })
	b.eval(`new Promise(done => { const look = () => document.querySelector("#charts svg") ? done(true) : setTimeout(look, 10); look(); })`, nil)
}

// picture is the whole page. It is kept in the directory that -pictures names.
func (b *browser) picture(name string) {
	b.Helper()
	dir := *pictures
	if dir == "" {
		return
	}
	var shot struct{ Data string }
	b.call("Page.captureScreenshot", map[string]any{"captureBeyondViewport": true}, &shot)
	data, err := base64.StdEncoding.DecodeString(shot.Data)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, name+".png"), data, 0o644)
	}
	if err != nil {
		b.Fatal(err)
	}
}

// cutOff names what is wider than its place: parts of the page that a reader does not get to see.
const cutOff = `[...document.querySelectorAll("body, main, section, h1, h2, h3, p, dl, td, th, #ring svg text, #timeline text, li")].filter(e => {
	const r = e.getBoundingClientRect();
	if (e.closest(".scroll")) return false;
	return r.left < -0.5 || r.right > document.documentElement.clientWidth + 0.5 || e.scrollWidth > e.clientWidth + 1 && e.clientWidth > 0;
}).map(e => e.tagName + " " + e.id + " " + e.textContent.slice(0, 40))`

// pale names texts whose contrast to what is behind them is below 4.5, the bound of WCAG.
const pale = `(() => {
	const parts = colour => colour.match(/[\d.]+/g).map(Number);
	const light = colour => {
		const [r, g, b] = parts(colour).slice(0, 3).map(v => v / 255).map(v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
		return 0.2126 * r + 0.7152 * g + 0.0722 * b;
	};
	const behind = e => { for (; e; e = e.parentElement) { const c = getComputedStyle(e).backgroundColor; if (parts(c)[3] !== 0) return c; } return "rgb(255, 255, 255)"; };
	return [...document.querySelectorAll("h1, h2, h3, p, dt, dd, td, th, text, span")].filter(e => e.textContent.trim()).filter(e => {
		const style = getComputedStyle(e), a = light(e.matches("text") ? style.fill : style.color), b = light(behind(e));
		return (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05) < 4.5;
	}).map(e => e.tagName + " " + e.textContent.slice(0, 40));
})()`

// scenes are clusters that people look at.
var scenes = []struct {
	name  string
	nodes int
	spoil func(v []view.View) []view.View
}{
	{"healthy", 5, func(v []view.View) []view.View { return v }},
	{"partition", 5, func(v []view.View) []view.View {
		for i := range v[:2] {
			v[i].Members, v[i].Quorate = []uint32{1, 2}, false
		}
		return v[:2]
	}},
	{"degraded", 5, func(v []view.View) []view.View {
		for i := range v {
			v[i].Members, v[i].Keys["stats.knet.node2.link1.connected"] = []uint32{1, 2, 3, 4}, "0"
			v[i].Keys["stats.incidents.node5.cause"], v[i].Keys["stats.incidents.node5.left"] = "daemon-crash", fmt.Sprint(noon.Unix()-720)
		}
		return v[:4]
	}},
	{"lossy", 5, func(v []view.View) []view.View {
		v[0].Keys["stats.knet.node3.link0.rx_pong_packets"] = "870"
		v[2].Keys["stats.knet.node1.link0.rx_pong_packets"] = "910"
		v[1].Keys["stats.knet.node5.link1.connected"] = "0"
		return v
	}},
	{"large", 64, func(v []view.View) []view.View {
		v[40].Keys["stats.knet.node3.link0.rx_pong_packets"] = "870"
		for i := range v {
			v[i].Keys["stats.knet.node9.link1.connected"] = "0"
			v[i].Keys["stats.knet.node20.link0.latency_ave"] = "900"
		}
		return v
	}},
}

// In a real browser the page fits a telephone and a wall, by day and by night. All of it can be reached by keys, and it asks
// nobody but its own server.
func TestPage(t *testing.T) {
	b := newBrowser(t)
	var names []string
	for i := range 64 {
		names = append(names, fmt.Sprintf("alpha-%02d", i+1))
	}
	board := &board{}
	server := httptest.NewServer(board.handler())
	defer server.Close()
	for _, s := range scenes {
		board.mu.Lock()
		board.history = nil
		board.mu.Unlock()
		at := func(second int) *Cluster {
			c := assemble(s.spoil(cluster(2, names[:s.nodes]...)), 1, noon.Add(time.Duration(second)*time.Second))
			for i, n := range c.Nodes {
				n.Sent = float64(10 + i + second*7%13)
			}
			c.Groups = []Group{{"pcmk", []Member{{1, 70}, {2, 71}}}, {"crmd\x00", []Member{{1, 80}, {2, 81}}}}
			c.Components = []Component{
				{Name: "jobs", Node: 2, State: "starting", Restarts: 2},
				{Name: "openais_lck", Node: 1, State: "running", Durable: new(false), Commit: new(uint64(420)), Lease: new(uint64(11500))},
			}
			c.Services = Services{
				Checkpoints: []Checkpoint{{"safCkpt=counter,safApp=shop", 3, 1, 8}},
				Locks:       []Lock{{"safLock=leader", []Want{{1, true}}, []Want{{2, true}}}},
				Queues:      []Queue{},
				Work:        []Work{{"site", 1, 2}},
			}
			c.Votes, c.Needed, c.Expected = uint32(c.members()), uint32(s.nodes/2+1), uint32(s.nodes)
			c.Incidents = sampleIncidents(c)
			c.assess()
			return c
		}
		for second := range 60 {
			board.take(at(second), nil)
		}
		board.mu.Lock()
		board.takenAt = time.Now().Add(time.Hour) // the scene stays fresh however slow the browser is
		board.mu.Unlock()
		for _, width := range []int{400, 1600} {
			for _, scheme := range []string{"light", "dark"} {
				name := fmt.Sprintf("%s-%d-%s", s.name, width, scheme)
				b.show(server.URL, width, scheme)
				b.picture(name)
				var green bool
				if b.eval(`document.getElementById("state").className === "good"`, &green); green != (s.name == "healthy") {
					t.Errorf("%s: the headline is green: %v", name, green)
				}
				for what, script := range map[string]string{"cut off": cutOff, "pale": pale} {
					var found []string
					if b.eval(script, &found); len(found) > 0 {
						t.Errorf("%s: %s: %q", name, what, found[:min(len(found), 8)])
					}
				}
			}
		}
		news := at(60)
		news.Nodes[0].Links[0].Latency = 777
		b.keys(board, news)
	}
	var path string
	b.eval(`(() => { const map = document.querySelector("[data-link='1']"), box = map.getBoundingClientRect(), cell = box.width / 64;
		map.dispatchEvent(new PointerEvent("pointermove", { bubbles: true, clientX: box.left + 8.5 * cell, clientY: box.top + 1.5 * cell }));
		return at("path").textContent; })()`, &path)
	if path != "Link 1 from alpha-02 to alpha-09: down" {
		t.Errorf("a cell of the map: %q", path)
	}
	var layout string
	b.eval(`(async () => { const entry = document.querySelector("details"); entry.firstChild.click(); await look();
		return [document.querySelector("h2").textContent, at("charts").children.length, at("groups").rows[2].cells[0].textContent, entry.open].join(); })()`, &layout)
	if layout != "Nodes,3,crmd,true" {
		t.Errorf("first section, charts, group name, evidence stays open: %q", layout)
	}
	board.take(nil, errNotRunning)
	b.eval(`new Promise(done => { const look = () => document.body.classList.contains("stale") && document.title.startsWith("STALE")
		? done(true) : setTimeout(look, 10); look(); })`, nil)
	b.picture("stale")
	for _, url := range b.requests {
		if !strings.HasPrefix(url, server.URL+"/") {
			t.Errorf("the page asks for %s", url)
		}
	}
	if len(b.requests) < 5 {
		t.Errorf("requests: %q", b.requests)
	}
}

// keys goes through the page with the tabulator key. Each part that scrolls must be reached, be seen, and stay where it is when news
// come.
func (b *browser) keys(board *board, news *Cluster) {
	b.Helper()
	b.call("Emulation.setDeviceMetricsOverride", map[string]any{"width": 400, "height": 900, "deviceScaleFactor": 1, "mobile": true}, nil)
	reached := 0
	const most = 30 // a reader gives up
	for range most {
		for _, event := range []string{"keyDown", "keyUp"} {
			b.call("Input.dispatchKeyEvent", map[string]any{"type": event, "key": "Tab", "code": "Tab", "windowsVirtualKeyCode": 9}, nil)
		}
		var at struct {
			Name    string
			Outline bool
		}
		b.eval(`(() => { const e = document.activeElement, r = e.getBoundingClientRect(); return {
			name: e === document.body ? "" : e.getAttribute("aria-label") || e.getAttribute("aria-labelledby"),
			outline: parseFloat(getComputedStyle(e).outlineWidth) >= 2 && r.bottom > 0 && r.top < innerHeight }; })()`, &at)
		if at.Name == "" {
			break
		}
		if reached++; !at.Outline {
			b.Errorf("nobody sees that the keys are at %q", at.Name)
		}
	}
	var wide int
	b.eval(`[...document.querySelectorAll(".scroll")].filter(e => e.scrollWidth > e.clientWidth).length`, &wide)
	if reached < wide || reached == most || wide == 0 {
		b.Errorf("%d stops for %d parts that scroll", reached, wide)
	}
	if reached == 0 || len(news.Nodes) > 16 {
		return // no table of links
	}
	b.eval(`(() => { window.part = document.querySelector("#links .scroll"); part.focus(); part.scrollLeft = 30; window.before = part.textContent; })()`, nil)
	board.take(news, nil)
	var stays bool
	b.eval(`new Promise(done => { const look = () => document.querySelector("#links .scroll").textContent !== before
		? done(document.activeElement === part && part.scrollLeft === 30) : setTimeout(look, 10); look(); })`, &stays)
	if !stays {
		b.Error("news take the reader away from where he was")
	}
}

var pictures = flag.String("pictures", "", "directory that receives screenshots")
