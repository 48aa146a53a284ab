//go:build cluster || system

package ctl

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/history"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

const timeout = 2 * time.Minute

// The exit codes of corosyncctl(8).
const (
	done       = 0
	refused    = 1
	needsForce = 3
	reverted   = 4
)

const (
	conf = "corosync.conf"
	key  = "authkey"
)

// clients, unless nil, is what this process runs on a node in place of the tests.
var clients func()

func TestMain(m *testing.M) {
	if clients != nil {
		clients()
		return
	}
	netns.Main(m)
}

type cluster struct {
	*netns.Cluster
	t   *testing.T
	env []string // precedes a command, so that it finds the executables of this tree
}

// newMachines returns stopped nodes, of which the first opt.Listed have the files of an encrypted cluster, and the others none.
func newMachines(t *testing.T, opt netns.Options) cluster {
	t.Parallel()
	var path string
	for _, pkg := range []string{"daemon/cmd/corosync", "daemon/cmd/corosyncctl", "libcorosync-go/cmd/corosync-status"} {
		path += filepath.Dir(netns.BuildGo(t, pkg)) + ":"
	}
	opt.Daemon, opt.Transport, opt.TokenMS = netns.GoDaemon(t), cmp.Or(opt.Transport, netns.Knet), -1
	if opt.Transport == netns.Knet {
		opt.Totem = append(opt.Totem, netns.KV{Key: "crypto_cipher", Value: "aes256"}, netns.KV{Key: "crypto_hash", Value: "sha256"})
	}
	c := cluster{netns.New(t, opt), t, []string{"env", "PATH=" + path + os.Getenv("PATH"), "TMPDIR=/run"}}
	for _, n := range c.Nodes {
		if n.HideUnits(); n.ID > opt.Listed {
			harness.Must(t, os.Remove(c.path(n.ID, conf)))
			continue
		}
		c.write(n.ID, key, strings.Repeat("k", 256))
		c.write(n.ID, "config-sync", "")
	}
	return c
}

// newCluster also starts the listed nodes.
func newCluster(t *testing.T, opt netns.Options) cluster {
	c := newMachines(t, opt)
	var ids []int
	for id := range opt.Listed {
		ids = append(ids, id+1)
	}
	c.Start(ids...)
	c.WaitRing(timeout, ids...)
	return c
}

func (c cluster) path(id int, name string) string {
	return filepath.Join(c.Node(id).Dir(), "etc", name)
}

// read returns a file of a node's /etc/corosync, or "".
func (c cluster) read(id int, name string) string {
	text, _ := os.ReadFile(c.path(id, name))
	return string(text)
}

func (c cluster) write(id int, name, text string) {
	harness.Must(c.t, os.WriteFile(c.path(id, name), []byte(text), 0o600))
}

func (c cluster) argv(script string) []string {
	return slices.Concat(c.env, []string{"sh", "-c", script})
}

// try runs a shell command, and checks its exit code and patterns of its output. Any goroutine may call it.
func (c cluster) try(id, code int, script string, patterns ...string) (string, bool) {
	c.t.Helper()
	out, err := c.Node(id).TryTimeout(timeout, "", c.argv(script)...)
	c.t.Logf("n%d# %s\n%s", id, script, out)
	missing := slices.DeleteFunc(patterns, func(p string) bool { return regexp.MustCompile(p).MatchString(out) })
	if netns.ExitCode(err) != code || len(missing) > 0 {
		c.t.Errorf("got %v, want exit code %d; the output ends with %q, and lacks %q", err, code, out[max(len(out)-160, 0):], missing)
		return out, false
	}
	return out, true
}

func (c cluster) sh(id, code int, script string, patterns ...string) string {
	c.t.Helper()
	out, ok := c.try(id, code, script, patterns...)
	if !ok {
		c.t.FailNow()
	}
	return out
}

func (c cluster) ctl(id, code int, args string, patterns ...string) string {
	c.t.Helper()
	return c.sh(id, code, "corosyncctl "+args, patterns...)
}

// together runs corosyncctl on several nodes at once. All commands must succeed.
func (c cluster) together(args map[int]string) {
	var wg sync.WaitGroup
	for id, line := range args {
		wg.Go(func() { c.try(id, done, "corosyncctl "+line) })
	}
	if wg.Wait(); c.t.Failed() {
		c.t.FailNow()
	}
}

