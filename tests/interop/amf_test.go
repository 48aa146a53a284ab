//go:build system

package interop

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// compileOurs builds a C program with our headers and libraries.
func compileOurs(t *testing.T, source string, libraries ...string) (program string) {
	t.Helper()
	dir := netns.BuildLibraries(t)
	program = filepath.Join(t.TempDir(), strings.TrimSuffix(filepath.Base(source), ".c"))
	args := append([]string{"-Wall", "-Wextra", "-Werror", "-I../../include", "-o", program, source, "-L" + dir, "-Wl,-rpath-link," + dir}, libraries...)
	harness.Run(t, append([]string{"gcc"}, args...)...)
	return program
}

// saying is a line of a component.
type saying struct {
	pid  int
	text string
}

// stage is a cluster with a component on each node, and the file that it writes.
type stage struct {
	*netns.Cluster
	t *testing.T
}

func (s stage) file(id int) string { return filepath.Join(s.Node(id).Dir(), "log/says") }

func (s stage) says(id int) (list []saying) {
	b, _ := os.ReadFile(s.file(id))
	for line := range strings.Lines(string(b)) {
		pid, text, _ := strings.Cut(strings.TrimSpace(line), " ")
		n, _ := strconv.Atoi(pid)
		if !strings.Contains(text, " do safCsi=") { // tracking callbacks are not ordered with the other nodes' lines
			list = append(list, saying{n, text})
		}
	}
	return list
}

// said is how much each component has said.
func (s stage) said() map[int]int {
	n := make(map[int]int)
	for _, node := range s.Nodes {
		n[node.ID] = len(s.says(node.ID))
	}
	return n
}

// expect waits until a component has said something, and returns its process. Earlier sayings do not count.
func (s stage) expect(id, earlier int, text string) int {
	s.t.Helper()
	var found saying
	s.Eventually(20*time.Second, func() error {
		list := s.says(id)
		for _, x := range list[min(earlier, len(list)):] {
			if x.text == text {
				found = x
				return nil
			}
		}
		return fmt.Errorf("node %d: want %q, it says %v\n%s", id, text, list, s.Node(id).ReadLog())
	})
	return found.pid
}

// awaitSpare waits until a node's component has registered, and has no assignment.
func (s stage) awaitSpare(id int) {
	s.t.Helper()
	s.Eventually(20*time.Second, func() error {
		if list := s.says(id); len(list) == 0 || list[len(list)-1].text != "registered" {
			return fmt.Errorf("node %d has no spare component: %v\n%s", id, list, s.Node(id).ReadLog())
		}
		return nil
	})
}

// amfConf is a model of a web server: a unit on each node, with one component that does the work. more is for the group.
func amfConf(nodes []*netns.Node, more, attribute string, component func(*netns.Node) string) string {
	places, units := "", ""
	for _, n := range nodes {
		places += fmt.Sprintf("safAmfNode = N%d {\nsaAmfNodeClmNode = %s\n}\n", n.ID, n.Name)
		units += fmt.Sprintf("safSu = U%[1]d {\nsaAmfSUHostedByNode = N%[1]d\nsafComp = A {\nsaAmfCompCsTypes {\nweb\n}\n%[2]s}\n}\n", n.ID, component(n))
	}
	return fmt.Sprintf("safAmfCluster = C {\nsaAmfClusterStartupTimeout = 10000\n%ssafApp = web {\nsafSg = servers {\n%s%s}\n"+
		"safSi = site {\nsafCsi = address {\nsaAmfCSTypeName = web\nsafCSIAttr = %s\n}\n}\nsafCSType = web {\n}\n}\n}\n", places, more, units, attribute)
}

