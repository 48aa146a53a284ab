//go:build system

package netns

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// One node with our daemon:  n1
//
// The tests of this file are ways in which a client has harmed it.

// A client that watches statistics costs what has changed, not what there is.
// The loop stood for 4.7 s with 1,000 connections, and 18.8 s with 2,000.
func TestWatchedCrowd(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t)})
	c.UpAndFormed(formTimeout)
	// Connecting 1000 times takes its time on a busy machine.
	out, err := c.Node(1).TryTimeout(2*time.Minute, "", BuildGo(t, "tests/netns/testdata/crowd"), "1000")
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var ms, told int
	if _, err := fmt.Sscan(out, &ms, &told); err != nil {
		t.Fatalf("%q: %v", out, err)
	}
	t.Logf("longest request %d ms, %d events", ms, told)
	if ms > 1000 {
		t.Errorf("a request took %d ms beside 1000 connections", ms)
	}
	if told != 2*13 {
		t.Errorf("told of %d keys of two new connections, want 13 of each", told)
	}
}

// admitted is a node with a user besides root who may connect.
func admitted(t *testing.T) (*Cluster, *Node) {
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t), Tail: "uidgid {\n\tuid: 65534\n}\n"})
	n := c.Node(1)
	if !n.HasNobody() {
		t.Skip("skip: the user namespace of an ordinary user has one user")
	}
	Need(t, "corosync-cmapctl")
	c.UpAndFormed(formTimeout)
	return c, n
}

func asNobody(argv ...string) []string { return append(strings.Fields(AsNobody), argv...) }

// The daemon writes its log as root, so only root says where.
func TestLogfileIsRoots(t *testing.T) {
	t.Parallel()
	c, n := admitted(t)
	set := func(key string) []string {
		return []string{"corosync-cmapctl", "-s", key, "str", "/var/lib/corosync/taken"}
	}
	n.Exec(asNobody("corosync-cmapctl", "-s", "logging.debug", "str", "off")...)
	for _, key := range []string{"logging.logfile", "logging.logger_subsys.MON.logfile"} {
		if out, err := n.Try(asNobody(set(key)...)...); err == nil {
			t.Errorf("%s: a user besides root has set it: %s", key, out)
		}
	}
	if out, err := n.Try(asNobody("corosync-cmapctl", "-d", "logging.logfile")...); err == nil {
		t.Errorf("a user besides root has deleted it: %s", out)
	}
	taken := filepath.Join(n.Dir(), "lib/taken")
	if _, err := os.Stat(taken); err == nil {
		t.Error("the daemon writes to a file that a user besides root has named")
	}
	n.Exec(set("logging.logfile")...)
	c.Eventually(5*time.Second, func() error { _, err := os.Stat(taken); return err })
}

// What a client writes stays within the line of the log that tells of it.
func TestNoForgedLogLines(t *testing.T) {
	t.Parallel()
	_, n := admitted(t)
	const forged = "root::0:0::/root:/bin/sh"
	n.Exec(asNobody("corosync-cmapctl", "-s", "resources.system.memory_used.poll_period", "str", "1\n"+forged+"\n\x1b[2J")...)
	log, _ := n.WaitLog(`Could NOT use poll_period: 1.*`, 0, 5*time.Second)
	if !strings.Contains(log, `1\n`+forged+`\n\x1b[2J (not uint64 type)`) {
		t.Errorf("log has %q", log)
	}
	if strings.Contains(n.ReadLog(), "\n"+forged) {
		t.Error("a client has written a line of the log")
	}
}

// A log file that is a FIFO without a reader: opening it for writing takes for ever.
func TestLogfileFIFO(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-cmapctl", "mkfifo")
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t)})
	c.UpAndFormed(formTimeout)
	n := c.Node(1)
	n.Exec("mkfifo", "/run/fifo")
	for _, argv := range [][]string{
		{"corosync-cmapctl", "-s", "logging.logfile", "str", "/run/fifo"},
		{"corosync-cmapctl", "-g", "totem.version"},
	} {
		if out, err := n.TryTimeout(5*time.Second, "", argv...); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	n.WaitLog(`Can't open logfile '/run/fifo' for reason: it is neither a regular file nor a device`, 0, 5*time.Second)
}

// Each file of recent messages has 8 MB. A client can ask for them without end.
func TestDumpsHaveABound(t *testing.T) {
	t.Parallel()
	_, n := admitted(t)
	// How many it writes before is counted in daemon/cmd/corosync, where the disk is never slow.
	n.Exec(asNobody("sh", "-c", "for i in $(seq 20); do corosync-cmapctl -s runtime.blackbox.dump_flight_data str $i || exit; done")...)
	n.WaitLog(`Skipping the blackbox dump`, 0, 5*time.Second)
}

// The operator is told that the frames of the ring can be forged, and the log, which has what that needs, is not for all.
func TestExposedRing(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t)})
	c.UpAndFormed(formTimeout)
	n := c.Node(1)
	n.WaitLog(`warning .*Cluster traffic is not encrypted \(totem.transport: udpu\)`, 0, time.Second)
	st, err := os.Stat(filepath.Join(n.Dir(), "log/corosync/corosync.log"))
	if err != nil || st.Mode()&0o004 != 0 {
		t.Errorf("the log has mode %v, %v", st.Mode(), err)
	}
}

