package host

import (
	"os"
	"path/filepath"
	"testing"
)

func TestEmptyStatusIsNoResponse(t *testing.T) {
	for script, responds := range map[string]bool{"echo State: Connected": true, "exit 0": false, "echo Error; exit 3": false} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "device-tool"), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", dir)
		if status, err := (Helper{Name: "device"}).Status(t.Context()); (err == nil) != responds {
			t.Errorf("%s: got %q, %v", script, status, err)
		}
	}
}
