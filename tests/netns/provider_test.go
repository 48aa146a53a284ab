//go:build system

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// A program beside the daemon decides about the quorum: the arbiter of the documentation, with a directory that all nodes reach.
func TestQuorumProvider(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool")
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	arbiter := BuildGo(t, "libcorosync-go/component/example/arbiter")
	shared := t.TempDir()
	c := New(t, Options{
		Nodes: 3, Daemon: GoDaemon(t), Quorum: []KV{{Key: "provider", Value: "arbiter"}},
		Tail: fmt.Sprintf("service {\n\tname: arbiter\n\tprogram: %s\n}\narbiter {\n\tdirectory: %s\n}\n", arbiter, shared),
	})
	c.Start()
	quorate := func(nodes, yes string, ids ...int) {
		t.Helper()
		c.Eventually(patience, func() error {
			for _, id := range ids {
				st, err := c.Node(id).Status()
				if err != nil {
					return err
				}
				if st.Fields["Nodes"] != nodes || st.Fields["Quorate"] != yes || st.Fields["Quorum provider"] != "arbiter" {
					return fmt.Errorf("node %d: %s", id, st.Text)
				}
			}
			return nil
		})
	}
	quorate("3", "Yes", 1, 2, 3)

	s := c.sample()
	c.Partition([]int{1}, []int{2, 3})
	quorate("2", "Yes", 2, 3)
	quorate("1", "No", 1)
	s.judge(t, "one node is cut off")

	s = c.sample()
	c.Heal()
	quorate("3", "Yes", 1, 2, 3)
	s.judge(t, "it comes back")

	row := func(id int) []string {
		for line := range strings.Lines(c.Node(id).Exec(cfgtool, "--components")) {
			if f := strings.Fields(line); f[0] == "arbiter" {
				return f
			}
		}
		t.Fatal("no line for the provider")
		return nil
	}
	if r := row(2); r[1] != "1" || r[2] != "quorate" {
		t.Errorf("node 2 shows %v", r)
	}

	t.Log("the provider of node 2 is killed, and started again")
	pid := row(2)[3]
	before := len(c.Node(2).ReadLog())
	c.Node(2).Exec("sh", "-c", "kill -9 "+pid)
	c.Eventually(patience, func() error {
		if r := row(2); r[3] == pid || r[2] != "quorate" {
			return fmt.Errorf("%v", r)
		}
		return nil
	})
	quorate("3", "Yes", 2)

	t.Log("provider and daemon of node 2 are replaced")
	s = c.sample()
	if out := c.Node(2).Exec(cfgtool, "--replace", "arbiter", arbiter); !strings.Contains(out, "done: arbiter") {
		t.Error(out)
	}
	if out := c.Node(2).Exec(cfgtool, "--replace"); !strings.Contains(out, "done") {
		t.Error(out)
	}
	if no := s.stop()[1].no; no > 0 {
		t.Errorf("%d times without quorum while it was replaced", no)
	}
	if log := c.Node(2).ReadLog()[before:]; strings.Contains(log, "within the non-primary component") {
		t.Errorf("who follows the quorum was told of a loss:\n%s", log)
	}

	t.Log("the provider of node 3 hangs")
	pid = row(3)[3]
	c.Node(3).Exec("sh", "-c", "kill -STOP "+pid)
	quorate("3", "No", 3)
	quorate("3", "Yes", 1, 2)
	c.Node(3).Exec("sh", "-c", "kill -CONT "+pid)
	quorate("3", "Yes", 3)

	t.Log("the provider of node 1 hangs, and then node 1 is cut off")
	pid = row(1)[3]
	s = c.sample()
	c.Node(1).Exec("sh", "-c", "kill -STOP "+pid)
	c.Partition([]int{1}, []int{2, 3})
	quorate("2", "Yes", 2, 3)
	quorate("1", "No", 1)
	s.judge(t, "cut off with a provider that hangs")
	c.Node(1).Exec("sh", "-c", "kill -CONT "+pid)
	c.Heal()
	quorate("3", "Yes", 1, 2, 3)

	t.Log("the provider of node 2 is unloaded")
	c.Node(2).Exec(cfgtool, "--unload", "arbiter")
	quorate("3", "No", 2)
	quorate("3", "Yes", 1, 3)
	c.Node(2).Exec(cfgtool, "--load", "arbiter", arbiter)
	quorate("3", "Yes", 2)
}

