//go:build cluster

package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/internal/manual"
	"github.com/corosync-go/corosync/tests/netns"
)

const installCommand = `sudo env "PATH=$PATH" make install`

// dryRuns are the README's commands that run as "make --dry-run", which fails if the target does not exist.
// All other commands run as they are written.
var dryRuns = map[string]struct {
	reason string
	always bool // also with -tags long
}{
	"make":         {reason: "it is slow; -tags long runs it"},
	"make demo":    {reason: "it is slow; -tags long runs it"},
	installCommand: {reason: "it is slow; -tags long runs it"},
	"make check":   {reason: "it repeats other tests", always: true},
	"make test":    {reason: "it includes this test", always: true},
}

// readmeCommands returns the lines of the README's code blocks without their comments. Go blocks are left to TestReadmeImports.
func readmeCommands(t *testing.T) []string {
	t.Helper()
	var commands []string
	for _, block := range manual.Read(t, root+"/README.md").Blocks {
		if block.Language == "go" {
			continue
		}
		for line := range strings.Lines(block.Text) {
			command, _, _ := strings.Cut(line, " #")
			commands = append(commands, strings.TrimSpace(command))
		}
	}
	return commands
}

// copyTree returns a copy of the source, so that commands leave the working tree alone.
func copyTree(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, path := range sourceFiles(t, root) {
		data, err := os.ReadFile(path)
		must(t, err)
		target := filepath.Join(dir, strings.TrimPrefix(path, root))
		must(t, os.MkdirAll(filepath.Dir(target), 0o755))
		must(t, os.WriteFile(target, data, 0o755))
	}
	return dir
}

func TestReadmeCommands(t *testing.T) {
	t.Parallel()
	netns.Need(t, "make", "gcc")
	node := netns.New(t, netns.Options{Daemon: netns.GoDaemon(t)}).Node(1)
	tree, destdir, runtimeDir := copyTree(t), t.TempDir(), t.TempDir()
	must(t, os.Chmod(runtimeDir, 0o700)) // corosync-lab requires that
	long := harness.Has(harness.Long)
	if !long {
		installPrograms(t, tree+"/build", "daemon/cmd/corosync", "daemon/cmd/corosync-lab")
	}

	outputs := map[string]string{}
	for _, command := range readmeCommands(t) {
		makeFlags := ""
		if rule, ok := dryRuns[command]; ok && (rule.always || !long) {
			t.Logf("%s: dry run only, because %s", command, rule.reason)
			makeFlags = "--dry-run"
		}
		env := []string{"TREE=" + tree, "DESTDIR=" + destdir, "XDG_RUNTIME_DIR=" + runtimeDir, "MAKEFLAGS=" + makeFlags}
		out, err := runShell(node, env, `cd "$TREE" && `+command)
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		outputs[command] = out
	}

	for command := range dryRuns {
		if _, ok := outputs[command]; !ok {
			t.Errorf("the README no longer has %q", command)
		}
	}
	status := outputs["build/corosync-lab status"]
	for _, want := range []string{`(?m)^1 .* 1 2 +no\b`, `(?m)^3 .* 3 4 5 +yes\b`} {
		if !regexp.MustCompile(want).MatchString(status) {
			t.Errorf("only the majority should keep quorum, but %q does not match:\n%s", want, status)
		}
	}
	if long {
		node.Exec(destdir+"/usr/sbin/corosync", "-v")
	}
}

func TestReadmeImports(t *testing.T) {
	t.Parallel()
	args := []string{"list"}
	for _, block := range manual.Read(t, root+"/README.md").Blocks {
		for _, match := range regexp.MustCompile(`import "(.*)"`).FindAllStringSubmatch(block.Text, -1) {
			args = append(args, match[1])
		}
	}
	if len(args) == 1 {
		t.Fatal("the README has no import path")
	}
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		t.Errorf("go %v: %v\n%s", args, err, out)
	}
}
