package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/seed"
)

// keyVoteTimeout is how long a new key waits for the members.
const keyVoteTimeout = 20 * time.Second

// rotation is a cluster that runs with key 1, and has key 2 in its files.
type rotation struct {
	*Cluster
	t *testing.T
}

func testKey(number int) string { return strings.Repeat(string(rune('a'+number)), 128) }

func newRotation(t *testing.T, seed uint64, nodes int) rotation {
	t.Helper()
	p := Plan{
		Nodes: nodes, Transport: "knet", Key: 1, ColdStart: true, NoQuarantine: true,
		Calm:    simnet.Conditions{Delay: 500 * time.Microsecond, Jitter: 100 * time.Microsecond},
		TokenMs: slices.Repeat([]int{1000}, nodes), Rates: slices.Repeat([]float64{1}, nodes),
	}
	r := rotation{New(seed, p, Options{LogLevel: -1}), t}
	r.Start()
	r.expectKey(1)
	r.files.Key = 2
	r.write()
	return r
}

func (r rotation) reloadFrom(h *host) {
	r.askReload(h, true)
	r.run(500 * time.Millisecond)
}

func (r rotation) awaitDecision() {
	r.t.Helper()
	busy := func(h *host) bool { return h.up() && h.proc.node.Reloading() }
	if !r.runUntil(3*keyVoteTimeout, func() bool { return !slices.ContainsFunc(r.hosts, busy) }) {
		r.t.Fatalf("the reload does not end: %s", r.states())
	}
}

// expectKey requires one lasting ring of all nodes with that key.
func (r rotation) expectKey(number int) {
	r.t.Helper()
	r.awaitDecision()
	r.run(3 * time.Second)
	if !r.runUntil(r.bound(), r.formed) {
		r.t.Fatalf("the cluster is split: %s", r.states())
	}
	for _, h := range r.hosts {
		if key, _ := h.proc.db.GetString("totem.key"); key != testKey(number) {
			r.t.Fatalf("%v uses key %.1q, want %.1q; %s", h, key, testKey(number), config.Refusal(h.proc.db))
		}
	}
}

func (r rotation) expectRefusal(h *host, cause string) {
	r.t.Helper()
	if got := config.Refusal(h.proc.db); !strings.Contains(got, cause) {
		r.t.Errorf("%v reports %q, want %q", h, got, cause)
	}
}

// repair upgrades every daemon live, and repeats the rotation with correct files.
func (r rotation) repair() {
	r.t.Helper()
	rings := r.configurations
	for _, h := range r.hosts {
		old := h.proc
		h.readTime = 0
		if old.replace(replacePatience); !r.runUntil(2*time.Second, func() bool { return h.proc != old }) {
			r.t.Fatalf("%v refuses a live upgrade", h)
		}
	}
	r.write()
	r.reloadFrom(r.hosts[0])
	if r.expectKey(2); r.configurations != rings {
		r.t.Error("the correct rotation changed the membership")
	}
}

func (r rotation) isolate(h *host, cut bool) {
	for _, o := range r.hosts {
		if o != h {
			r.net.Cut(h.id, o.id, cut)
			r.net.Cut(o.id, h.id, cut)
		}
	}
}

var keyMistakes = []struct{ from, to, cause string }{
	{"totem {", "totem {\n}\n}", "refused the configuration file"},
	{testKey(2), testKey(1), "still had the old key"},
	{testKey(2), testKey(3), "loaded a different key"},
	{"aes256", "aes128", "loaded a different cipher or hash (aes128/sha256 instead of aes256/sha256)"},
	{"crypto_cipher: aes256\n  crypto_hash: sha256", "", "loaded a different cipher or hash (none/none"},
}

func TestKeyThatAMemberLacks(t *testing.T) {
	for _, mistake := range keyMistakes {
		for odd := range 2 { // the requester, and another node
			r := newRotation(t, 1, 3)
			h, rings := r.hosts[odd], r.configurations
			h.conf, h.readTime = strings.Replace(h.conf, mistake.from, mistake.to, 1), time.Duration(odd)*5*time.Second
			r.reloadFrom(r.hosts[0])
			if r.expectKey(1); r.configurations != rings {
				t.Errorf("%s: the membership changed", mistake.cause)
			}
			r.expectRefusal(r.hosts[2], fmt.Sprint(odd+1, " ", mistake.cause))
			r.repair()
		}
	}
}

func TestKeyWaitsForASlowReader(t *testing.T) {
	r := newRotation(t, 1, 3)
	rings := r.configurations
	r.hosts[2].readTime = keyVoteTimeout + 5*time.Second
	r.reloadFrom(r.hosts[0])
	r.expectKey(1)
	r.expectRefusal(r.hosts[0], "3 was still reading")
	r.hosts[2].readTime = keyVoteTimeout / 2
	r.reloadFrom(r.hosts[0])
	r.reloadFrom(r.hosts[1])
	if r.expectKey(2); r.configurations != rings {
		t.Error("the membership changed")
	}
}

func TestKeyBySignal(t *testing.T) {
	r := newRotation(t, 1, 3)
	h := r.hosts[2]
	signal := func() { h.proc.loop.Input(h.proc.node.Reload); r.run(time.Second) }
	signal()
	r.expectKey(1)
	r.expectRefusal(h, "still had the old key")

	r.isolate(h, true)
	r.run(10 * time.Second)
	r.reloadFrom(r.hosts[0])
	r.isolate(h, false)
	if r.run(10 * time.Second); r.formed() {
		t.Fatal("the old key is still accepted")
	}
	signal()
	r.expectKey(2)
}

func TestKeyWithARestartOrRemoval(t *testing.T) {
	r := newRotation(t, 1, 3)
	h := r.hosts[2]
	h.readTime = 10 * time.Second
	r.reloadFrom(r.hosts[0])
	h.proc.kill("kill")
	r.run(5 * time.Second)
	h.boot()
	r.expectKey(2)

	kept := h.conf
	r.files.Key, r.files.Without = 3, 3
	r.write()
	h.conf, h.readTime = kept, 0
	r.reloadFrom(r.hosts[0])
	if r.awaitDecision(); !r.hosts[0].hasKeyOfFile() || !r.hosts[1].hasKeyOfFile() {
		t.Errorf("a removed node prevents the rotation: %s", config.Refusal(r.hosts[0].proc.db))
	}
}

// A node is cut off at a random step of the vote. A mistake never activates the key, and all nodes end with the same one.
func TestKeyVoteAcrossMembershipChanges(t *testing.T) {
	first, count := seed.Range(t, 1, seedCount(200))
	for s := first; s < first+count; s++ {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			random := rand.New(rand.NewPCG(s, 0))
			r := newRotation(t, s, 2+random.IntN(6))
			slow, odd, victim := pick(random, r.hosts...), pick(random, r.hosts...), pick(random, r.hosts...)
			slow.readTime = pick(random, time.Second, time.Second, 6*time.Second)
			want, outage := 2, pick(random, time.Second, 3*time.Second, 10*time.Second)
			if mistake := pick(random, keyMistakes...); random.IntN(2) == 0 {
				odd.conf = strings.Replace(odd.conf, mistake.from, mistake.to, 1)
				want, outage = 1, pick(random, outage, 2*keyVoteTimeout)
			}
			r.askReload(pick(random, r.hosts...), true)
			r.run(time.Second + time.Duration(random.Int64N(int64(15*time.Millisecond))))
			r.isolate(victim, true)
			r.run(outage)
			r.isolate(victim, false)
			r.expectKey(want)
			r.repair()
		})
	}
}
