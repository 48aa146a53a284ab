//go:build system

package netns

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

// A ping crosses between the C daemon and ours, through a link failure, an aborted live upgrade and a completed one.
func TestNozzle(t *testing.T) {
	t.Parallel()
	// This successor restores the device, and then refuses the state.
	program, err := os.ReadFile(GoDaemon(t).Path)
	harness.Must(t, err)
	refusing := filepath.Join(t.TempDir(), "corosync")
	harness.Must(t, os.WriteFile(refusing, bytes.ReplaceAll(program, []byte("late turns"), []byte("slow turns")), 0o755))

	l := newNozzleLab(t, 2, nil, GoDaemon(t), CDaemon())
	// libknet multiplies the ping timeout of a new link, which would then outlast the default token timeout.
	l.opt.TokenMS = 12000
	for link := range 2 {
		l.opt.TotemText += fmt.Sprintf("interface {\nlinknumber: %d\nknet_ping_interval: 200\nknet_ping_timeout: 1000\n}\n", link)
	}
	l.write(l.Nodes...)
	l.start()
	l.ping(1, "192.168.9.2")
	for id := 1; id <= 2; id++ {
		l.await(id, l.cfgtool+" -n | grep -c ' connected'", "2")
	}
	l.PartitionLink(0, []int{1}, []int{2})
	l.ping(2, "192.168.9.1")

	n := l.Node(1)
	index, ping := n.Link("noz0").Attrs().Index, l.Node(2).Spawn("ping", "ping", "-n", "-i0.01", "-s1472", "192.168.9.1")
	replies := func() int { return strings.Count(ping.Output(), "bytes from") }
	awaitReplies := func() {
		want := replies() + 20
		l.Eventually(formTimeout, func() error {
			if got := replies(); got < want {
				return fmt.Errorf("%d of %d replies", got, want)
			}
			return nil
		})
	}
	awaitReplies()
	if out, _ := n.Try(l.cfgtool, "--replace", refusing); !strings.Contains(out, "missing part") {
		t.Fatal(out)
	}
	awaitReplies()
	n.Exec(l.cfgtool, "--replace")
	awaitReplies()
	ping.Signal(syscall.SIGINT)
	ping.Wait(formTimeout)
	// Later requests may have been in flight, and a busy host sheds frames.
	var last int
	out := ping.Output()
	_, err = fmt.Sscanf(out[strings.LastIndex(out, "icmp_seq="):], "icmp_seq=%d", &last)
	if err != nil || last-replies() > l.counter(1, "rx_overload") || l.counter(1, "rx_frames") < replies() {
		t.Errorf("frames or counters were lost (%v):\n%s", err, out)
	}
	if n.Link("noz0").Attrs().Index != index {
		t.Error("the interface was created anew")
	}
	l.requireSameRing()
}

// Both daemons configure the interface alike, and run the same scripts.
func TestNozzleReload(t *testing.T) {
	t.Parallel()
	l := newNozzleLab(t, 1, []KV{{Key: "knet_compression_model", Value: "zlib"}, {Key: "knet_compression_level", Value: "1"}}, GoDaemon(t), CDaemon())
	for _, n := range l.Nodes {
		n.Exec("sh", "-ec", `for stage in pre-up up down post-down; do
			mkdir -p /etc/corosync/updown.d/$stage.d && cd /etc/corosync/updown.d/$stage.d
			printf '#!/bin/sh\necho %s $# $(ip -o link show noz0 up | wc -l) >>/run/stages\n' $stage >noz0 && chmod +x noz0
		done`)
	}
	const up, down = "pre-up 0 0\nup 0 1\n", "down 0 1\npost-down 0 0\n"
	stages := ""
	expect := func(more string, attributes ...string) {
		t.Helper()
		stages += more
		for _, n := range l.Nodes {
			l.await(n.ID, "echo begin; cat /run/stages; echo end", "begin\n"+stages+"end")
			for _, text := range attributes {
				l.await(n.ID, "ip address show noz0", strings.ReplaceAll(text, "#", fmt.Sprint(n.ID)))
			}
		}
	}
	// libknet hangs if a frame arrives while its interface is down. So node 1 waits in pre-up while node 2 changes.
	ours := l.Node(1)
	ours.Exec("sh", "-c", "echo 'while [ -e /run/wait ]; do sleep 0.05; done' >>/etc/corosync/updown.d/pre-up.d/noz0; touch /run/wait")
	proceed := func(more string, attributes ...string) {
		t.Helper()
		l.await(2, "cat /run/stages", stages+more)
		ours.Exec("rm", "/run/wait")
		expect(more, attributes...)
	}
	change := func(section string) {
		ours.Exec("touch", "/run/wait")
		l.opt.Tail = section
		l.write(ours)
		ours.Exec(l.cfgtool, "-R")
		l.await(1, "ip -o link show up | grep -c noz0", "0")
		l.reload(section)
	}
	l.start()
	proceed(up, "mtu 1500", "54:54:01:00:00:0#", "192.168.9.#/24 brd 192.168.9.255")
	l.ping(1, "192.168.9.2")
	l.reload(l.opt.Tail)
	l.awaitState("up")
	l.Node(1).Exec(l.cfgtool, "--replace")
	change(nozzleSection("fd00:9::77", "64", "macaddr: 02:11:22:33:44:55\n"))
	proceed(down+up, "02:11:22:33:00:0#", "fd00:9::#/64")
	l.ping(1, "fd00:9::2")
	change("")
	proceed(down, "does not exist")
	change(nozzleSection("192.168.9.9", "16", ""))
	proceed(up, "192.168.0.#/16")
	l.ping(2, "192.168.0.1")
	l.requireSameRing()
	for _, n := range l.Nodes {
		n.Stop()
	}
	expect("", "does not exist")
}

