//go:build timing

package netns

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/faults"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/seed"
)

var oneSecondOfSilence = KV{Key: "silence_timeout", Value: "1000"}

func ringsFormed(n *Node) int { return strings.Count(n.ReadLog(), "A new membership (") }

// loggedAt waits for a line after an offset, and returns its time.
func (n *Node) loggedAt(text string, offset int) time.Time {
	n.c.t.Helper()
	n.WaitLog(regexp.QuoteMeta(text), offset, patience)
	log := n.ReadLog()[offset:]
	line := log[strings.LastIndexByte(log[:strings.Index(log, text)], '\n')+1:]
	at, err := time.ParseInLocation(time.StampMilli, line[:len(time.StampMilli)], time.Local)
	if err != nil {
		n.c.t.Fatal(err)
	}
	return at.AddDate(time.Now().Year(), 0, 0)
}

// Hosts fall silent in an idle cluster with the default token timeout.
func TestSilentHost(t *testing.T) {
	harness.Admit(t)
	for _, row := range []struct{ nodes, silent int }{{3, 1}, {16, 1}, {32, 1}, {16, 5}} {
		t.Run(fmt.Sprintf("%d of %d", row.silent, row.nodes), func(t *testing.T) {
			c := New(t, encryptedKnet(t, row.nodes, oneSecondOfSilence))
			c.UpAndFormed(patience)
			time.Sleep(3 * time.Second)
			var offsets []int
			for _, n := range c.Nodes {
				offsets = append(offsets, len(n.ReadLog()))
			}
			before, begin := ringsFormed(c.Nodes[row.silent]), time.Now()
			for _, n := range c.Nodes[:row.silent] {
				c.SetLink(0, n.ID, false)
			}
			time.Sleep(3 * time.Second) // keeps the polling out of the measurement
			var inquorate, first, last, synced time.Duration
			first = time.Hour
			for i, n := range c.Nodes {
				if i < row.silent {
					inquorate = max(inquorate, n.loggedAt("non-primary component", offsets[i]).Sub(begin))
					continue
				}
				out := n.loggedAt("Members left:", offsets[i]).Sub(begin)
				first, last = min(first, out), max(last, out)
				synced = max(synced, n.loggedAt("Completed service synchronization", offsets[i]).Sub(begin))
			}
			rings := ringsFormed(c.Nodes[row.silent]) - before
			t.Logf("quorum lost after %v; new ring after %v to %v, synchronized after %v; %d new rings", inquorate, first, last, synced, rings)
			if last > 1500*time.Millisecond || inquorate > first || rings != 1 {
				t.Error("want one new ring within 1.5 s, after the loss of quorum")
			}
			for _, n := range c.Nodes {
				n.Kill() // orderly stops would form a ring each
			}
		})
	}
}

// Ten minutes in which every node loses 5 % of its packets, and one pauses for 0.5 s every few seconds.
func TestSilenceTimeoutUnderLoss(t *testing.T) {
	harness.Admit(t)
	for name, rate := range map[string]int{"busy": 50, "mostly idle": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newLoadedCluster(t, encryptedKnet(t, 5, oneSecondOfSilence), Load{Rate: rate})
			for _, n := range c.Nodes {
				n.DropInbound(DropRule{Percent: 5})
			}
			before, pauses, r := ringsFormed(c.Node(1)), 0, rand.New(rand.NewPCG(seed.One(t, rand.Uint64N(1e9)), 0))
			for end := time.Now().Add(10 * time.Minute); time.Now().Before(end); pauses++ {
				n := c.Nodes[pauses%len(c.Nodes)]
				n.Pause()
				time.Sleep(500 * time.Millisecond)
				n.Resume()
				time.Sleep(time.Second + faults.Below(r, 3*time.Second))
			}
			t.Logf("%d pauses, %d new rings", pauses, ringsFormed(c.Node(1))-before)
			for _, n := range c.Nodes {
				if n.DropInbound(); strings.Contains(n.ReadLog(), "Members left:") {
					t.Errorf("%s has lost a member", n.Name)
				}
			}
			c.Settle(patience)
			c.Judge(history.Options{})
		})
	}
}