// invite returns the arguments with which a node joins.
func (c cluster) invite(id int, options ...string) string {
	c.t.Helper()
	var r struct{ Token string }
	harness.Must(c.t, json.Unmarshal([]byte(c.ctl(id, done, "invite --json "+strings.Join(options, " "))), &r))
	return "join " + r.Token
}

// stop ends a daemon, whoever has started it.
func (c cluster) stop(id int) {
	c.sh(id, 0, "pid=$(cat /run/corosync.pid) && kill $pid && while kill -0 $pid 2>/dev/null; do sleep 0.1; done")
}

// agree waits until the nodes have the same files, and checks their expected votes and quorum.
func (c cluster) agree(expected, quorum int, ids ...int) {
	c.t.Helper()
	c.Eventually(timeout, func() error {
		for _, id := range ids {
			if c.read(id, conf) != c.read(ids[0], conf) || c.read(id, key) != c.read(ids[0], key) {
				return fmt.Errorf("n%d and n%d have different files", id, ids[0])
			}
			s, err := c.Node(id).Status()
			if err != nil || !s.Quorate || len(s.Members) != len(ids) || s.Fields["Expected votes"] != fmt.Sprint(expected) || s.Fields["Quorum"] != fmt.Sprint(quorum) {
				return fmt.Errorf("n%d: want %d expected votes and a quorum of %d: %v\n%s", id, expected, quorum, err, s.Text)
			}
		}
		return nil
	})
}

// guard tracks the quorum service of some nodes. The function that it returns checks that each of them has had quorum,
// and all of them as members, ever since.
func (c cluster) guard(ids ...int) (check func()) {
	var watchers []*netns.Watcher
	for _, id := range ids {
		w := c.Node(id).Watch()
		watchers = append(watchers, w)
		c.Eventually(timeout, func() error {
			_, err := decisions(w)
			return err
		})
	}
	return func() {
		c.t.Helper()
		for _, w := range watchers {
			list, err := decisions(w)
			harness.Must(c.t, err)
			for _, d := range list {
				lost := func(id int) bool {
					return !slices.Contains(d.Members, uint32(id)) || slices.Contains(d.Left, uint32(id))
				}
				if !d.List && !d.Quorate || slices.ContainsFunc(ids, lost) {
					c.t.Errorf("%s has lost quorum or one of the members %v: %v", w.Node.Name, ids, d)
				}
			}
		}
	}
}

func decisions(w *netns.Watcher) ([]history.Decision, error) {
	text, _ := os.ReadFile(w.Path)
	watches, err := history.ParseWatch(w.Node.Name, strings.NewReader(string(text)))
	if err != nil || len(watches) != 1 || watches[0].Ended || len(watches[0].Decisions) == 0 {
		return nil, fmt.Errorf("the tracker of %s does not have one unbroken connection: %v\n%s", w.Node.Name, err, text)
	}
	return watches[0].Decisions, nil
}

// awaitConf waits until a node's file contains a text, or no longer does.
func (c cluster) awaitConf(id int, text string, present bool) {
	c.t.Helper()
	c.Eventually(timeout, func() error {
		if got := c.read(id, conf); strings.Contains(got, text) != present {
			return fmt.Errorf("n%d: want %q present: %t\n%s", id, text, present, got)
		}
		return nil
	})
}

// hasNothing checks that a node has neither the configuration nor the key.
func (c cluster) hasNothing(id int) {
	c.t.Helper()
	if c.read(id, conf)+c.read(id, key)+c.read(id, "config-sync") != "" {
		c.t.Errorf("n%d has files of the cluster", id)
	}
}

// startPackaged runs the one-node cluster that the packages install.
func (c cluster) startPackaged(id int) (text string) {
	text = harness.ReadFile(c.t, "../../packaging/etc/corosync.conf") + "system {\n\tsched_rr: no\n}\n"
	c.write(id, conf, text)
	c.write(id, key, strings.Repeat("p", 256))
	c.sh(id, 0, "corosync 2>/dev/null")
	return text
}

// addFenceDevice gives the nodes a configuration of Pacemaker that has one.
func (c cluster) addFenceDevice(ids ...int) {
	for _, id := range ids {
		c.sh(id, done, `mkdir -p /var/lib/pacemaker/cib && echo '<primitive class="stonith" type="fence_ipmilan"/>' >/var/lib/pacemaker/cib/cib.xml`)
	}
}
