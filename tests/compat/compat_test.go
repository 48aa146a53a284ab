package compat

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

const baselines = "testdata/releases"

func TestMain(m *testing.M) { netns.Main(m) }

type surface struct {
	name    string
	extract func(*testing.T, *tree) []string
	// compare returns the changes from before to after that break users. after comes from the tree.
	compare func(t *testing.T, tr *tree, before, after []string) []string
	slow    bool // builds the libraries or the daemon
}

var surfaces = []surface{
	{name: "go-api", extract: goAPI, compare: incompatibleAPI},
	{name: "flags", extract: commandLines, compare: missing},
	{name: "config-keys", extract: configKeys, compare: missing},
	{name: "cmap-constants", extract: cmapConstants, compare: missing},
	{name: "json-fields", extract: jsonFields, compare: missing},
	{name: "metrics", extract: metrics, compare: missing},
	{name: "routes", extract: routes, compare: missing},
	{name: "packages", extract: packageNames, compare: missing},
	{name: "c-symbols", extract: cSymbols, compare: missing, slow: true},
	{name: "cmap-keys", extract: cmapKeys, compare: missing, slow: true},
}

// eachSurface runs f in a subtest for every surface of the tree.
func eachSurface(t *testing.T, tr *tree, f func(t *testing.T, s surface, entries []string)) {
	for _, s := range surfaces {
		t.Run(s.name, func(t *testing.T) {
			if s.slow {
				harness.Require(t, harness.System)
			}
			f(t, s, slices.Compact(slices.Sorted(slices.Values(s.extract(t, tr)))))
		})
	}
}

func missing(_ *testing.T, _ *tree, before, after []string) []string {
	var changes []string
	for _, entry := range without(before, after) {
		changes = append(changes, entry+": removed or changed")
	}
	return changes
}

func without(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) })
}

func releases(t *testing.T) []string {
	dirs, err := os.ReadDir(baselines)
	check(t, err)
	commits := release.All() // a deleted baseline must not pass
	for _, d := range dirs {
		if !slices.Contains(commits, d.Name()) {
			commits = append(commits, d.Name())
		}
	}
	return commits
}

func readEntries(t *testing.T, path string) []string {
	t.Helper()
	lines := strings.Split(harness.ReadFile(t, path), "\n")
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" || line[0] == '#' })
}

func (s surface) baseline(commit string) string {
	return filepath.Join(baselines, commit, s.name+".txt")
}

// knownBreaks returns the changes that were released before this check existed.
func (s surface) knownBreaks(t *testing.T, commit string) []string {
	var known []string
	if commit == release.First {
		for _, line := range readEntries(t, "testdata/known-breaks.txt") {
			if change, ok := strings.CutPrefix(line, s.name+": "); ok {
				known = append(known, change)
			}
		}
	}
	return known
}

func TestCompatible(t *testing.T) {
	head := workingTree(t)
	eachSurface(t, head, func(t *testing.T, s surface, entries []string) {
		for _, commit := range releases(t) {
			changes, known := s.compare(t, head, readEntries(t, s.baseline(commit)), entries), s.knownBreaks(t, commit)
			for _, change := range without(changes, known) {
				t.Errorf("incompatible with release %s: %s: %s", commit, s.name, change)
			}
			for _, change := range without(known, changes) {
				t.Errorf("no longer applies; remove it from known-breaks.txt and docs/compatibility.md: %s", change)
			}
		}
	})
}

func TestClientOfFirstRelease(t *testing.T) {
	workingTree(t).run(t, "go", "build", "./tests/compat/testdata/client")
}
