package compat

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

const baselines = "testdata/releases"

var record = flag.String("record", "", "make TestBaselines write the baseline of this `commit`")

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
				skipIfShort(t)
			}
			f(t, s, slices.Compact(slices.Sorted(slices.Values(s.extract(t, tr)))))
		})
	}
}

func skipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("skip: builds the daemon or the C libraries (-short)")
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
	lines := strings.Split(readFile(t, path), "\n")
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

// TestBaselines derives the baselines from the history again, so that editing one cannot hide a break.
func TestBaselines(t *testing.T) {
	skipIfShort(t)
	if *record != "" {
		recordBaseline(t, *record)
		return
	}
	for _, commit := range releases(t) {
		t.Run(commit, func(t *testing.T) {
			if commit != release.Latest && os.Getenv("COROSYNC_LONG_TESTS") == "" {
				t.Skip("skip: rebuilding an older release needs COROSYNC_LONG_TESTS=1")
			}
			tr := &tree{dir: release.Source(t, commit), released: true}
			eachSurface(t, tr, func(t *testing.T, s surface, entries []string) {
				stored := readEntries(t, s.baseline(commit))
				if diff := append(s.compare(t, tr, entries, stored), s.compare(t, tr, stored, entries)...); len(diff) > 0 {
					t.Errorf("%s does not match the release; run make compat-baseline RELEASE=%s\n%s",
						s.baseline(commit), commit, strings.Join(diff, "\n"))
				}
			})
		})
	}
}

// recordBaseline writes all surfaces of a commit, or none.
func recordBaseline(t *testing.T, commit string) {
	files := map[string][]string{}
	t.Run(commit, func(t *testing.T) {
		eachSurface(t, &tree{dir: release.Source(t, commit), released: true}, func(_ *testing.T, s surface, entries []string) {
			files[s.baseline(commit)] = entries
		})
	})
	if t.Failed() || len(files) != len(surfaces) {
		t.Fatalf("nothing recorded: only %d of %d surfaces could be extracted", len(files), len(surfaces))
	}
	check(t, os.MkdirAll(filepath.Join(baselines, commit), 0o755))
	header := fmt.Sprintf("# Generated by make compat-baseline RELEASE=%s. Do not edit.", commit)
	for path, entries := range files {
		check(t, os.WriteFile(path, []byte(strings.Join(slices.Insert(entries, 0, header), "\n")+"\n"), 0o644))
	}
}

func TestClientOfFirstRelease(t *testing.T) {
	workingTree(t).run(t, "go", "build", "./tests/compat/testdata/client")
}
