//go:build cluster

package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/manual"
	"github.com/corosync-go/corosync/tests/netns"
)

// firstClient writes the first code block of a page to a file, and returns its path.
func firstClient(t *testing.T, page, file string) string {
	path := filepath.Join(t.TempDir(), file)
	must(t, os.WriteFile(path, []byte(manual.Read(t, root+"/docs/"+page).Blocks[0].Text), 0o644))
	return path
}

func TestGoExample(t *testing.T) {
	t.Parallel()
	c := netns.New(t, netns.Options{Daemon: netns.GoDaemon(t)})
	source := firstClient(t, "go-api.md", "chat.go")
	harness.Run(t, "go", "build", "-o", source+".bin", source)
	c.UpAndFormed(time.Minute)
	client := c.Node(1).Spawn("chat", source+".bin")
	c.Eventually(time.Minute, func() error {
		if out := client.Output(); !strings.Contains(out, "node 1: hello\n") {
			return fmt.Errorf("the example printed %q", out)
		}
		return nil
	})
}

func TestCExampleCompiles(t *testing.T) {
	t.Parallel()
	netns.Need(t, "gcc")
	harness.Run(t, "gcc", "-Wall", "-Werror", "-fsyntax-only", "-I"+root+"/include", firstClient(t, "c-api.md", "chat.c"))
}