// sampleInterval is how often each node is asked.
const sampleInterval = 100 * time.Millisecond

// sampler asks all nodes whether they have quorum, again and again.
type sampler struct {
	end  chan struct{}
	wait sync.WaitGroup
	all  []samples // by node
}

type samples struct {
	list []sampled
	no   int
}

type sampled struct {
	at   time.Time
	ring string // and the number of its members; "" without quorum
}

func (c *Cluster) sample() *sampler {
	s := &sampler{end: make(chan struct{}), all: make([]samples, len(c.Nodes))}
	for i, n := range c.Nodes {
		s.wait.Add(1)
		go func() {
			defer s.wait.Done()
			tick := time.NewTicker(sampleInterval)
			defer tick.Stop()
			for {
				if st, err := n.Status(); err == nil {
					x := sampled{at: time.Now()}
					if st.Quorate {
						x.ring = st.RingID + "/" + st.Fields["Nodes"]
					} else {
						s.all[i].no++
					}
					s.all[i].list = append(s.all[i].list, x)
				}
				select {
				case <-tick.C:
				case <-s.end:
					return
				}
			}
		}()
	}
	return s
}

func (s *sampler) stop() []samples {
	close(s.end)
	s.wait.Wait()
	return s.all
}

// judge fails the test if two parts of the cluster had quorum for more than a second.
func (s *sampler) judge(t *testing.T, what string) {
	t.Helper()
	all := s.stop()
	// at returns what a node has last said.
	at := func(node int, when time.Time) (ring string) {
		for _, x := range all[node].list {
			if x.at.After(when) {
				break
			}
			ring = x.ring
		}
		return ring
	}
	var since time.Time
	longest := time.Duration(0)
	for _, x := range all[0].list {
		two := false
		for node := 1; node < len(all); node++ {
			other := at(node, x.at)
			two = two || x.ring != "" && other != "" && other != x.ring
		}
		if !two {
			since = time.Time{}
			continue
		}
		if since.IsZero() {
			since = x.at
		}
		longest = max(longest, x.at.Sub(since)+sampleInterval)
	}
	t.Logf("%s: %d answers, two parts with quorum for %v", what, len(all[0].list), longest)
	if len(all[0].list) < 2 || longest > time.Second {
		t.Errorf("%s: two parts had quorum for %v", what, longest)
	}
}

// The provider of corosync_component(7), as it is printed there.
func TestQuorumProviderOfManual(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-quorumtool", "/usr/bin/python3")
	page, err := os.ReadFile(filepath.Join(harness.Top, "packaging/man/corosync_component.7"))
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(page), "#!/usr/bin/python3\n")
	text, _, ok := strings.Cut(text, ".Ed\n")
	program := filepath.Join(t.TempDir(), "node1")
	if err := os.WriteFile(program, []byte("#!/usr/bin/python3\n"+strings.ReplaceAll(text, `\e`, `\`)), 0o755); err != nil || !ok {
		t.Fatal(err)
	}
	c := New(t, Options{
		Nodes: 2, Daemon: GoDaemon(t), Quorum: []KV{{Key: "provider", Value: "node1"}}, Tail: "service {\n\tname: node1\n\tprogram: " + program + "\n}\n",
	})
	c.Start()
	c.WaitQuorate(patience, true)
	c.Node(1).Kill()
	c.WaitQuorate(patience, false, 2)
	if log := c.Node(2).ReadLog(); !strings.Contains(log, "Quorum provider node1: nodes [2] are not quorate: node 1 is not here") {
		t.Errorf("the log has no reason:\n%s", log)
	}
	c.Node(1).Start()
	c.WaitQuorate(patience, true)
	if out, err := c.Node(1).Try("corosync-quorumtool", "-e", "5"); err == nil || !strings.Contains(out, "not using votequorum") {
		t.Errorf("setting expected votes: %v %s", err, out)
	}
}
