//go:build timing

package bench

import (
	"fmt"
	"io"
	"net"
	"regexp"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestDelayLocks measures a POSIX lock of dlm_controld that two nodes take in turn, beside the C daemon.
func TestDelayLocks(t *testing.T) {
	s := delaySettings(t)
	harness.Require(t, harness.Root, "dlm_controld", "dlm_tool", "gcc")
	tab := table{peer: upstreamVersions() + ". dlm_controld " + version("dlm_controld", "-V")}
	locks := measurement{"lock and unlock", func(t *testing.T, p pair, name string) {
		samples := inTurn(s, p, func(c *netns.Cluster) (samples []float64) {
			for end := time.Now().Add(s.length); samples == nil || time.Now().Before(end); {
				n, began := c.Node(1+len(samples)%2*2), time.Now()
				plock(t, n, "wr")
				plock(t, n, "unlock")
				samples = append(samples, time.Since(began).Seconds()*1000)
			}
			return samples
		})
		tab.addMedian(name, samples, sameMedian)
		tab.addTail(name, samples, sameTail)
	}}
	for _, top := range []topology{threeNodes, twoSites} {
		tab.on(t, s, top, func(t *testing.T) pair {
			p := top.beside(t, s, netns.CDaemon())
			for _, c := range p {
				startDLM(t, c)
			}
			return p
		}, locks)
	}
	tab.report(t, s)
}

// startDLM joins all nodes to a lockspace. The mocks of tests/interop replace the kernel's DLM, which only relays POSIX locks.
func startDLM(t *testing.T, c *netns.Cluster) {
	const mockFiles = `mount -t tmpfs tmpfs /sys/kernel; mkdir -p /sys/kernel/config/dlm /sys/kernel/dlm
printf '57 dlm-control\n56 dlm-monitor\n55 dlm_plock\n' >/run/misc; mount --bind /run/misc /proc/misc`
	kernel := netns.BuildGo(t, "tests/interop/testdata/dlmkernel")
	preload := harness.Build(t, "gcc", "-O1", "-shared", "-fPIC", "-o", harness.Out+"/dlm.so", "tests/interop/testdata/dlm/standin.c", "-ldl") + "/dlm.so"
	awaitOutput := func(n *netns.Node, want string, argv ...string) {
		c.Eventually(formTimeout, func() error {
			if out, _ := n.Try(argv...); !regexp.MustCompile(want).MatchString(out) {
				return fmt.Errorf("%s: %v printed %q, want %q", n.Name, argv, out, want)
			}
			return nil
		})
	}
	for _, n := range c.Nodes {
		n.Exec("sh", "-ec", mockFiles)
		n.Spawn("kernel", kernel, "serve")
		awaitOutput(n, "dlm_kernel", "ls", "/run")
		n.Spawn("dlm_controld", "env", "LD_PRELOAD="+preload, "STANDIN_PLOCK=/run/dlm_plock",
			"dlm_controld", "--foreground", "--protocol", "tcp", "--enable_fencing", "0")
		awaitOutput(n, `daemon run 3\.`, "dlm_tool", "dump")
	}
	for _, n := range c.Nodes {
		n.Exec(kernel, "join", "bench")
	}
	for _, n := range c.Nodes {
		awaitOutput(n, fmt.Sprintf(`(?s)flags +0x00000000 .*\nmembers( +\d+){%d}\s*$`, len(c.Nodes)), "dlm_tool", "ls")
	}
}

// plock sends a request to the node's mock kernel, without the cost of starting a process.
func plock(t *testing.T, n *netns.Node, operation string) {
	conn, err := net.Dial("unix", fmt.Sprintf("/proc/%d/root/run/dlm_kernel", n.InitPID()))
	harness.Must(t, err)
	defer func() { _ = conn.Close() }()
	_, err = fmt.Fprintln(conn, operation, "bench 1 1 0 99") // lockspace, inode, owner and range
	harness.Must(t, err)
	if response, err := io.ReadAll(conn); err != nil || string(response) != "granted\n" {
		t.Fatalf("%s: %s: %q, %v", n.Name, operation, response, err)
	}
}
