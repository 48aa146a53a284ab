package main

import (
	"log"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// The events come from the go command, so that a change of their format shows.
func TestVerdict(t *testing.T) {
	const sample = "tests/internal/verdict/testdata/sample"
	executable := harness.Build(t, "go", "test", "-c", "-o", harness.Out, "./"+sample) + "/sample.test"
	for _, c := range []struct {
		run, list, want string
		ok              bool
	}{
		{"Pass", "", "1 passed, 0 failed, 0 skipped", true},
		{"Nothing", "", "no test was selected, or all were skipped\n0 passed", false},
		{"Pass|Skip", "# comment\n\n.* TestSkip: needs a peer\r\n", "1 passed, 0 failed, 1 skipped", true},
		{"Pass|Skip", ".* TestSkip: needs a", "not on the list of skips: " + sample + " TestSkip: needs a peer", false},
		{"Pass|Skip", ".* TestOther: needs a peer", "1 failed", false},
		{"Pass|Fail", "", "SEED=7 " + harness.Command("./"+sample, "TestFail/7") + "\n1 passed, 1 failed", false},
		{"Pass|Fail", "", "wrong\nFAILED, repeat with", false},
		{"Pass|Exit", "", "last words", false},
	} {
		events, _ := harness.Try("env", "-u", "SEED", "-u", "FIRST", "go", "tool", "test2json", "-p", sample, executable, "-test.v=test2json", "-test.run", c.run)
		allowed, err := parseSkips(c.list)
		harness.Must(t, err)
		var text strings.Builder
		out := log.New(&text, "", 0)
		if ok := read(strings.NewReader(events), out).summarize(allowed, out); ok != c.ok || !strings.Contains(text.String(), c.want) {
			t.Errorf("%+v: got %v:\n%s", c, ok, &text)
		}
	}
}
