package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"io"
	"log"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

var (
	logLine  = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: (?:skip: )?(.*)`)
	testLine = regexp.MustCompile(`(?m)^ +\S+_test\.go:\d+: .{0,200}`)
	seedLine = regexp.MustCompile(`repeat with (SEED=\d+)`)
)

// id names a test, or a package if Test is empty.
type id struct{ Package, Test string }

type results struct {
	passed  int
	failed  []string            // commands
	skipped map[string][]string // tests by reason
	// excerpts repeats the failures' messages, because a CI system may keep only the end of the output.
	excerpts []string
}

func main() {
	skips := flag.String("skips", "", "fail on a skip that this `file` does not list")
	flag.Parse()
	log.SetFlags(0)
	list := []byte(".*")
	var err error
	if *skips != "" {
		if list, err = os.ReadFile(*skips); err != nil {
			log.Fatal(err)
		}
	}
	allowed, err := parseSkips(string(list))
	if err != nil {
		log.Fatalf("%s: %v", *skips, err)
	}
	out := log.New(os.Stdout, "", 0)
	if !read(os.Stdin, out).summarize(allowed, out) {
		os.Exit(1)
	}
}

// parseSkips reads lines that each match a whole "package test: reason".
func parseSkips(list string) (*regexp.Regexp, error) {
	var patterns []string
	for line := range strings.Lines(list) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			patterns = append(patterns, line)
		}
	}
	return regexp.Compile("^(" + strings.Join(patterns, "|") + ")$")
}

func read(in io.Reader, out *log.Logger) results {
	r, running, explained := results{skipped: map[string][]string{}}, map[id][]byte{}, map[id]bool{}
	fail := func(test id) {
		out.Printf("%s", running[test])
		if !explained[test] {
			r.excerpts = slices.Concat(r.excerpts, []string{test.Package + " " + test.Test + " failed:"}, excerpt(running[test]))
			r.failed = append(r.failed, strings.TrimSpace(lastMatch(seedLine, running[test])+" "+harness.Command("./"+test.Package, test.Test)))
		}
		for test.Test != "" { // its parents fail too
			test.Test = test.Test[:max(0, strings.LastIndex(test.Test, "/"))]
			explained[test] = true
		}
	}
	lines := bufio.NewReader(in)
	for line, err := lines.ReadBytes('\n'); err == nil; line, err = lines.ReadBytes('\n') {
		var e struct {
			id
			Action, Output string
		}
		if json.Unmarshal(line, &e) != nil {
			e.Action, e.Output = "build-output", string(line)
		}
		e.Package = strings.TrimPrefix(e.Package, "github.com/corosync-go/corosync/")
		switch {
		case e.Action == "build-output":
			out.Print(e.Output)
		case e.Action == "output" || e.Action == "start":
			running[e.id] = append(running[e.id], e.Output...)
			continue
		case e.Action == "fail":
			fail(e.id)
		case e.Action == "pass" && e.Test == "":
			if text := string(running[e.id]); !strings.Contains(text, "no tests to run") {
				out.Print(strings.Replace(text, "PASS\n", "", 1))
			}
		case e.Action == "pass":
			r.passed++
		case e.Action != "skip":
			continue
		case e.Test != "":
			reason := lastMatch(logLine, running[e.id])
			r.skipped[reason] = append(r.skipped[reason], e.Package+" "+e.Test)
		}
		delete(running, e.id)
	}
	for test, output := range running { // a timeout or a crash leaves no result
		if !strings.HasSuffix(string(output), "=== PAUSE "+test.Test+"\n") {
			fail(test)
		}
	}
	return r
}

// excerpt returns the last messages of a test, without the daemons' logs that follow them.
func excerpt(output []byte) []string {
	const maxLines = 20
	lines := testLine.FindAllString(string(output), -1)
	return lines[max(0, len(lines)-maxLines):]
}

func lastMatch(re *regexp.Regexp, text []byte) (last string) {
	for _, match := range re.FindAllSubmatch(text, -1) {
		last = string(match[1])
	}
	return last
}

func (r results) summarize(allowed *regexp.Regexp, out *log.Logger) (ok bool) {
	const maxNames = 3
	skipped, unlisted := 0, 0
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		tests := r.skipped[reason]
		skipped += len(tests)
		out.Printf("skipped %d: %s (such as %s)", len(tests), reason, strings.Join(tests[:min(len(tests), maxNames)], ", "))
		for _, test := range tests {
			if !allowed.MatchString(test + ": " + reason) {
				out.Printf("FAILED, not on the list of skips: %s: %s", test, reason)
				unlisted++
			}
		}
	}
	for _, line := range r.excerpts {
		out.Print(line)
	}
	for _, command := range r.failed {
		out.Print("FAILED, repeat with: ", command)
	}
	if r.passed+len(r.failed) == 0 {
		out.Print("FAILED: no test was selected, or all were skipped")
	}
	out.Printf("%d passed, %d failed, %d skipped", r.passed, len(r.failed)+unlisted, skipped-unlisted)
	return r.passed > 0 && len(r.failed)+unlisted == 0
}
