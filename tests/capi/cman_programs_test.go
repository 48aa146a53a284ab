//go:build system

package capi

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// cmanProgram returns the path of an unmodified program of Red Hat Cluster Suite 3, or skips the test.
func cmanProgram(t *testing.T, name string) string {
	t.Helper()
	dir := harness.Peer(t, "cman")
	return filepath.Join(dir, name)
}

func (c *cmanCluster) withLibraries(argv ...string) []string {
	return append([]string{"env", "LD_LIBRARY_PATH=" + c.libraries}, argv...)
}

// tool repeats a command of cman_tool until its output has a match for each of the lines. Any spaces match each other.
func (c *cmanCluster) tool(id int, command string, lines ...string) {
	c.t.Helper()
	argv := c.withLibraries(append([]string{cmanProgram(c.t, "cman_tool")}, strings.Fields(c.withAddresses(command))...)...)
	c.Eventually(cmanPatience, func() error {
		out, err := c.Node(id).Try(argv...)
		if err != nil {
			return fmt.Errorf("n%d: cman_tool %s: %w\n%s", id, command, err, out)
		}
		for _, line := range lines {
			if !regexp.MustCompile(`(?m)^ *` + strings.ReplaceAll(c.withAddresses(line), " ", " +") + ` *$`).MatchString(out) {
				return fmt.Errorf("n%d: cman_tool %s prints no line %q:\n%s", id, command, line, out)
			}
		}
		c.t.Logf("n%d: cman_tool %s\n%s", id, command, out)
		return nil
	})
}

func TestCmanTool(t *testing.T) {
	cmanProgram(t, "cman_tool")
	t.Parallel()
	c := newCmanCluster(t, 3, "")
	c.UpAndFormed(cmanPatience)
	c.tool(2, "status", "Version: 6.2.0", "Config Version: 7", "Cluster Name: alpha", "Cluster Id: 3169", "Membership state: Cluster-Member",
		"Nodes: 3", "Expected votes: 3", "Total votes: 3", "Node votes: 1", "Quorum: 2", `Active subsystems: \d+`, "Node name: @2",
		"Node ID: 2", "Node addresses: @2 @2b")
	c.tool(1, "nodes", "1 M 1 @1", "2 M 1 @2", "3 M 1 @3")
	c.tool(1, "nodes -F id,type,votes,state,addr", "3 M 1 Member @3,@3b")
	c.tool(1, "version", "6.2.0 config 7")
	c.tool(1, "kill -n @3")
	c.tool(1, "nodes", "2 M 1 @2", "3 X 1 @3")
	c.tool(2, "leave")
	c.tool(1, "status", "Nodes: 1", "Total votes: 1", "Quorum: 2 Activity blocked")
	c.tool(1, "expected -e 1")
	c.tool(1, "status", "Expected votes: 1", "Quorum: 1")
}

// quorumDisk returns a new loop device with a qdisk label. qdiskd cannot use a plain file.
func quorumDisk(t *testing.T) string {
	t.Helper()
	mkqdisk := cmanProgram(t, "mkqdisk")
	netns.Need(t, "losetup", "setpriv")
	file := filepath.Join(t.TempDir(), "disk")
	if err := os.WriteFile(file, make([]byte, 1<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "losetup", "--find", "--show", file).CombinedOutput()
	if err != nil {
		t.Skipf("skip: no loop device: %v: %s", err, out)
	}
	path := strings.TrimSpace(string(out))
	// While it is open, detaching only marks the device. It then goes away with this process at the latest.
	device, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = device.Close() })
	if out, err := exec.CommandContext(t.Context(), "losetup", "--detach", path).CombinedOutput(); err != nil {
		t.Fatalf("losetup: %v\n%s", err, out)
	}
	label := exec.CommandContext(t.Context(), mkqdisk, "-c", path, "-l", "alpha")
	label.Env, label.Stdin = append(os.Environ(), "LD_LIBRARY_PATH="+needLibraries(t)), strings.NewReader("y\n")
	if out, err := label.CombinedOutput(); err != nil {
		t.Fatalf("mkqdisk: %v\n%s", err, out)
	}
	return path
}

// quorumd opens the element. It names the device, because with a label qdiskd would read every disk of the machine.
func quorumd(disk string) string {
	return fmt.Sprintf(`<quorumd device=%q interval="1" tko="4" reboot="0" scheduler="other">`, disk)
}

// qdiskd runs without the right to reboot, which it would do after an eviction even with reboot="0".
func (c *cmanCluster) qdiskd(id int) {
	c.t.Helper()
	c.Node(id).Spawn("qdiskd", c.withLibraries("setpriv", "--bounding-set", "-sys_boot", cmanProgram(c.t, "qdiskd"), "-f", "-d")...)
}

// The last of three nodes stays quorate with the disk, until its second heuristic fails.
func TestQdiskd(t *testing.T) {
	disk := quorumDisk(t)
	t.Parallel()
	elements := `<totem token="12000"/>` + quorumd(disk) +
		`<heuristic program="true" interval="1" tko="1"/><heuristic program="test ! -e /run/failed" interval="1" tko="1"/></quorumd>`
	c := newCmanCluster(t, 3, elements)
	c.UpAndFormed(cmanPatience)
	c.tool(1, "status", "Expected votes: 5", "Total votes: 3", "Quorum: 3")
	for id := 1; id <= 3; id++ {
		c.qdiskd(id)
	}
	for id := 1; id <= 3; id++ {
		c.tool(id, "status", "Quorum device votes: 2", "Total votes: 5", "Ports Bound: 178")
	}
	c.tool(1, "nodes", "0 M 0 "+disk, "3 M 1 @3")

	c.configure(8, strings.Replace(elements, "<quorumd ", `<quorumd votes="3" `, 1))
	c.client(1, "admin").want("reload", "0")
	c.tool(1, "status", "Config Version: 8", "Quorum device votes: 3", "Expected votes: 6", "Total votes: 6")

	observer := c.client(1, "init")
	observer.want("notify 1", "0")
	c.tool(3, "leave")
	observer.events("STATECHANGE 1")
	c.Node(2).PowerOff()
	observer.events("STATECHANGE 1")
	c.tool(1, "status", "Nodes: 1", "Total votes: 4", "Quorum: 4")
	c.Node(1).Exec("touch", "/run/failed")
	observer.events("STATECHANGE 0")
	c.tool(1, "status", "Total votes: 1", "Quorum: 4 Activity blocked")
}

// With two nodes and no heuristics, only qdiskd's master has the vote. The other node takes it over before the token times out.
func TestQdiskdMasterWins(t *testing.T) {
	disk := quorumDisk(t)
	t.Parallel()
	c := newCmanCluster(t, 2, `<totem token="12000"/>`+quorumd(disk)+"</quorumd>")
	c.UpAndFormed(cmanPatience)
	c.qdiskd(1)
	c.tool(1, "status", "Quorum device votes: 1", "Total votes: 3")
	c.qdiskd(2)
	c.tool(2, "status", "Quorum device votes: 0", "Total votes: 2")

	observer := c.client(2, "init")
	observer.want("notify 1", "0")
	c.Node(1).PowerOff()
	observer.events("STATECHANGE 1")
	c.tool(2, "status", "Nodes: 1", "Quorum device votes: 1", "Total votes: 2", "Quorum: 2")
}
