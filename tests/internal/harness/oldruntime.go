package harness

import (
	"os"
	"path/filepath"
	"testing"
)

// startOnly replaces a program that writes runtime patches. Its overlay only adds the entry point that they would define.
const startOnly = `package main

import (
	"encoding/json"
	"os"
	"path/filepath"
)

func main() {
	entry := filepath.Join(os.Args[1], "start.txt")
	overlay, _ := json.Marshal(map[string]any{"Replace": map[string]string{"libcorosync-go/core/start.c": entry}})
	if os.WriteFile(entry, []byte("int csgo_start(void) { return 0; }\n"), 0o644) != nil ||
		os.WriteFile(filepath.Join(os.Args[1], "overlay.json"), overlay, 0o644) != nil {
		panic("cannot write the overlay")
	}
}
`

// UnpatchRuntime makes a source tree of release 0.1.0 or 0.2.0 build its C libraries on the unpatched Go runtime. Its patches
// apply only to Go 1.26, and it has no fallback. The code of the libraries is unchanged.
func UnpatchRuntime(t testing.TB, tree string) {
	t.Helper()
	Must(t, os.WriteFile(filepath.Join(tree, "libcorosync-go/core/overlay/main.go"), []byte(startOnly), 0o644))
}
