//go:build system

package capi

import (
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// TestSanitizers: programs that are built with a sanitizer work with the libraries, and it has nothing to say about them. The places of
// the heap are drawn at each start: hence the repetition.
func TestSanitizers(t *testing.T) {
	dir := needLibraries(t)
	t.Setenv("TSAN_OPTIONS", "atexit_sleep_ms=0")
	inProcessNode(t)
	many := harness.Pick(harness.Long, 5, 30)
	for _, compiler := range []string{"gcc", "clang"} {
		for _, s := range []struct {
			name, prog string
			modes      [][]string
			starts     int
		}{
			{"address", "fork", [][]string{{"cpg", "after"}, {"cmap", "before"}}, many},
			{"address", "hazards", [][]string{{"cancel"}, {"thread-exit"}, {"reenter"}, {"storm"}}, 1},
			{"undefined", "fork", [][]string{{"cpg", "after"}}, 1},
			{"thread", "fork", [][]string{{"cpg", "before"}}, many},
			{"thread", "hazards", [][]string{{"thread-exit"}, {"reenter"}}, 1},
		} {
			t.Run(compiler+" "+s.name+" "+s.prog, func(t *testing.T) {
				prog, err := compileWith(t, dir, s.prog, compiler, "-fsanitize="+s.name)
				if err != nil {
					t.Skipf("skip: %s without -fsanitize=%s: %.200v", compiler, s.name, err)
				}
				for _, mode := range s.modes {
					for range s.starts {
						well(t, dir, append([]string{prog}, mode...)...)
					}
				}
			})
		}
	}
}
