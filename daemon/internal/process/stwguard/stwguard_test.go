//go:build system

package stwguard

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The race is a few instructions wide. These additions to the runtime hold one goroutine there until a stop of the world has missed it.
const (
	window = "\t// As soon as we switch to _Gsyscall, we are in danger of losing our P.\n"
	pause  = `
	if gp.goid == pausedGoid.Load() {
		pausedGoid.Store(0)
		syscallPaused.Store(true)
		for !sched.gcwaiting.Load() {
		}
		for start := nanotime(); nanotime()-start < 1e6; {
		}
	}
`
	controls = `
var (
	pausedGoid    atomic.Uint64
	syscallPaused atomic.Bool
)

func PauseNextSyscall()   { pausedGoid.Store(getg().goid) }
func SyscallPaused() bool { return syscallPaused.Load() }
`
)

func buildStall(t *testing.T) string {
	t.Helper()
	for _, input := range []string{"stwguard.go", "testdata/stall.go.txt"} {
		if _, err := os.Stat(input); err != nil { // makes the test cache depend on it
			t.Fatal(err)
		}
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	dir, source := t.TempDir(), filepath.Join(strings.TrimSpace(string(root)), "src/runtime/proc.go")
	text, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), window) {
		t.Skip("this Go release enters system calls differently; check whether it needs the guard")
	}
	patched := strings.Replace(string(text), window, pause+window, 1) + controls
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{
		source:                   dir + "/proc.go",
		"testdata/stall/main.go": "testdata/stall.go.txt", // compiles only with the patch
	}})
	err = errors.Join(err, os.WriteFile(dir+"/overlay.json", overlay, 0o644), os.WriteFile(dir+"/proc.go", []byte(patched), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "build", "-overlay", dir+"/overlay.json", "-o", dir+"/stall", "./testdata/stall").CombinedOutput()
	if strings.Contains(string(out), "GOMODCACHE") {
		t.Skip("a toolchain in the module cache cannot be patched")
	} else if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir + "/stall"
}

func finishesWithin(t *testing.T, timeout time.Duration, program string, args ...string) bool {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env = []string{"GOMAXPROCS=2"}
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return false
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%v: stopping the world took %s", args, strings.TrimSpace(string(out)))
	return true
}

func TestStartEndsStall(t *testing.T) {
	program := buildStall(t)
	const runs = 10 // on a busy machine the monitor thread may end a stall by chance
	stalls := false
	for i := 0; i < runs && !stalls; i++ {
		stalls = !finishesWithin(t, time.Second, program)
	}
	if !stalls {
		t.Skip("the runtime did not stall without the guard")
	}
	for _, delay := range []string{"0s", "0s", "0s", "100ms", "150ms", "200ms", "250ms"} {
		if !finishesWithin(t, 20*time.Second, program, delay) {
			t.Fatalf("%s after Start, the world stays stopped", delay)
		}
	}
}
