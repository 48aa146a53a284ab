//go:build cluster

package replication

import (
	"errors"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/fence"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/tests/internal/register"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestFencingWinnerServes restarts a service of the preferred node while the switch is unreachable.
func TestFencingWinnerServes(t *testing.T) {
	t.Parallel()
	f := newFencedCluster(t, 2, serviceSections(false)+fenceSection)
	n1, n2 := f.Node(1), f.Node(2)
	const settings, timeout = "delay: 1s\nretry_interval: 1s", "\nretries: 0\ntimeout: 3s"
	f.configure(settings, "agent: false"+timeout)
	f.startLoad()
	f.Partition([]int{1}, []int{2})
	f.awaitState(n1, n2, fence.Failed)
	for _, command := range []string{"--unload", "--load"} {
		n1.Exec(installed(n1, "corosync-cfgtool"), command, register.Service)
	}
	f.awaitComponents(n1, "left to the other partition, because service "+register.Service+" would have to wait")

	// n1 lets its turns pass, however often n2 fails.
	f.configure(settings, labDevice+timeout)
	for offset := len(n2.ReadLog()); !strings.Contains(n2.ReadLog()[offset:], "the other partition's turn"); {
		f.expect(n2, n1).result <- errors.New("busy")
	}
	n1.PowerOff()
	f.fenceUntilDone(n2, n1)
	f.awaitProgress(n2)
	f.Heal()
	f.boot(n1)
	f.awaitHealth()
	f.verify()
}

// fenceUntilDone also serves the repetitions of an agent whose turn has ended.
func (f *fencedCluster) fenceUntilDone(from, target *netns.Node) {
	f.Eventually(recoveryTimeout, func() error {
		for len(f.requests) > 0 {
			(<-f.requests).result <- nil
		}
		if !strings.Contains(from.ReadLog(), target.Name+" was fenced") {
			return errors.New("not fenced yet")
		}
		return nil
	})
}

// TestFencingCheck covers corosync -t and corosync-fence check.
func TestFencingCheck(t *testing.T) {
	t.Parallel()
	f := newFencedCluster(t, 2, fenceSection)
	n1, n2 := f.Node(1), f.Node(2)
	configTest, check := []string{n1.Daemon.Path, "-t"}, []string{installed(n1, "corosync-fence"), "check"}
	want := func(command []string, ok bool, text string) {
		t.Helper()
		f.Eventually(recoveryTimeout, func() error {
			out, err := n1.Try(command...)
			if strings.Contains(out, "hunter2") {
				t.Errorf("%v prints the password: %s", command, out)
			}
			if (err == nil) != ok || !strings.Contains(out, text) {
				return errors.Join(err, errors.New("want "+text+", got "+out))
			}
			return nil
		})
	}
	f.Start(1) // so there is no quorum
	f.configure("password hunter2")
	want(configTest, false, "fence.conf: line 1")
	f.configure("", "agent: fence_missing\noptions {\nip: pdu\nplug: 1\npassword: hunter2\n}")
	for _, text := range []string{"same address and plug", "fence_missing is not installed"} {
		want(configTest, true, text)
		want(check, false, text)
	}

	// The agent has the limits of the service, and not those of the tool.
	agent := f.Dir() + "/fence_limits"
	n1.Exec("sh", "-c", `printf '#!/bin/sh\ncat; [ $(ulimit -t) != 999 ] && [ ! -e /proc/$$/fd/3 -a ! -e /proc/$$/fd/4 ]\n' >"$0"; chmod +x "$0"`, agent)
	f.configure("", "agent: "+agent+"\noptions {\npassword: hunter2\n}")
	want(append([]string{"sh", "-c", `ulimit -t 999; exec "$0" "$1"`}, check...), true, "n2: fence_limits")

	f.Start(2)
	f.awaitState(n1, n2, fence.Member)
	n1.Exec(installed(n1, "corosync-cfgtool"), "--replace", ipcmsg.FenceService)
	want(check, true, ": ok")
	n2.Exec("sh", "-c", "echo 'prefer: n2' >>/etc/corosync/fence.conf")
	want(check, false, "n2 has prefer 2, delay 10s")
}
