//go:build system

package replication

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
	"github.com/corosync-go/corosync/tests/seed"
)

// upgradedServices maps each service to its executable.
var upgradedServices = map[string]string{register.Service: "corosync-plugin", "openais_msg": "corosync-plugin", "kv": "kv"}

// TestRollingUpgrade upgrades three nodes from each release under writes, one at a time, and then rolls one back.
// With durable services, it rolls all back and restarts them.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	for _, commit := range release.LiveUpgradable() {
		rollingUpgrades(t, commit)
	}
}

func rollingUpgrades(t *testing.T, commit string) {
	t.Run(commit+"/restart", func(t *testing.T) {
		if commit != release.Second {
			harness.Require(t, harness.Long) // the durable case covers this release
		}
		t.Parallel()
		rollingUpgrade(t, commit, false, restartNode)
	})
	t.Run(commit+"/live", func(t *testing.T) {
		harness.Require(t, harness.Long)
		if mappings, _ := filepath.Glob("/proc/self/map_files/*"); len(mappings) > 0 {
			if _, err := os.Stat(mappings[0]); err != nil {
				t.Skipf("skip: the release needs CAP_CHECKPOINT_RESTORE to hand over coroipc clients: %v", err)
			}
		}
		t.Parallel()
		rollingUpgrade(t, commit, false, replaceNode)
	})
	if commit != release.Second {
		t.Run(commit+"/durable", func(t *testing.T) {
			if commit == release.Latest {
				harness.Require(t, harness.Long) // the next case covers this release
			}
			t.Parallel()
			rollingUpgrade(t, commit, true, replaceNode)
		})
		t.Run(commit+"/durable with a UUID", func(t *testing.T) {
			if commit != release.Latest {
				harness.Require(t, harness.Long)
			}
			t.Parallel()
			rollingUpgrade(t, commit, true, replaceNode, netns.KV{Key: "cluster_uuid", Value: "0123456789abcdef"})
		})
	}
}

func rollingUpgrade(t *testing.T, commit string, durable bool, activate func(*netns.Cluster, *netns.Node), totem ...netns.KV) {
	mixedProtocol := cmp.Or(map[string]string{release.Second: "protocol 1", release.Third: "protocol 2"}[commit], "protocol 3")
	var released, current []string
	for _, pkg := range []string{daemonPackage, pluginPackage, cfgtoolPackage, kvPackage} {
		released, current = append(released, release.Program(t, commit, pkg)), append(current, netns.BuildGo(t, pkg))
	}
	opt := netns.Options{Nodes: 3, TokenMS: 3000, Totem: totem}
	for range opt.Nodes {
		dir := t.TempDir()
		netns.Install(t, dir, released...)
		opt.Daemons = append(opt.Daemons, daemonIn(dir))
	}
	c := netns.New(t, opt)
	startServices(c, durable)
	awaitStatus(c, c.Nodes, "state running", "members 3")
	registers := startWorkload(t, c, seed.One(t, rand.Uint64N(1e9)), []int{1, 2, 3})
	records := startRecords(t, c)
	step := func(n *netns.Node, executables []string) {
		netns.Install(t, filepath.Dir(n.Daemon.Path), executables...)
		activate(c, n)
		awaitStatus(c, c.Nodes, "state running", "members 3")
		for name := range upgradedServices {
			if !runsInstalled(n, name) {
				t.Fatalf("%s: %s still runs the previous executable", n.Name, name)
			}
		}
		must(t, registers.AwaitProgress(recoveryTimeout))
		records.awaitProgress()
		records.checkStore()
	}

	must(t, registers.AwaitProgress(recoveryTimeout))
	records.awaitProgress()
	for i, n := range c.Nodes {
		awaitStatus(c, c.Nodes[:i], mixedProtocol)
		step(n, current)
	}
	awaitStatus(c, c.Nodes, "protocol 3")
	must(t, registers.AwaitProgress(recoveryTimeout))
	records.awaitProgress()

	t.Log("rolling back node 1")
	step(c.Node(1), released)
	awaitStatus(c, c.Nodes[1:], mixedProtocol)
	if durable {
		step(c.Node(2), released)
		step(c.Node(3), released)
	}
	records.stop()
	if durable { // the release must read what is on disk now
		for _, n := range c.Nodes {
			n.Kill()
		}
		c.UpAndFormed(recoveryTimeout)
		awaitStatus(c, c.Nodes, "state running", "members 3", "durable yes")
	}
	records.checkStore()
	records.checkQueue(c.Node(1))
	registers.Verify(t, recoveryTimeout)
	for _, n := range c.Nodes {
		checkNoPanic(t, n)
	}
}

// startServices starts the nodes. Only corosync.conf can make a service durable.
func startServices(c *netns.Cluster, durable bool) {
	if !durable {
		c.UpAndFormed(recoveryTimeout)
		for _, n := range c.Nodes {
			loadServices(n)
		}
		return
	}
	for _, n := range c.Nodes {
		conf := c.Opt.Conf()
		for name, executable := range upgradedServices {
			conf += durableSection(name, installed(n, executable))
		}
		must(c.T(), n.WriteConf(conf))
	}
	c.UpAndFormed(recoveryTimeout)
}

func loadServices(n *netns.Node) {
	cfgtool := installed(n, "corosync-cfgtool")
	n.Exec(cfgtool, "--load", register.Service)
	n.Exec(cfgtool, "--load", "openais_msg")
	n.Exec(cfgtool, "--load", "kv", installed(n, "kv"))
}

func restartNode(c *netns.Cluster, n *netns.Node) {
	n.Stop()
	n.Start()
	c.WaitRing(recoveryTimeout)
	loadServices(n)
}

// replaceNode also replaces the services that have not followed the daemon. The released daemon leaves that to the operator.
func replaceNode(_ *netns.Cluster, n *netns.Node) {
	cfgtool := installed(n, "corosync-cfgtool")
	n.Exec(cfgtool, "--replace")
	for name := range upgradedServices {
		if !runsInstalled(n, name) {
			n.Exec(cfgtool, "--replace", name)
		}
	}
}

func runsInstalled(n *netns.Node, service string) bool {
	for line := range strings.Lines(n.Exec(installed(n, "corosync-cfgtool"), "--components")) {
		if f := strings.Fields(line); len(f) > 3 && f[0] == service {
			_, err := n.Try("test", installed(n, upgradedServices[service]), "-ef", "/proc/"+f[3]+"/exe")
			return err == nil
		}
	}
	return false
}

// awaitStatus waits until the status of all services on the nodes has the given lines.
func awaitStatus(c *netns.Cluster, nodes []*netns.Node, lines ...string) {
	c.T().Helper()
	client := netns.BuildGo(c.T(), clientPackage)
	for _, n := range nodes {
		for name := range upgradedServices {
			c.Eventually(recoveryTimeout, func() error {
				status, _ := n.Try(client, "status", name) // the output has the error
				for _, line := range lines {
					if !hasLine(status, line) {
						return fmt.Errorf("%s: the status of %s is %q, want %q", n.Name, name, status, line)
					}
				}
				return nil
			})
		}
	}
}
