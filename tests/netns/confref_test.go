//go:build system

package netns

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// confProbe observes the value of one key that is in effect in a running daemon. What it must find comes from the manual page.
type confProbe struct {
	key  string // as in confPage
	path string // where the key is written, if not under that name
	name string // distinguishes several probes of a key
	when string // condition of the default that the fixture meets
	on   confFixture

	see    func(*confLab) string
	value  string            // differs from the default
	means  map[string]string // what see reports for a default or value, if not that text; "" stands for "no default"
	within float64           // tolerance of a measurement

	refusal string // with "reload: no", the log line if it is not the usual one
	invalid bool   // the daemon cannot start with value
	timed   bool   // one observation takes seconds
	long    bool   // needs -tags long
}

// Every key of corosync.conf(5) has a probe, and so has each of its defaults. This needs no privileges.
func TestConfReferenceIsCovered(t *testing.T) {
	t.Parallel()
	page := readConfPage(t)
	probed := map[[2]string]bool{}
	for _, p := range confProbes() {
		probed[[2]string{p.key, p.when}] = true
		entry, listed := page[p.key]
		if _, stated := entry.defaults[p.when]; !listed || entry.ignored || p.when != "" && !stated {
			t.Errorf("%s %s: has a probe, but the page states nothing to check", p.key, p.when)
		}
	}
	for key, entry := range page {
		if entry.ignored {
			if confIgnoredValues[key] == "" {
				t.Errorf("%s: no value in confIgnoredValues", key)
			}
			continue
		}
		for _, when := range append(slices.Collect(maps.Keys(entry.defaults)), "") {
			if !probed[[2]string{key, when}] {
				t.Errorf("%s %s: no probe checks what the page states", key, when)
			}
		}
	}
}

// The running daemon has the defaults of corosync.conf(5), and treats a changed key on reload as the page says.
func TestConfReference(t *testing.T) {
	t.Parallel()
	page := readConfPage(t)
	// The probes mostly wait, so more of them run at once than t.Parallel would allow.
	slots := make(chan struct{}, 6)
	var running sync.WaitGroup
	for _, p := range confProbes() {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(strings.TrimSpace(p.key+" "+cmp.Or(p.name, p.when)), func(t *testing.T) {
				if p.long {
					harness.Require(t, harness.Long)
				}
				p.check(t, page)
			})
		})
	}
	running.Wait()
}

func (p *confProbe) check(t *testing.T, page confPage) {
	entry, path := page[p.key], cmp.Or(p.path, p.key)
	l := newConfLab(t, p.on)
	usual, hasDefault := entry.defaults[p.when]
	if hasDefault {
		delete(l.keys, path)
	}
	expect := func(step, text string) {
		t.Helper()
		want, ok := p.means[text]
		if !ok {
			want = page.evaluate(text, l.listed)
		}
		p.await(l, step, want)
	}
	l.start()
	expect("default", usual)

	l.keys[path] = p.value
	logged := len(l.node.ReadLog())
	if err := l.tryReload(); err != nil && p.refusal == "" {
		t.Fatal(err)
	}
	if entry.reload == "yes" {
		expect("reload: yes", p.value)
		if entry.zeroDefault && !p.timed {
			l.keys[path] = "0"
			l.reload()
			expect("0 selects the default", usual)
		}
		if hasDefault && !p.timed && !strings.HasPrefix(path, "resources.") {
			l.keys[path] = p.value
			l.reload()
			delete(l.keys, path)
			l.reload()
			expect("key removed", usual)
		}
		return
	}
	expect("reload: "+entry.reload, usual)
	switch entry.reload {
	case "no":
		l.node.WaitLog(cmp.Or(p.refusal, "Modified entry '"+path+"'.* cannot be changed"), logged, confPatience)
	case "new links only":
		if p.on.links > 1 {
			l.addLink()
			expect("new link", p.value)
		}
	case "at restart":
	default:
		t.Fatalf("unknown reload class %q", entry.reload)
	}
	// This also shows that the probe can tell the two values apart.
	if !p.invalid {
		l.restart()
		expect("after a restart", p.value)
	}
}

// await repeats the observation until it matches, because changes settle and measurements can be disturbed.
func (p *confProbe) await(l *confLab, step, want string) {
	l.t.Helper()
	const attempts = 3
	deadline := time.Now().Add(confPatience)
	for attempt := 1; ; attempt++ {
		got := p.see(l)
		if got == want || p.within > 0 && math.Abs(confNumber(got)-confNumber(want)) <= p.within {
			l.t.Logf("%s: %q, the page says %q", step, got, want)
			return
		}
		if attempt >= attempts && time.Now().After(deadline) {
			l.t.Fatalf("%s: the daemon has %q, the page says %q", step, got, want)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// confNumber returns NaN, which matches nothing, for text that is not a number.
func confNumber(text string) float64 {
	if f, err := strconv.ParseFloat(text, 64); err == nil {
		return f
	}
	return math.NaN()
}

// confIgnoredValues has a valid value for each key that the page calls "accepted and ignored".
var confIgnoredValues = map[string]string{
	"totem.crypto_model": "openssl", "totem.downcheck": "500", "totem.nodeid": "9", "totem.threads": "4", "totem.rrp_mode": "active",
	"totem.rrp_token_expired_timeout": "1", "totem.rrp_problem_count_timeout": "1", "totem.rrp_problem_count_threshold": "1",
	"totem.rrp_problem_count_mcast_threshold": "1", "totem.rrp_autorecovery_check_timeout": "1", "totem.vsftype": "ykd",
	"totem.interface.member": "192.0.2.9", "quorum.votes": "5", "quorum.leaving_timeout": "1", "quorum.device.master_wins": "1",
	"system.allow_knet_handle_fallback": "yes",
}

// The ignored keys are accepted at startup and on reload, and change neither identity, members, votes nor effective parameters.
func TestConfReferenceIgnoredKeys(t *testing.T) {
	t.Parallel()
	l := newConfLab(t, confFixture{})
	state := func() string {
		values := l.cmap("runtime.config.")
		delete(values, "runtime.config.totem.downcheck") // published for compatibility
		maps.Copy(values, l.cmap("runtime.votequorum."))
		delete(values, "runtime.votequorum.atb_type") // every reload creates it
		return fmt.Sprint(values, l.status("Total votes"), l.status("Flags"), strings.Count(l.node.ReadLog(), "192.0.2.9}"))
	}
	l.start()
	want := state()
	for key, entry := range readConfPage(t) {
		if entry.ignored {
			l.keys[strings.Replace(key, ".member", ".member.memberaddr", 1)] = confIgnoredValues[key]
		}
	}
	for _, apply := range []func(){l.reload, l.restart} {
		apply()
		if got := state(); got != want {
			t.Errorf("state with the ignored keys:\n%s\nwithout them:\n%s", got, want)
		}
	}
}