// startComponents has the service with this configuration on each node.
func startComponents(t *testing.T, nodes int, conf func([]*netns.Node) string, prepare ...func(*netns.Node)) stage {
	t.Helper()
	s := stage{netns.New(t, netns.Options{
		Nodes: nodes, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(withRunner(t), "corosync")},
		TokenMS: 500, Totem: []netns.KV{{Key: "token_coefficient", Value: "0"}}, // so a cut is noticed within a second or so
	}), t}
	s.Start()
	s.WaitRing(formTimeout)
	text := conf(s.Nodes)
	for _, n := range s.Nodes {
		if err := os.WriteFile(filepath.Join(n.Dir(), "etc/amf.conf"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, f := range prepare {
			f(n)
		}
	}
	for _, n := range s.Nodes {
		n.Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--load", "openais_amf")
	}
	return s
}

// TestComponent: the work of a component that dies, or whose node does, is another one's within a second or so.
func TestComponent(t *testing.T) {
	t.Parallel()
	program, libraries := compileOurs(t, "testdata/component.c", "-lSaAmf"), netns.BuildLibraries(t)
	// Unequal start times expose a step that depends on which component registers first.
	startDelayMS := map[int]int{1: 700, 2: 0, 3: 1400}
	s := startComponents(t, 3, func(nodes []*netns.Node) string {
		return amfConf(nodes, "saAmfSGRedundancyModel = 2n\n", "ip {\n10.0.0.100\n}", func(n *netns.Node) string {
			return fmt.Sprintf("saAmfCompInstantiateCmd = %s\nsaAmfCompCmdEnv {\nSAYS=%s/log/says\nLD_LIBRARY_PATH=%s\nSTART_DELAY_MS=%d\n}\n"+
				"saAmfCompRecoveryOnError = component_failover\n"+
				"safHealthcheckKey = pulse {\nsaAmfHealthcheckPeriod = 100\nsaAmfHealthcheckMaxDuration = 500\n}\nsafHealthcheckKey = own {\n}\n",
				program, n.Dir(), libraries, startDelayMS[n.ID])
		})
	})
	const active, standby = "active safCsi=address,safSi=site,safApp=web ip=10.0.0.100", "standby safCsi=address,safSi=site,safApp=web ip=10.0.0.100"
	cfgtool := netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	pid := s.expect(1, 0, active)
	s.expect(2, 0, standby)

	// moves does something to the node that has the work. Another one gets it, and a third one is ready then.
	moves := func(what string, do func(), to, ready int) {
		t.Helper()
		if ready != 0 {
			s.awaitSpare(ready) // or the failed component may restart sooner, and become the standby
		}
		said, begin := s.said(), time.Now()
		do()
		pid = s.expect(to, said[to], active)
		t.Logf("%s: moved after %v", what, time.Since(begin))
		if ready != 0 {
			s.expect(ready, said[ready], standby)
		}
	}
	ends := func(id, pid int) {
		t.Helper()
		s.Eventually(formTimeout, func() error {
			if _, err := s.Node(id).Try("sh", "-c", "kill -0 "+strconv.Itoa(pid)); err == nil {
				return fmt.Errorf("the component of node %d lives on", id)
			}
			return nil
		})
	}
	signal := func(id int, name string) func() {
		return func() { s.Node(id).Exec("sh", "-c", "kill -"+name+" "+strconv.Itoa(pid)) }
	}
	moves("the process dies", signal(1, "KILL"), 2, 3)
	moves("the process does not answer health checks", signal(2, "USR1"), 3, 1)
	// A component whose lease ends may get SA_AIS_ERR_LIBRARY or SA_AIS_ERR_TRY_AGAIN before its keeper kills it.
	revoked, refusal := map[[2]int]bool{{3, pid}: true}, regexp.MustCompile(`^saAmf(Dispatch|Response): [26], not 1$`)
	old := pid
	moves("the daemon dies", s.Node(3).Kill, 1, 2)
	ends(3, old)
	s.Node(3).Start()
	s.WaitRing(formTimeout)
	s.Node(3).Exec(cfgtool, "--load", "openais_amf")

	t.Log("it reports an error, and is started again")
	said := s.said()
	signal(1, "USR2")()
	pid = s.expect(1, said[1], active)

	old, revoked[[2]int{1, pid}] = pid, true
	moves("the node is cut off", func() { s.Partition([]int{1}, []int{2, 3}) }, 2, 3)
	ends(1, old)
	said = s.said()
	s.Heal()
	s.WaitRing(formTimeout)
	s.expect(1, said[1], "registered")
	if list := s.says(1); list[len(list)-1].text != "registered" {
		t.Errorf("it has work that others have: %v", list)
	}
	moves("the program unregisters", signal(2, "TERM"), 3, 1)
	s.expect(2, said[2], "registered")
	if out := s.Node(2).Exec(netns.BuildGo(t, "libcorosync-go/cmd/corosync-status")); !regexp.MustCompile(`safApp=web +n3 +n1\n`).MatchString(out) {
		t.Errorf("who does what?\n%s", out)
	}
	t.Log("the daemon is replaced, and nothing happens")
	said = s.said()
	s.Node(3).Exec(cfgtool, "--replace")
	s.Node(3).Exec("sh", "-c", "kill -0 "+strconv.Itoa(pid))
	if now := s.said(); !maps.Equal(now, said) {
		t.Errorf("components have said %v lines, before %v", now, said)
	}
	moves("the service is replaced", func() {
		s.Node(3).Exec(cfgtool, "--replace", "openais_amf", filepath.Join(filepath.Dir(s.Node(3).Daemon.Path), "corosync-plugin"))
	}, 1, 2)
	s.expect(3, said[3], "terminated")
	moves("the process dies after that", signal(1, "KILL"), 2, 3)
	moves("the service ends", func() { s.Node(2).Exec(cfgtool, "--unload", "openais_amf") }, 3, 1)
	s.expect(2, said[2], "terminated")
	revoked[[2]int{3, pid}] = true
	moves("the power is cut", s.Node(3).PowerOff, 1, 0)
	for id := range s.Nodes {
		for _, x := range s.says(id + 1) {
			if revoked[[2]int{id + 1, x.pid}] && refusal.MatchString(x.text) {
				continue
			}
			if strings.Contains(x.text, ", not ") || strings.Contains(x.text, "strange") {
				t.Errorf("node %d: %s", id+1, x.text)
			}
		}
	}
}

// TestOpenAISComponent runs a component that comes with openais. It reports an error after some health checks, so it is started
// again, then its unit, and then the other one has the work.
func TestOpenAISComponent(t *testing.T) {
	t.Parallel()
	program := filepath.Join(harness.Peer(t, "openais-tests", "testamf1"), "testamf1")
	libraries := netns.BuildLibraries(t)
	s := startComponents(t, 2, func(nodes []*netns.Node) string {
		return amfConf(nodes, "saAmfSGRedundancyModel = nplusm\nsaAmfSGCompRestartMax = 1\nsaAmfSGSuRestartMax = 1\n", "good_health_limit {\n10\n}",
			func(n *netns.Node) string {
				return fmt.Sprintf("saAmfCompInstantiateCmd = /bin/sh\nsaAmfCompInstantiateCmdArgv = %s/start\nsaAmfCompCmdEnv {\n"+
					"var1=val1\nvar2=val2\nLD_LIBRARY_PATH=%s\n}\n"+
					"safHealthcheckKey = amfInvoked {\nsaAmfHealthcheckPeriod = 50\nsaAmfHealthcheckMaxDuration = 2000\n}\n"+
					"safHealthcheckKey = compInvoked {\nsaAmfHealthcheckPeriod = 600000\n}\n", n.Dir(), libraries)
			})
	}, func(n *netns.Node) {
		script := fmt.Sprintf("exec stdbuf -oL %s >> %s/log/says 2>&1\n", program, n.Dir())
		if err := os.WriteFile(filepath.Join(n.Dir(), "start"), []byte(script), 0o644); err != nil {
			t.Fatal(err)
		}
	})
	output := func(id int) string {
		b, _ := os.ReadFile(s.file(id))
		return string(b)
	}
	s.Eventually(time.Minute, func() error {
		if !strings.Contains(output(2), "requested to enter hastate SA_AMF_ACTIVE") {
			return fmt.Errorf("1: %s\n2: %s\n%s", output(1), output(2), s.Node(1).ReadLog())
		}
		return nil
	})
	if n := strings.Count(output(1), "COMPONENT DONE REPORTING ERROR"); n < 3 {
		t.Errorf("it has reported %d errors", n)
	}
	for id := range s.Nodes {
		if text := output(id + 1); strings.Contains(text, "Error: ") || strings.Contains(text, "failed") {
			t.Errorf("node %d: %s", id+1, text)
		}
	}
}

// A wrong configuration is named with its line.
func TestWrongModel(t *testing.T) {
	t.Parallel()
	c := netns.New(t, netns.Options{Nodes: 1, Daemon: netns.Daemon{Name: "go", Path: filepath.Join(withRunner(t), "corosync")}})
	c.Start()
	c.WaitRing(formTimeout)
	if err := os.WriteFile(filepath.Join(c.Node(1).Dir(), "etc/amf.conf"), []byte("safAmfCluster = C {\nsafAmfNodes = x {\n}\n}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := c.Node(1).Try(netns.BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool"), "--load", "openais_amf"); err == nil {
		t.Errorf("it is loaded: %s", out)
	}
	const want = `/etc/corosync/amf.conf:2: unknown key "safAmfNodes" in safAmfCluster C, want one of: `
	c.Node(1).WaitLog(want, 0, formTimeout)
}
