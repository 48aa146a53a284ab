package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// change is something that the runtime must do otherwise. tests/capi has a test that fails without it: TestRuntimeChanges leaves out
// one after the other.
type change struct {
	why   string
	test  string
	edits []edit
}

// edit is one replacement in a file of the runtime.
type edit struct {
	file string // below GOROOT/src; ARCH stands for the architecture that the library is for
	from string // regular expression
	to   string
	n    int // how often it must match; 0: at least once
}

var changes = []change{
	{"signals belong to the program: no handler is installed or changed, none is unblocked in a thread", "TestHazards/hazards_handlers", []edit{
		{file: "runtime/sigtab_linux_generic.go", from: `\{[^{},]+, "`, to: `{0, "`},
	}},
	{"threads of the program keep their signal mask and have no alternate stack that they did not ask for", "TestHazards/hazards_handlers", []edit{
		{"runtime/signal_unix.go", `func minitSignals\(\) \{`, "func minitSignals() {}\n\nfunc hostMinitSignals() {", 1},
	}},
	{"GODEBUG, GOGC, GOMAXPROCS and the like of the program's environment are not meant for us", "TestHostEnvironment", []edit{
		{"runtime/env_posix.go", `func gogetenv\(key string\) string \{`,
			"func gogetenv(key string) string {\n\tif key == \"GOMAXPROCS\" {\n\t\treturn \"1\"\n\t}\n\treturn \"\"\n}\n\nfunc hostgetenv(key string) string {", 1},
		// GODEBUG is read once more before.
		{"runtime/proc.go", `func getGodebugEarly\(\) \(string, bool\) \{`,
			"func getGodebugEarly() (string, bool) { return \"\", true }\n\nfunc hostGodebugEarly() (string, bool) {", 1},
	}},
	{"the program's limit of open files is not raised", "TestHazards/resources_open-files", []edit{
		{"syscall/rlimit.go", `func init\(\) \{`, "func raiseLimit() {", 1},
	}},

	// glibc reads /proc/self/maps for the answer, which in a large program takes long, and calls malloc.
	{"threads that come in are not asked for their stacks", "TestHazards/resources_l", []edit{
		{"runtime/cgo/gcc_stack_unix.c", `#if defined\(__GLIBC__\) \|\| `, "#if 0 && ", 1},                                                // the runtime then counts on 32 kB
		{"runtime/cgo/gcc_libinit.c", `\tg->stacklo = \*pbounds;`, "\tg->stacklo = (uintptr)__builtin_frame_address(0) - 192 * 1024;", 1}, // of 256
	}},

	// Threads that a program did not start are seen: in its task list, by debuggers, by limits of processes. One remains, which the
	// C side starts and whose failure is an error. Calls of the core are short and one at a time is enough, so there is one processor,
	// given back at the end of each call: nobody has to watch for those that were not.
	{"there is one thread, and the loader starts it", "TestHazards/hazards_threads", []edit{
		// No thread watches.
		{"runtime/proc.go", `const haveSysmon = GOARCH != "wasm"`, "const haveSysmon = false", 1},
		// The first thread runs all goroutines from the beginning, and is not let go.
		{"runtime/proc.go", `\tlockOSThread\(\)\n\n\tif mp != &m0 \{`, "\tif mp != &m0 {", 1},
		{"runtime/proc.go", `\tneedUnlock := true\n`, "\tneedUnlock := false\n", 1},
		{"runtime/proc.go", `\tneedUnlock = false\n\tunlockOSThread\(\)\n`, "", 1},
		// A call that ends gives the processor back, so that the next need not wait for a retake: to whoever has work, else to the idle
		// ones, without waking anybody.
		{"runtime/cgocall.go", `\treentersyscall\(savedpc, uintptr\(savedsp\), uintptr\(savedbp\)\)\n`,
			"\treentersyscall(savedpc, uintptr(savedsp), uintptr(savedbp))\n\tsystemstack(hostGiveBack)\n" +
				"\tsave(savedpc, uintptr(savedsp), uintptr(savedbp))\n", 1},
		{"runtime/proc.go", `//go:nowritebarrierrec\nfunc handoffp\(pp \*p\) \{`,
			"//go:nowritebarrierrec\n" + giveBack + "\n//go:nowritebarrierrec\nfunc handoffp(pp *p) {", 0},
		// The library loads without a thread, which the loader starts; it is small.
		{"runtime/cgo/gcc_libinit.c", `(?s)void\nx_cgo_sys_thread_create\(.*?\n\}\n`, startRuntime, 1},
		// No thread starts others, as there are none.
		{"runtime/proc.go", `func startTemplateThread\(\) \{`, "func startTemplateThread() {}\n\nfunc hostTemplateThread() {", 1},
		// No thread is started where the one is about to sleep: it is given the processor, and takes it.
		{"runtime/proc.go", `\tnmp := mget\(\)\n\tif nmp == nil \{\n`, "\tnmp := mget()\n\tif nmp == nil {\n" + handOver, 1},
		{"runtime/proc.go", `\tlock\(&sched\.lock\)\n\tmput\(gp\.m\)\n`, takeOver + "\tmput(gp.m)\n", 1},
	}},

	// The host program chooses the priorities of its threads. sched_yield never gives the CPU to a lower one, so a real-time caller
	// would spin forever on a thread that it has preempted.
	{"a thread that waits for another one sleeps instead of yielding", "TestMixedPrioritiesOnOneCPU", []edit{
		{file: "runtime/proc.go", from: `\bosyield\(\)`, to: "usleep(20)"},
		{file: "runtime/proc.go", from: `\bosyield_no_g\(\)`, to: "usleep_no_g(20)"},
		{file: "runtime/preempt.go", from: `\bosyield\(\)`, to: "usleep(20)"},
	}},

	// Programs that lock their memory pay for all that is mapped, and account for all that is reserved. A heap of a
	// few megabytes does not need arenas of 64, nor tables for 2^48 bytes.
	{"arenas of the heap have 4 MB", "TestHazards/resources_l", []edit{
		{"runtime/malloc.go", `\tlogHeapArenaBytes = .*`, "\tlogHeapArenaBytes = 2 + 20", 1},
	}},
	{"the heap lies in the lowest 64 GB, so its tables are small", "TestHazards/resources_l", []edit{
		{"runtime/malloc.go", `\theapAddrBits = .*`, "\theapAddrBits = 36*_64bit + 32*(1-_64bit)", 1},
		{"runtime/malloc.go", `\tarenaBaseOffset = .*`, "\tarenaBaseOffset = 0", 1}, // there addresses need none
	}},
	{"AddressSanitizer leaves but 2 of them: they are tried last", "TestSanitizers", []edit{
		{"runtime/malloc.go", `\t\tfor i := 0x7f; i >= 0; i-- \{\n`, lastHints + "\t\tfor i := 0x7f; i >= 0; i-- {\n", 1},
	}},
	// glibc gives each thread that calls malloc an area of 64 MB to grow in.
	{"the runtime's thread does not call malloc", "TestHazards/resources_l", []edit{
		{"runtime/cgo/gcc_linux_ARCH.c", `(?s)\tpbounds = \(uintptr\*\)malloc.*?\tfree\(pbounds\);\n`, "\tpbounds = NULL;\n\t_cgo_set_stacklo(g, pbounds);\n", 1},
	}},
}

