package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func installedToolchain(t *testing.T) toolchain {
	t.Helper()
	installed, err := findToolchain("go", "amd64")
	if err != nil {
		t.Fatal(err)
	}
	if err := checkKnown(installed); err != nil {
		t.Skip("skip:", err)
	}
	return installed
}

// A patch release of Go must not cause the fallback unnoticed.
func TestPatchesApply(t *testing.T) {
	if _, err := patchRuntime(installedToolchain(t).GOROOT, patches); err != nil {
		t.Fatal(err)
	}
}

// fakeToolchain has the installed runtime's sources, and a go command that logs its arguments and runs a script.
func fakeToolchain(t *testing.T, script string) (fake toolchain, log string) {
	t.Helper()
	fake = installedToolchain(t)
	root := t.TempDir()
	log = filepath.Join(root, "log")
	texts, err := patchRuntime(fake.GOROOT, patches)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"bin/go": "#!/bin/sh\necho \"$*\" >>" + log + "\n" + script + "\n"}
	for name := range texts {
		b, err := os.ReadFile(filepath.Join(fake.GOROOT, "src/runtime", name))
		if err != nil {
			t.Fatal(err)
		}
		files["src/runtime/"+name] = string(b)
	}
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	fake.GOROOT, fake.command = root, filepath.Join(root, "bin/go")
	return fake, log
}

func TestChoiceOfRuntime(t *testing.T) {
	const refusesPatches = `case "$*" in *-overlay*) exit 1; esac`
	for _, c := range []struct {
		name, runtime, version, arch, script, emptied string
		patched                                       bool
		notice, err                                   string
	}{
		{name: "known", runtime: "auto", version: "go1.27.3", patched: true},
		{name: "vendor's build", runtime: "auto", version: "go1.27.2 (Red Hat 1.27.2-1.el9)", patched: true},
		{name: "experiment", runtime: "auto", version: "go1.27.2-X:nodwarf5", patched: true},
		{name: "new release", runtime: "auto", version: "go1.99rc1", notice: "untested with go1.99rc1"},
		{name: "development version", runtime: "auto", version: "devel +abc", notice: "untested with devel"},
		{name: "new architecture", runtime: "auto", arch: "riscv64", notice: "untested on riscv64"},
		{name: "changed source", runtime: "auto", emptied: "malloc.go", notice: "does not apply: runtime/malloc.go"},
		{name: "patches do not compile", runtime: "auto", script: refusesPatches, notice: "go build: exit status 1"},
		{name: "nothing compiles", runtime: "auto", script: "exit 1", err: "go build: exit status 1"},
		{name: "forced fallback", runtime: "unpatched", notice: "RUNTIME is unpatched"},
		{name: "forced patches", runtime: "patched", version: "go1.99", patched: true},
		{name: "forced patches fail", runtime: "patched", script: refusesPatches, err: "exit status 1"},
		{name: "misspelt", runtime: "stock", err: "want auto, patched or unpatched"},
	} {
		t.Run(c.name, func(t *testing.T) {
			fake, log := fakeToolchain(t, c.script)
			if c.version != "" {
				fake.GOVERSION = c.version
			}
			if c.arch != "" {
				fake.GOARCH = c.arch
			}
			if c.emptied != "" {
				if err := os.Truncate(filepath.Join(fake.GOROOT, "src/runtime", c.emptied), 0); err != nil {
					t.Fatal(err)
				}
			}
			var notices strings.Builder
			err := buildCore(fake, options{runtime: c.runtime, without: -1}, &notices)
			if (err != nil) != (c.err != "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Fatalf("error %v, want %q", err, c.err)
			}
			if err != nil {
				return
			}
			if got := notices.String(); (got != "") != (c.notice != "") || !strings.Contains(got, c.notice) {
				t.Errorf("notice %q, want %q", got, c.notice)
			}
			b, err := os.ReadFile(log)
			if err != nil {
				t.Fatal(err)
			}
			lines := strings.Split(strings.TrimSpace(string(b)), "\n")
			if last := lines[len(lines)-1]; strings.Contains(last, "-overlay") != c.patched || strings.Contains(last, "patchedruntime") != c.patched {
				t.Errorf("go %s, want patched=%v", last, c.patched)
			}
		})
	}
}
