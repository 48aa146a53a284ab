package manual

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
)

// outputTimeout covers Pacemaker's first election on a busy machine.
const outputTimeout = 2 * time.Minute

// Shell runs a bash script as root on the named node, and returns its combined output.
type Shell func(node, script string) (string, error)

// Follow carries out the instructions under the given headings, in the order of the page. Without headings it follows the
// whole page. Each heading must have commands, and each sh block must name its nodes.
func (p *Page) Follow(t testing.TB, run Shell, sections ...string) {
	t.Helper()
	run = pasteInvitations(run)
	followed := map[string]bool{}
	for i, block := range p.Blocks {
		if block.Language != "sh" || len(sections) > 0 && !slices.Contains(sections, block.Section) {
			continue
		}
		t.Logf("%s, %s:\n%s", p.Path, block.Section, block.Text)
		followed[block.Section] = true
		if err := runBlock(run, block.Text, p.expectedOutput(i)); err != nil {
			t.Fatalf("%s, %s: %v", p.Path, block.Section, err)
		}
	}
	if len(followed) == 0 || len(followed) < len(sections) {
		t.Fatalf("%s: want commands under %q, found them under %v", p.Path, sections, followed)
	}
}

func (p *Page) expectedOutput(block int) string {
	if next := block + 1; next < len(p.Blocks) && p.Blocks[next].Language == "text" && p.Blocks[next].Section == p.Blocks[block].Section {
		return p.Blocks[next].Text
	}
	return ""
}

func runBlock(run Shell, script, want string) error {
	first, _, _ := strings.Cut(script, "\n")
	nodes, ok := strings.CutPrefix(first, "# On ")
	if !ok {
		return fmt.Errorf("the first line names no nodes: %q", first)
	}
	timeout := outputTimeout
	if want == "" {
		timeout = 0 // a command without expected output runs once
	}
	for node := range strings.SplitSeq(nodes, ", ") {
		var out string
		err := await.Poll(timeout, func() (err error) {
			out, err = run(node, "set -e -o pipefail\n"+script)
			return cmp.Or(err, hasLines(out, want))
		})
		if err != nil {
			return fmt.Errorf("%s: %w\n%s", node, errors.Unwrap(err), out)
		}
	}
	return nil
}

// hasLines checks that the lines of want occur in out, in that order and regardless of spacing.
func hasLines(out, want string) error {
	rest := strings.Split(out, "\n")
	for line := range strings.Lines(want) {
		at := slices.IndexFunc(rest, func(s string) bool { return slices.Equal(strings.Fields(s), strings.Fields(line)) })
		if at < 0 {
			return fmt.Errorf("the output lacks %q", line)
		}
		rest = rest[at+1:]
	}
	return nil
}
