//go:build system

package netns

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// withKernelFlag is a command that shows a program the kernel's FIPS flag. The rest of /proc/sys stays visible.
var withKernelFlag = []string{"unshare", "--mount", "/bin/sh", "-ec", `real=$(mktemp -d); mount --rbind /proc/sys "$real"
mount -t tmpfs none /proc/sys; ln -s "$real"/* /proc/sys; rm -f /proc/sys/crypto
mkdir /proc/sys/crypto; echo 1 >/proc/sys/crypto/fips_enabled; exec "$@"`, "-"}

func fipsOptions(daemons ...Daemon) Options {
	return Options{Nodes: len(daemons), Daemons: daemons, Transport: Knet, TokenMS: 10000, Totem: []KV{
		{Key: "crypto_cipher", Value: "aes256"}, {Key: "crypto_hash", Value: "sha256"}, {Key: "key", Value: strings.Repeat("k", 256)},
	}}
}

// Node 1 follows the kernel's flag, node 2 allows only approved algorithms, and node 3 is the C daemon.
func TestFIPSBesideC(t *testing.T) {
	t.Parallel()
	Need(t, "unshare", "mount")
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	c := New(t, fipsOptions(GoDaemon(t), GoDaemon(t), CDaemon()))
	startThrough(c.Node(1), append([]string{"/usr/bin/env"}, withKernelFlag...)...)
	startThrough(c.Node(2), "/usr/bin/env", "GODEBUG=fips140=only")
	c.UpAndFormed(patience)
	for _, n := range c.Nodes[:2] {
		if !strings.Contains(n.ReadLog(), "FIPS mode is on") {
			t.Errorf("%s is not in FIPS mode:\n%s", n.Name, n.ReadLog())
		}
		n.Exec(cfgtool, "--replace")
		if out := n.Exec("sh", "-c", "p=/proc/"+daemonPIDExpr+"; cat $p/comm $p/environ"); !strings.HasPrefix(out, "corosync\n") || !strings.Contains(out, "fips140=on") {
			t.Errorf("%s after a live upgrade: %q", n.Name, out)
		}
		n.Record(Load{Window: 100}).WaitDelivered(1000, patience)
	}
	c.WaitRing(patience)
}

// Go's cryptographic module can touch 32 MiB when it seeds its generator. That must not happen while the node is paused.
func TestFIPSDoesNotLengthenPause(t *testing.T) {
	t.Parallel()
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	counter := filepath.Join(t.TempDir(), "successor-counts page faults")
	if err := os.Link(BuildGo(t, "tests/netns/testdata/successor"), counter); err != nil {
		t.Fatal(err)
	}
	c := New(t, fipsOptions(GoDaemon(t), GoDaemon(t)))
	startThrough(c.Node(1), "/usr/bin/env", "GODEBUG=fips140=off")
	startThrough(c.Node(2), "/usr/bin/env", "GODEBUG=fips140=on")
	c.UpAndFormed(patience)
	pageFaults := func(n *Node) (count int) {
		out, _ := n.Try(cfgtool, "--replace", counter)
		_, reason, _ := strings.Cut(out, "failed: ")
		if _, err := fmt.Sscanf(reason, "%d page faults", &count); err != nil {
			t.Fatalf("%s: %v: %s", n.Name, err, out)
		}
		return count
	}
	off, on := pageFaults(c.Node(1)), pageFaults(c.Node(2))
	t.Logf("page faults during the pause: %d, and %d in FIPS mode", off, on)
	if on > 2*off {
		t.Error("FIPS mode more than doubles them")
	}
}

func TestFIPSRefusesHash(t *testing.T) {
	t.Parallel()
	Need(t, "unshare", "mount")
	cfgtool := BuildGo(t, "libcorosync-go/cmd/corosync-cfgtool")
	daemon := GoDaemon(t)
	c := New(t, fipsOptions(daemon))
	n := c.Node(1)
	startThrough(n, "/usr/bin/env", "GODEBUG=fips140=only")
	c.UpAndFormed(patience)
	const reason = "crypto_hash sha1 is not approved in FIPS mode"
	n.Exec("sed", "-i", "s/sha256/sha1/", "/etc/corosync/corosync.conf")
	if out, err := n.Try(cfgtool, "-R"); err == nil || !strings.Contains(out, reason) {
		t.Errorf("reload: %v: %s", err, out)
	}
	c.WaitRing(patience)
	for _, command := range [][]string{withKernelFlag, {"env", "GODEBUG=fips140=on"}, {"env", "GODEBUG=fips140=only"}} {
		if out, err := n.Try(append(command[:len(command):len(command)], daemon.Path, "-t")...); ExitCode(err) != 8 || !strings.Contains(out, reason) {
			t.Errorf("%v: %v: %s", command, err, out)
		}
	}
	// The administrator can overrule the kernel's flag.
	n.Exec(append(withKernelFlag[:len(withKernelFlag):len(withKernelFlag)], "env", "GODEBUG=fips140=off", daemon.Path, "-t")...)
}