// Timings that a client changes are logged as those of a reload are.
func TestChangedTimings(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-cmapctl")
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t), Debug: true})
	c.UpAndFormed(formTimeout)
	c.Node(1).Exec("corosync-cmapctl", "-s", "totem.token", "u32", "1503")
	c.Node(1).WaitLog(`Token Timeout \(1503 ms\) retransmit timeout \(357 ms\)`, 0, 5*time.Second)
}

// debug: trace tells what goes over the ring and what the services do, from the start, and when it is switched on; debug: on
// does not.
func TestTrace(t *testing.T) {
	t.Parallel()
	Need(t, "corosync-cmapctl", "corosync-cpgtool")
	lines := []string{
		`trace .*\[TOTEM \] Received JOIN from node 1: ring seq [0-9a-f]+, proc list 1, failed list none`,
		`trace .*\[TOTEM \] Sending to node 1: commit token 1 of ring 1\.[0-9a-f]+ from node 1: members 1`,
		`trace .*\[TOTEM \] Received token [0-9a-f]+ of ring 1\.[0-9a-f]+ from node 1: seq 0`,
		`trace .*\[TOTEM \] Sending to all: message 1 of ring 1\.[0-9a-f]+ from node 1, \d+ bytes`,
		`trace .*\[VOTEQ \] Message execNodeInfo from node 1, \d+ bytes`,
	}
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t), Logging: []KV{{Key: "debug", Value: "trace"}}})
	c.UpAndFormed(formTimeout)
	n := c.Node(1)
	for _, re := range lines {
		n.WaitLog(re, 0, 5*time.Second)
	}
	n.Exec("corosync-cmapctl", "-s", "logging.debug", "str", "on")
	_, off := n.WaitLog(`\[CMAP  \] Request set from pid \d+, \d+ bytes`, 0, 5*time.Second)
	// The change is made by another goroutine, and the loop hears of it. Then nothing is traced.
	c.Eventually(5*time.Second, func() error {
		off = len(n.ReadLog())
		n.Exec("corosync-cpgtool")
		if strings.Contains(n.ReadLog()[off:], " trace ") {
			return errors.New("still traced")
		}
		return nil
	})
	n.Exec("corosync-cmapctl", "-s", "logging.debug", "str", "trace")
	n.WaitLog(`trace .*Received token`, off, 5*time.Second)
}

// corosync -t refuses exactly the files that the daemon then refuses: the corpus of the parser, and files that are right in
// form only. The script starts the daemon with each, until it serves or ends.
func TestConfigTestIsTheStart(t *testing.T) {
	t.Parallel()
	c := New(t, Options{Nodes: 1, Daemon: GoDaemon(t)})
	n := c.Node(1)
	dir := filepath.Join(harness.Top, "daemon/config/testdata")
	own := filepath.Join(n.Dir(), "lib")
	const totem, node, log = "totem {\nversion: 2\ntransport: udpu\n", "}\nnodelist {\nnode {\nring0_addr: 127.0.0.1\nnodeid: 1\n}\n}\n",
		"logging {\nto_syslog: no\nto_stderr: yes\n}\n"
	for name, text := range map[string]string{
		"good":      totem + node + log,
		"knet":      "totem {\nversion: 2\n" + node + log,
		"sctp":      "totem {\nversion: 2\ninterface {\nlinknumber: 0\nknet_transport: sctp\n}\n" + node + log,
		"small-mtu": totem + "netmtu: 10\n" + node + log,
		"large-mtu": totem + "netmtu: 4000000000\n" + node + log,
		"provider":  totem + node + log + "quorum {\nprovider: corosync_quorum_ykd\n}\n",
		"lms-votes": totem + node + log + "quorum {\nprovider: corosync_votequorum\nlast_man_standing: 1\ndevice {\nmodel: net\nvotes: 1\n}\n}\n",
		"two-node":  totem + node + log + "quorum {\nprovider: corosync_votequorum\ntwo_node: 1\nauto_tie_breaker: 1\n}\n",
		"priority":  totem + node + log + "system {\npriority: high\n}\n",
		"directory": totem + node + log + "system {\nstate_dir: /nonexistent\n}\n",
		"logfile":   totem + node + "logging {\nto_logfile: yes\nlogfile: /var\n}\n",
	} {
		if err := os.WriteFile(filepath.Join(own, name+".conf"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, err := n.TryTimeout(5*time.Minute, `
cd "$2"
for f in bad/*.conf good/*.conf /var/lib/corosync/*.conf; do
	"$1" -t -c $f >/dev/null 2>&1 && checked=starts || checked=refused
	"$1" -f -c $f >/dev/null 2>&1 & pid=$!
	started=refused
	while kill -0 $pid 2>/dev/null; do
		grep -q @quorum /proc/net/unix && started=starts && kill $pid && break
		sleep 0.02
	done
	wait $pid
	echo $f $checked $started
done`, "sh", "-s", n.Daemon.Path, dir)
	if err != nil {
		t.Fatal(err, out)
	}
	count := map[string]int{}
	for line := range strings.Lines(out) {
		f := strings.Fields(line)
		if len(f) != 3 {
			t.Fatalf("%q", line)
		}
		count[f[2]]++
		if f[1] != f[2] {
			t.Errorf("%s: -t says that the daemon %s, and it %s", f[0], f[1], f[2])
		}
	}
	t.Log(count)
	if count["starts"] < 20 || count["refused"] < 80 {
		t.Errorf("the corpus is not there: %v", count)
	}
}
