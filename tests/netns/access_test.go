//go:build system

package netns

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/release"
)

const admitReadOnly = `mkdir /etc/corosync/uidgid.d/read-only && printf 'uidgid {\nuid: 65534\n}\n' >/etc/corosync/uidgid.d/read-only/a`

// publish copies a program to where each user of the node can run it.
func publish(n *Node, pkg string) string {
	path := "/run/" + pkg[strings.LastIndexByte(pkg, '/')+1:]
	n.Exec("install", BuildGo(n.c.t, "libcorosync-go/"+pkg), path)
	return path
}

func wantRefusal(t *testing.T, n *Node, text string, argv ...string) {
	t.Helper()
	if out, err := n.Try(asNobody(argv...)...); !strings.Contains(fmt.Sprint(out, err), text) {
		t.Errorf("%q: %v, want %q:\n%s", argv, err, text, out)
	}
}

// vocabulary returns the words of a report, without measurements.
func vocabulary(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`[A-Za-z_]{3,}\d?`).FindAllString(text, -1))))
}

func TestReadOnlyMonitoring(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Root)
	c := New(t, Options{Nodes: 2, TokenMS: -1, Transport: Knet, Daemon: withPlugins(t), Tail: "service {\nname: openais_ckpt\n}\n",
		TotemText: "key: " + strings.Repeat("MARKER", 30) + "\n"})
	c.UpAndFormed(patience)
	n := c.Node(1)
	n.Exec("sh", "-c", admitReadOnly+" && corosync-cfgtool -R")
	status, exporter, counter := publish(n, "cmd/corosync-status"), publish(n, "cmd/corosync-exporter"), publish(n, "ckpt/example/counter")
	n.Spawn("counter", "sh", "-c", "until "+counter+" tickets 1000000; do sleep 0.2; done")
	prefixes := []string{"", AsNobody}
	for i, prefix := range prefixes {
		n.Spawn(fmt.Sprint("exporter", i), strings.Fields(fmt.Sprint(prefix, exporter, " --listen 127.0.0.1:900", i))...)
		n.Spawn(fmt.Sprint("web", i), strings.Fields(fmt.Sprint(prefix, status, " --web 127.0.0.1:901", i))...)
	}
	const get = `exec 3<>/dev/tcp/127.0.0.1/%s$0; printf 'GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3; cat <&3`
	compare := func() {
		for script, want := range map[string]string{
			status: "tickets", status + " --json": "tickets", fmt.Sprintf(get, "901", "/status.json"): "tickets",
			fmt.Sprintf(get, "900", "/metrics"): "corosync_quorate 1", "corosync-quorumtool; corosync-cfgtool -n; corosync-cpgtool": "openais_ckpt",
		} {
			c.Eventually(patience, func() error {
				full, _ := n.Try("bash", "-c", script, "0")
				got, _ := n.Try(asNobody("bash", "-c", script, "1")...)
				if !strings.Contains(got, want) || !slices.Equal(vocabulary(got), vocabulary(full)) {
					return fmt.Errorf("%s:\n%s\nbut as root:\n%s", script, got, full)
				}
				return nil
			})
		}
	}
	compare()
	n.Exec(publish(n, "cmd/corosync-cfgtool"), "--replace")
	compare()

	// These are the distribution's tools and libraries, if they are installed.
	wantRefusal(t, n, "CS_ERR_ACCESS", "corosync-cmapctl", "-g", "totem.key")
	wantRefusal(t, n, "CS_ERR_ACCESS", "corosync-cmapctl", "-s", "runtime.blackbox.dump_flight_data", "str", "yes")
	wantRefusal(t, n, "CS_ERR_ACCESS", "corosync-cfgtool", "-R")
	wantRefusal(t, n, "Permission denied", "/run/corosync-cfgtool", "-H")
	wantRefusal(t, n, "CS_ERR_ACCESS", "corosync-quorumtool", "-e", "2")
	if out := n.Exec(asNobody("corosync-cmapctl")...); strings.Contains(out, "MARKER") || !strings.Contains(out, "ring0_addr") {
		t.Errorf("the user sees:\n%s", out)
	}
}

// Daemons before 0.4.0 accept the files, and give the user no access at all.
func TestReadOnlyRollback(t *testing.T) {
	t.Parallel()
	harness.Require(t, harness.Root)
	Need(t, CDaemon().Path)
	o := newOperator(t, 1, GoDaemon(t).Path)
	o.n.Exec("sh", "-c", admitReadOnly)
	o.UpAndFormed(patience)
	cmapctl := publish(o.n, "cmd/corosync-cmapctl")
	for _, commit := range []string{release.Second, release.Third} {
		tracker := o.n.Spawn(commit, asNobody("sh", "-c", "exec 0<>/dev/ptmx; exec "+cmapctl+" -t totem.")...)
		o.Eventually(patience, await.True("the user is connected", func() bool {
			return strings.Contains(o.n.Exec(cmapctl, "-m", "stats", "-g", "stats.ipcs.global.active"), "= 2")
		}))
		o.n.Exec(o.cfgtool, "--replace", release.Program(t, commit, "daemon/cmd/corosync"))
		if _, ended := tracker.Wait(patience); !ended {
			t.Errorf("%s has taken over a read-only connection", commit)
		}
		wantRefusal(t, o.n, "CS_ERR_ACCESS", cmapctl, "-g", "totem.version")
		o.n.Exec(o.cfgtool, "-R")
		o.n.Exec(o.cfgtool, "--replace", o.daemon)
		o.n.Exec(o.cfgtool, "-R")
	}
	o.edit("transport: knet", "transport: udpu") // the first release has no knet
	daemons := []string{CDaemon().Path}
	for _, commit := range []string{release.First, release.Second, release.Third} {
		daemons = append(daemons, release.Program(t, commit, "daemon/cmd/corosync"))
	}
	for _, path := range daemons {
		o.n.Stop()
		o.n.Daemon.Path = path
		o.UpAndFormed(patience)
		wantRefusal(t, o.n, "CS_ERR_ACCESS", cmapctl, "-g", "totem.version")
	}
}

func TestServiceGroupsAreReserved(t *testing.T) {
	t.Parallel()
	c, n := admitted(t)
	kv, cfgtool := publish(n, "component/example/kv"), publish(n, "cmd/corosync-cfgtool")
	const state = "STATE_DIRECTORY=/dev/shm"
	byHand := n.Spawn("kv", asNobody("env", state, kv)...)
	c.Eventually(patience, func() error { _, err := n.Try(asNobody(kv, "set", "a", "b")...); return err })
	byHand.Signal(syscall.SIGTERM)
	byHand.Wait(patience)

	n.Exec("sh", "-c", fmt.Sprintf(`printf '#!/bin/sh\n%s exec %s%s\n' >/run/drop && chmod 755 /run/drop`, state, AsNobody, kv))
	n.Exec(cfgtool, "--load", "kv", "/run/drop")
	n.Exec(cfgtool, "--replace", "kv", "/run/drop")
	wantRefusal(t, n, `"component kv": permission denied`, "env", state+"/other", kv)
}
