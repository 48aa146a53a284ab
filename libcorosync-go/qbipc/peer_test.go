package qbipc

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/vishvananda/netlink"
)

// TestMain removes what buildPeer made.
func TestMain(m *testing.M) {
	code := m.Run()
	if peerDir != "" {
		_ = os.RemoveAll(peerDir)
	}
	os.Exit(code)
}

// qbpeer is the C peer on the installed libqb, built once. A test that runs itself again passes it on.
func qbpeer(t testing.TB) string {
	t.Helper()
	if path := os.Getenv("QBIPC_PEER"); path != "" {
		return path
	}
	if _, err := os.Stat("/usr/include/qb/qbipcc.h"); err != nil {
		t.Skip("libqb-dev is not installed")
	}
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("no C compiler")
	}
	path, err := buildPeer()
	if err != nil {
		t.Fatal(err)
	}
	_ = os.Setenv("QBIPC_PEER", path)
	return path
}

var peerDir string

var buildPeer = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "qbpeer")
	if err != nil {
		return "", err
	}
	peerDir = dir
	if err := os.Chmod(dir, 0o755); err != nil { // other users run it too
		return "", err
	}
	out := filepath.Join(dir, "qbpeer")
	if b, err := exec.Command("gcc", "-O2", "-o", out, "testdata/qbpeer.c", "-lqb").CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, b)
	}
	return out, nil
})

// startPeer runs the C echo server and waits until it listens.
func startPeer(t testing.TB, transport string) (service string, cmd *exec.Cmd) {
	t.Helper()
	service = fmt.Sprintf("goc%d-%d", os.Getpid(), hostNumber.Add(1))
	cmd = exec.Command(qbpeer(t), "server", service, transport)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { kill(cmd) })
	if line, err := bufio.NewReader(out).ReadString('\n'); line != "READY\n" {
		t.Fatal(line, err)
	}
	return service, cmd
}

// kill ends a server and removes what it could not.
func kill(cmd *exec.Cmd) {
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	left, _ := filepath.Glob(fmt.Sprintf("/dev/shm/qb-%d-*", cmd.Process.Pid))
	for _, dir := range left {
		_ = os.RemoveAll(dir)
	}
}

// inNamespace runs the calling test again, alone in network and mount namespaces of its own, with empty /dev/shm and
// /run. It returns true inside.
func inNamespace(t *testing.T) bool {
	t.Helper()
	if os.Getenv("QBIPC_INSIDE") == t.Name() {
		if err := netlink.LinkSetUp(&netlink.Device{LinkAttrs: netlink.LinkAttrs{Name: "lo"}}); err != nil {
			t.Fatal(err)
		}
		return true
	}
	args := []string{"--net", "--mount", "--propagation", "private"}
	if os.Getuid() != 0 {
		args = append(args, "--user", "--map-root-user")
	}
	if err := exec.Command("unshare", append(args, "true")...).Run(); err != nil {
		t.Skip("no namespaces: ", err)
	}
	cmd := exec.Command("unshare", append(args, "sh", "-c",
		"mount -t tmpfs none /dev/shm && mount -t tmpfs none /run && exec \"$@\"", "sh",
		os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=50s")...)
	cmd.Env = append(os.Environ(), "QBIPC_INSIDE="+t.Name())
	out, err := cmd.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name())) {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}