// The daemon keeps serving beside a script that hangs, an invalid section, a deleted interface and a name that is taken.
func TestNozzleFailures(t *testing.T) {
	t.Parallel()
	l := newNozzleLab(t, 1, nil, GoDaemon(t))
	n, valid := l.Node(1), l.opt.Tail
	n.Exec("sh", "-ec", `mkdir -p /etc/corosync/updown.d/up.d; cd /etc/corosync/updown.d/up.d
		echo 'until [ -e /run/continue ]; do sleep 0.05; done; echo no luck; exit 3' >noz0; chmod +x noz0`)
	l.start()
	l.awaitState("changing")
	l.reload(nozzleSection("192.168.8.0", "24", ""))
	n.Exec("touch", "/run/continue")
	n.WaitLog(`up script failed.*exit status 3.*no luck`, 0, formTimeout)
	l.awaitState("up")
	l.reload(nozzleSection("192.168.7.0", "31", ""))
	n.WaitLog(`nozzle.ipprefix is "31"`, 0, formTimeout)
	l.await(1, "ip address show noz0", "192.168.8.1/24")

	n.Exec("ip", "link", "delete", "noz0")
	l.awaitState("failed")
	l.reload(strings.Replace(valid, "noz0", "lo", 1))
	n.WaitLog(`device lo has failed: the name is in use`, 0, formTimeout)
	l.reload(valid)
	l.awaitState("up")
}

// An upgrade from a release without nozzle devices creates one, and a rollback removes it. Such a release is sent no frames.
func TestNozzleWithReleases(t *testing.T) {
	t.Parallel()
	released, current := Daemon{Name: "go", Path: release.Program(t, release.Third, "daemon/cmd/corosync")}, GoDaemon(t)
	l := newNozzleLab(t, 1, nil, current, released)
	l.start()
	l.awaitState("up")
	if _, err := l.Node(1).Try("ping", "-c1", "-W0.1", "192.168.9.2"); err == nil || l.counter(1, "tx_frames") != 0 {
		t.Error("the release was sent frames")
	}
	for _, commit := range []string{release.Third, release.Second} {
		l.Node(2).Exec(l.cfgtool, "--replace", current.Path)
		l.ping(2, "192.168.9.1")
		l.Node(2).Exec(l.cfgtool, "--replace", release.Program(t, commit, "daemon/cmd/corosync"))
		l.await(2, "ip link show noz0", "does not exist") // so no process has its descriptor
	}
	l.requireSameRing()
}

// Nodes 1 and 2 flood each other while all nodes multicast.
func TestNozzleFlood(t *testing.T) {
	harness.Require(t, harness.Long, "bash")
	ours := GoDaemon(t)
	for name, peer := range map[string]Daemon{"direct": ours, "C": CDaemon(), "narrow": ours, "relayed": ours} {
		t.Run(name, func(t *testing.T) {
			l := newNozzleLab(t, 1, nil, ours, peer, ours)
			l.start()
			switch name {
			case "narrow":
				l.Shape(1, fault.Fault{Kind: fault.Narrow, Node: 1, BitsPerSecond: 5e6, Delay: 5 * time.Second})
			case "relayed":
				l.Silence(1, 2)
				l.Silence(2, 1)
				l.Node(1).awaitRelay()
			}
			l.ping(1, "192.168.9.2")
			clients := l.RecordAll(Load{Rate: 50})
			l.WaitGroup(formTimeout)
			for id := 1; id <= 2; id++ { // no node has this address, so no ICMP error ends the flood
				l.Node(id).Exec("ip", "neighbour", "add", "192.168.9.99", "lladdr", fmt.Sprint("54:54:01:00:00:0", 3-id), "dev", "noz0")
				l.Node(id).Spawn("flood", "bash", "-c", "exec dd if=/dev/zero bs=60000 >/dev/udp/192.168.9.99/9")
			}
			clients[0].WaitDelivered(1200, formTimeout)
			t.Log(l.Node(1).Exec(l.cmapctl, "-m", "stats", "stats.nozzle.", "stats.srp.mtt_rx_token", "stats.srp.mcast_retx"))
			if l.counter(1, "tx_frames") < 300 || l.counter(1, "rx_frames") < 300 { // a tenth of the narrow link
				t.Error("the flood has not crossed")
			}
			if strings.Contains(l.Node(1).ReadLog(), "Token has not been received") {
				t.Error("the token was late")
			}
			l.requireSameRing()
		})
	}
}