// A C node sends, but receives nothing. Our nodes evict it and keep their ring, and admit it when it receives again.
func TestSendOnlyCNode(t *testing.T) {
	harness.Admit(t)
	for _, transport := range []string{UDPU, Knet} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			opt := Options{Nodes: 4, Transport: transport, Daemons: ringOf(t, "gggc")}
			if transport == Knet {
				// libknet sends nothing on a link without pongs. This timeout keeps its links up.
				opt.Totem = encrypt("aes256", "sha256", oldKey)
				opt.TotemText = "interface {\nlinknumber: 0\nknet_ping_interval: 500\nknet_ping_timeout: 120000\n}\n"
			}
			c := New(t, opt)
			c.UpAndFormed(formTimeout)
			before := ringsFormed(c.Node(1))
			c.Node(4).DropInbound(DropRule{Percent: 100})
			time.Sleep(20 * time.Second)
			early := ringsFormed(c.Node(1))
			time.Sleep(40 * time.Second)
			late := ringsFormed(c.Node(1))
			c.WaitRing(formTimeout, 1, 2, 3)
			c.Node(4).DropInbound()
			healed := time.Now()
			c.WaitRing(formTimeout)
			t.Logf("%d new rings in 20 s, %d in the next 40 s; merged after %v", early-before, late-early, time.Since(healed))
			if early-before > 2 || late != early {
				t.Error("the ring is not stable")
			}
		})
	}
}

// received returns how many packets of each kind a node has received, added to the counts in sum after multiplying by sign.
func (n *Node) received(sum map[string]int, sign int) map[string]int {
	counter := regexp.MustCompile(`(?m)\.(memb_join_rx|memb_commit_token_rx|orf_token_rx|mcast_rx|rx_(?:data|ping|pong|pmtu)_packets) .* = (\d+)$`)
	for _, m := range counter.FindAllStringSubmatch(n.Exec("corosync-cmapctl", "-m", "stats"), -1) {
		count, _ := strconv.Atoi(m[2]) // digits
		sum[m[1]] += sign * count
	}
	return sum
}

// Five daemons of a large ring are killed together, and their crash notifiers report it. That costs one membership change.
func TestFiveKilled(t *testing.T) {
	harness.Admit(t)
	for _, row := range []struct {
		nodes  int
		within time.Duration
	}{{64, 3 * time.Second}, {128, 15 * time.Second}} {
		t.Run(fmt.Sprint(row.nodes), func(t *testing.T) {
			c := New(t, encryptedKnet(t, row.nodes, KV{Key: "knet_pmtud_interval", Value: "30"})) // the default; the lab sets 5
			synced := func(nodes []*Node, begin time.Time) time.Duration {
				for {
					time.Sleep(time.Second) // reading the logs competes with the daemons
					last, err := LastSynced(nodes)
					if err == nil {
						return last.Sub(begin)
					}
					if time.Since(begin) > 2*time.Minute {
						t.Fatal(err)
					}
				}
			}
			begin := time.Now()
			c.Start()
			t.Logf("one ring after %v", synced(c.Nodes, begin))
			time.Sleep(5 * time.Second)
			var victims, survivors []*Node
			for i, n := range c.Nodes {
				if i%(row.nodes/5+1) == 0 {
					victims = append(victims, n)
				} else {
					survivors = append(survivors, n)
				}
			}
			before, packets := ringsFormed(survivors[0]), survivors[0].received(map[string]int{}, -1)
			begin = time.Now()
			for _, n := range victims {
				n.Proc().Signal(unix.SIGKILL)
			}
			took := synced(survivors, begin)
			rings := ringsFormed(survivors[0]) - before
			t.Logf("synchronized without %d nodes after %v; one node received %v", len(victims), took, survivors[0].received(packets, 1))
			if rings != 1 || took > row.within {
				t.Errorf("%d new rings after %v, want 1 within %v", rings, took, row.within)
			}
			for _, n := range survivors {
				n.Proc().Signal(unix.SIGSTOP) // no further rings during the teardown
			}
			for _, n := range c.Nodes {
				n.PowerOff()
			}
		})
	}
}
