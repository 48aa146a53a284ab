package main

import (
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// The patches were tested on these. docs/c-libraries.md says how to add one.
var (
	knownReleases      = []string{"go1.27"}
	knownArchitectures = []string{"amd64", "arm64", "ppc64le", "s390x"}
)

// patch is a change to the runtime that a real client needs.
type patch struct {
	why   string
	test  string // in tests/capi; TestRuntimeChanges checks that it fails without the patch
	edits []edit
}

// edit replaces text in a file of package runtime.
type edit struct {
	file string
	from string // regular expression
	to   string
	many bool // it may match more than once
}

var patches = []patch{
	// Pacemaker and libqb handle crashes themselves, and Pacemaker waits for SIGCHLD on a signalfd.
	{"the runtime installs no signal handler", "TestHazards/hazards_handlers", []edit{
		{file: "sigtab_linux_generic.go", from: `\{[^{},]+, "`, to: `{0, "`, many: true},
	}},
	{"threads keep their signal mask, and get no alternate stack", "TestHazards/hazards_handlers", []edit{
		{file: "signal_unix.go", from: `func minitSignals\(\) \{`, to: "func minitSignals() {}\n\nfunc hostMinitSignals() {"},
	}},

	// pcs and crmsh parse what Pacemaker's tools print, and GODEBUG would make the runtime print too.
	{"the runtime ignores the environment", "TestHostEnvironment", []edit{
		{file: "env_posix.go", from: `func gogetenv\(key string\) string \{`,
			to: "func gogetenv(key string) string {\n\tif key == \"GOMAXPROCS\" {\n\t\treturn \"1\"\n\t}\n\treturn \"\"\n}\n\nfunc hostgetenv(key string) string {"},
		{file: "proc.go", from: `func getGodebugEarly\(\) \(string, bool\) \{`,
			to: "func getGodebugEarly() (string, bool) { return \"\", true }\n\nfunc hostGodebugEarly() (string, bool) {"},
	}},

	// sbd and dlm_controld are real-time. sched_yield never gives the CPU to a lower priority, so they would spin on a
	// thread that they have preempted.
	{"a thread that waits for another one sleeps instead of yielding", "TestMixedPrioritiesOnOneCPU", []edit{
		{file: "proc.go", from: `\bosyield\(\)`, to: "usleep(20)", many: true},
		{file: "proc.go", from: `\bosyield_no_g\(\)`, to: "usleep_no_g(20)", many: true},
		{file: "preempt.go", from: `\bosyield\(\)`, to: "usleep(20)", many: true},
	}},

	// sbd locks its memory, so all that is mapped becomes resident. A heap of a few megabytes needs neither arenas of
	// 64 MB nor tables for 2^48 bytes.
	{"heap arenas have 4 MB", "TestHazards/resources_l", []edit{
		{file: "malloc.go", from: `\tlogHeapArenaBytes = .*`, to: "\tlogHeapArenaBytes = 2 + 20"},
	}},
	{"the heap lies in the lowest 64 GB", "TestHazards/resources_l", []edit{
		{file: "malloc.go", from: `\theapAddrBits = .*`, to: "\theapAddrBits = 36"},
		{file: "malloc.go", from: `\tarenaBaseOffset = .*`, to: "\tarenaBaseOffset = 0"},
	}},
	{"the heap finds room there beside AddressSanitizer", "TestSanitizers", []edit{
		{file: "malloc.go", from: `\t\tfor i := 0x7f; i >= 0; i-- \{\n`, to: lastHints + "\t\tfor i := 0x7f; i >= 0; i-- {\n"},
	}},
}

// lastHints are addresses for the heap from 1 GB on, above the text and the break of a program. Hints are tried in
// reverse order.
const lastHints = `		for p := uintptr(0x7c000000); p >= 0x40000000; p -= 0x4000000 {
			hint := (*arenaHint)(mheap_.arenaHintAlloc.alloc())
			hint.addr = p
			hint.next, mheap_.arenaHints = mheap_.arenaHints, hint
		}
`

// checkKnown returns an error unless the patches were tested with the toolchain's release and target.
func checkKnown(t toolchain) error {
	if !slices.Contains(knownReleases, version.Lang(t.release())) {
		return fmt.Errorf("the runtime patches are untested with %s", t.GOVERSION)
	}
	if !slices.Contains(knownArchitectures, t.GOARCH) {
		return fmt.Errorf("the runtime patches are untested on %s", t.GOARCH)
	}
	return nil
}

// patchRuntime returns the patched text of the files of package runtime, by name.
func patchRuntime(goroot string, patches []patch) (map[string]string, error) {
	texts := map[string]string{}
	for _, p := range patches {
		for _, e := range p.edits {
			text, ok := texts[e.file]
			if !ok {
				b, err := os.ReadFile(filepath.Join(goroot, "src", "runtime", e.file))
				if err != nil {
					return nil, err
				}
				text = string(b)
			}
			from := regexp.MustCompile(e.from)
			if n := len(from.FindAllStringIndex(text, -1)); n == 0 || n > 1 && !e.many {
				return nil, fmt.Errorf("the patch %q does not apply: runtime/%s has %d matches of %q", p.why, e.file, n, e.from)
			}
			texts[e.file] = from.ReplaceAllLiteralString(text, e.to)
		}
	}
	return texts, nil
}
