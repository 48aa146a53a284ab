package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// toolchain is a go command, and what `go env` says about it.
type toolchain struct {
	GOROOT, GOVERSION, GOARCH string

	command string
	env     []string
}

// findToolchain asks the go command, which may delegate to another release.
func findToolchain(command, arch string) (toolchain, error) {
	t := toolchain{command: command, env: append(os.Environ(), "CGO_ENABLED=1")}
	if arch != "" {
		t.env = append(t.env, "GOARCH="+arch)
	}
	cmd := exec.Command(command, "env", "-json", "GOROOT", "GOVERSION", "GOARCH")
	cmd.Env, cmd.Stderr = t.env, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return t, fmt.Errorf("%s: %w", cmd, err)
	}
	return t, json.Unmarshal(out, &t)
}

// release removes what a vendor or an experiment has appended, as in "go1.27.2 (Red Hat 1.27.2-1.el9)".
func (t toolchain) release() string {
	release, _, _ := strings.Cut(t.GOVERSION, " ")
	return release
}

// build runs `go build` for the core.
func (t toolchain) build(tags string, args ...string) error {
	cmd := exec.Command(t.command, append([]string{"build", "-buildmode=c-shared", "-tags=" + tags}, args...)...)
	cmd.Env, cmd.Stdout, cmd.Stderr = t.env, os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("go build: %w", err)
	}
	return nil
}

// buildPatched is build with the given patches.
func (t toolchain) buildPatched(patches []patch, tags string, args ...string) error {
	texts, err := patchRuntime(t.GOROOT, patches)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "corosync-overlay-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	// The go command refuses overlays beneath GOMODCACHE, where it keeps the toolchains that it has downloaded. It
	// accepts the same files under another path.
	goroot := filepath.Join(dir, "goroot")
	if err := os.Symlink(t.GOROOT, goroot); err != nil {
		return err
	}
	t.command = filepath.Join(goroot, "bin", "go")
	t.env = append(t.env, "GOROOT="+goroot, "GOTOOLCHAIN=local")

	replace := map[string]string{}
	for name, text := range texts {
		patched := filepath.Join(dir, name)
		replace[filepath.Join(goroot, "src", "runtime", name)] = patched
		if err := os.WriteFile(patched, []byte(text), 0o644); err != nil {
			return err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(path, overlay, 0o644); err != nil {
		return err
	}
	return t.build(tags+",patchedruntime", append([]string{"-overlay=" + path}, args...)...)
}