// lastHints are places for the heap from 1 GB on, behind the text and the break of a program. Hints are tried in the reverse order.
const lastHints = `		for p := uintptr(0x7c000000); p >= 0x40000000; p -= 0x4000000 {
			hint := (*arenaHint)(mheap_.arenaHintAlloc.alloc())
			hint.addr = p
			hint.next, mheap_.arenaHints = mheap_.arenaHints, hint
		}
`

// startRuntime keeps what would run in a thread at once until csgo_start, which gives 0 or an errno.
const startRuntime = `static void* (*host_runtime)(void*);

void
x_cgo_sys_thread_create(void* (*func)(void*), void* arg __attribute__ ((unused))) {
	host_runtime = func;
}

int
csgo_start(void) {
	pthread_attr_t attr;
	pthread_t p;
	int err;

	pthread_attr_init(&attr);
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	pthread_attr_setstacksize(&attr, 256 * 1024);
	err = pthread_create(&p, &attr, host_runtime, NULL);
	pthread_attr_destroy(&attr);
	return err;
}
`

// handOver is for a moment without an idle thread. Threads of the program run their own goroutine only, so the runtime's is the one
// that is missing. It holds no processor, hence it is on its way to sleep (stopm), or sleeps until the next timer (netpoll).
const handOver = `		if hostNext != 0 {
			throw("two processors for one thread")
		}
		hostNext.set(pp)
		hostSpinning = spinning
		if !lockheld {
			unlock(&sched.lock)
		}
		if netpollinited() {
			netpollBreak()
		}
		releasem(mp)
		return
	}
	if false {
`

