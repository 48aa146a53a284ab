//go:build vm

package vm

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/qemu"
)

// stepTimeout bounds a boot, a command or a wait. It detects hangs and is not a speed target.
const stepTimeout = 8 * time.Minute

// guest is a virtual machine with one CPU. It runs commands through testdata/guest/agent.
type guest struct {
	id          int
	dir         string // mounted at /host in the guest; survives a power cut
	image       image
	network     *network
	rootDisk    string
	sharedDisks []string

	*qemu.Machine          // nil before the first boot
	serial        *os.File // the host's end of /dev/virtio-ports/workload
	lastJob       int
}

func (g *guest) String() string          { return fmt.Sprintf("node%d", g.id) }
func (g *guest) address() string         { return fmt.Sprintf("10.98.0.%d", g.id) }
func (g *guest) path(name string) string { return filepath.Join(g.dir, name) }

// has reports whether the shared directory contains a file.
func (g *guest) has(name string) bool {
	_, err := os.Stat(g.path(name))
	return err == nil
}

// read returns a file of the shared directory, or "" if it does not exist yet.
func (g *guest) read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(g.path(name))
	if !errors.Is(err, fs.ErrNotExist) {
		must(t, err)
	}
	return string(data)
}

// write creates a file in the shared directory.
func (g *guest) write(t *testing.T, name, content string) {
	t.Helper()
	must(t, os.WriteFile(g.path(name), []byte(content), 0o644))
}

// run executes a bash script, which must succeed, and returns its output. The script can call the
// functions in testdata/guest/functions.sh.
func (g *guest) run(t *testing.T, script string) string {
	t.Helper()
	return g.finish(t, g.start(t, script))
}

func (g *guest) start(t *testing.T, script string) (job string) {
	t.Helper()
	g.checkAlive(t)
	g.lastJob++
	job = fmt.Sprintf("job%03d", g.lastJob)
	g.write(t, job, script)
	_, err := fmt.Fprintln(g.Stdin, job)
	must(t, err)
	return job
}

func (g *guest) finish(t *testing.T, job string) string {
	t.Helper()
	script, status := g.read(t, job), ""
	g.await(t, script, func() bool {
		status = strings.TrimSpace(g.read(t, job+".status"))
		return status != ""
	})
	out := strings.TrimSpace(g.read(t, job+".out"))
	if status != "0" {
		t.Fatalf("%s: %s: exit status %s\n%s", g, script, status, out)
	}
	return out
}

// await waits for a condition, during which the guest and its workloads must stay alive.
func (g *guest) await(t *testing.T, what string, done func() bool) {
	t.Helper()
	if !poll(stepTimeout, func() bool { g.checkAlive(t); return done() }) {
		t.Fatalf("%s: timeout after %v waiting for: %s", g, stepTimeout, what)
	}
}

func (g *guest) awaitFile(t *testing.T, name string) {
	t.Helper()
	g.await(t, "/host/"+name, func() bool { return g.has(name) })
}

func (g *guest) checkAlive(t *testing.T) {
	t.Helper()
	if g.IsOff() {
		t.Fatalf("%s reset or stopped unexpectedly", g)
	}
	if errs := g.read(t, "errors.log"); errs != "" {
		t.Fatalf("%s: a workload failed: %s", g, errs)
	}
}

// poll reports whether the condition became true within the limit.
func poll(limit time.Duration, done func() bool) bool {
	return await.Poll(limit, await.True("", done)) == nil
}

var must = harness.Must
