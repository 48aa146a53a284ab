//go:build cluster || system

package replication

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestMain(m *testing.M) {
	runHelper()
	netns.Main(m)
}

const (
	daemonPackage  = "daemon/cmd/corosync"
	pluginPackage  = "libcorosync-go/cmd/corosync-plugin"
	cfgtoolPackage = "libcorosync-go/cmd/corosync-cfgtool"
	clientPackage  = "tests/safclient"

	// recoveryTimeout detects hangs and is not a speed target. It exceeds the 60 s that an orderly stop may take.
	recoveryTimeout = 90 * time.Second
)

// daemonIn returns the daemon that is installed in dir, beside its services.
func daemonIn(dir string) netns.Daemon {
	return netns.Daemon{Name: "go", Path: filepath.Join(dir, "corosync")}
}

// startWorkload runs clients on the given nodes until the test ends.
func startWorkload(t *testing.T, c *netns.Cluster, seed uint64, nodes []int) *register.Workload {
	return startServiceWorkload(t, c, register.Service, seed, nodes)
}

func startServiceWorkload(t *testing.T, c *netns.Cluster, service string, seed uint64, nodes []int) *register.Workload {
	w := register.Start(register.Options{Service: service, Seed: seed, Nodes: nodes, Timeout: 3 * time.Second, Pause: 10 * time.Millisecond})
	t.Cleanup(w.Stop)
	for _, id := range nodes {
		startAgent(t, w, c.Node(id))
	}
	return w
}

// startAgent starts an agent that runs until the node loses power or the cluster ends.
func startAgent(t *testing.T, w *register.Workload, n *netns.Node) {
	cmd := n.Command(netns.BuildGo(t, clientPackage), "agent")
	cmd.Stderr = os.Stderr
	requests, err := cmd.StdinPipe()
	must(t, err)
	responses, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	go func() { _ = cmd.Wait() }() // it is always killed
	must(t, w.Attach(n.ID, responses, requests))
}

func hasLine(text, line string) bool { return slices.Contains(strings.Split(text, "\n"), line) }

var must = harness.Must

// checkNoPanic finds crashes that the supervisor's restart would otherwise hide.
func checkNoPanic(t *testing.T, n *netns.Node) {
	if line := regexp.MustCompile(`.*\b(panic|fatal error): .*`).FindString(n.ReadLog() + n.Proc().Output()); line != "" {
		t.Errorf("%s: %s", n.Name, line)
	}
}

// installed returns the path of an executable in the node's own installation.
func installed(n *netns.Node, name string) string {
	return filepath.Join(filepath.Dir(n.Daemon.Path), name)
}