// takeOver is its other half.
const takeOver = `	lock(&sched.lock)
	if next := hostNext.ptr(); next != nil {
		hostNext = 0
		gp.m.spinning = hostSpinning
		unlock(&sched.lock)
		acquirep(next)
		return
	}
`

// giveBack is a function of the runtime, for a thread of the program that leaves Go. It gives the processor back at once. An
// ordinary runtime has a watching thread that takes it later.
//
// The runtime may borrow the processor once more, to start a thread. To other threads it then looks like one of a goroutine in a
// system call, and they would take it away. So the goroutine is hidden from them until all is done.
const giveBack = `func hostGiveBack() {
	pp := getg().m.p.ptr()
	if pp == nil {
		return // the collector has taken it
	}
	thread, ok := setBlockOnExitSyscall(pp)
	if !ok {
		return
	}
	thread.takeP()
	if !runqempty(pp) || !sched.runq.empty() || gcBlackenEnabled != 0 && gcShouldScheduleWorker(pp) {
		handoffp(pp)
		thread.resume()
		return
	}
	lock(&sched.lock)
	if sched.gcwaiting.Load() || pp.runSafePointFn != 0 || !sched.runq.empty() {
		unlock(&sched.lock)
		handoffp(pp)
		thread.resume()
		return
	}
	when := pp.timers.wakeTime()
	pidleput(pp, 0)
	unlock(&sched.lock)
	if when != 0 {
		wakeNetPoller(when)
	}
	thread.resume()
}

// Under sched.lock: the processor that waits for the runtime's thread.
var (
	hostNext     puintptr
	hostSpinning bool
)
`

func main() {
	if len(os.Args) == 2 && os.Args[1] == "list" {
		for _, c := range changes {
			fmt.Printf("%s\t%s\n", c.test, c.why)
		}
		return
	}
	without := -1
	if len(os.Args) == 4 {
		without, _ = strconv.Atoi(os.Args[3])
	} else if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: overlay list | DIRECTORY GOARCH [CHANGE TO LEAVE OUT, the first is 0]")
		os.Exit(2)
	}
	if err := write(os.Args[1], os.Args[2], without); err != nil {
		fmt.Fprintln(os.Stderr, "overlay:", err)
		os.Exit(1)
	}
}

func goroot() (string, error) {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	return strings.TrimSpace(string(out)), err
}

func write(dir, arch string, without int) error {
	root, err := goroot()
	if err != nil {
		return err
	}
	dir, err = filepath.Abs(dir)
	if err != nil {
		return err
	}
	texts := map[string]string{}
	for i, c := range changes {
		if i == without {
			continue
		}
		for _, e := range c.edits {
			e.file = strings.ReplaceAll(e.file, "ARCH", arch)
			text, ok := texts[e.file]
			if !ok {
				b, err := os.ReadFile(filepath.Join(root, "src", e.file))
				if err != nil {
					return err
				}
				text = string(b)
			}
			if texts[e.file], err = e.apply(text); err != nil {
				return fmt.Errorf("%w: the change for %q must be looked at again", err, c.why)
			}
		}
	}
	replace := map[string]string{}
	for file, text := range texts {
		to := filepath.Join(dir, strings.ReplaceAll(file, "/", "_")+".txt") // not .go: it is no part of this module
		if err := writeChanged(to, []byte(text)); err != nil {
			return err
		}
		replace[filepath.Join(root, "src", file)] = to
	}
	b, err := json.MarshalIndent(map[string]any{"Replace": replace}, "", "\t")
	if err != nil {
		return err
	}
	return writeChanged(filepath.Join(dir, "overlay.json"), b)
}

func (e edit) apply(text string) (string, error) {
	re := regexp.MustCompile(e.from)
	n := len(re.FindAllStringIndex(text, -1))
	if n == 0 || e.n != 0 && n != e.n {
		return "", fmt.Errorf("%s of this Go release has %d places like %q", e.file, n, e.from)
	}
	return re.ReplaceAllLiteralString(text, e.to), nil
}

// writeChanged leaves a file with the same content alone, so that the build cache holds.
func writeChanged(path string, b []byte) error {
	if old, err := os.ReadFile(path); err == nil && string(old) == string(b) {
		return nil
	}
	return os.WriteFile(path, b, 0o644)
}
