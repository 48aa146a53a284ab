//go:build system

package capi

import (
	"os"
	"testing"
)

// SELinux refuses the memfd, which is the only remaining copy of the old core after an upgrade.
func TestConfinedClientAfterUpgrade(t *testing.T) {
	dir := needLibraries(t)
	inProcessNode(t)
	prog := compile(t, dir, "resources")
	installed, upgrade := t.TempDir(), t.TempDir()
	for _, to := range []string{installed, upgrade} {
		if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
			t.Fatal(err)
		}
	}
	well(t, installed, prog, "confined-upgrade", upgrade+"/libcorosync-go.so", installed+"/libcorosync-go.so")
}

// Some file systems and image builders turn identical files into hard links. A child must not take one for a new core.
func TestLinkedCopiesOfCore(t *testing.T) {
	dir := needLibraries(t)
	inProcessNode(t)
	own := t.TempDir()
	if err := os.CopyFS(own, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"/libcorosync-go-1.so", "/libcorosync-go-2.so"} {
		if err := os.Remove(own + name); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Link(own+"/libcorosync-go.so", own+"/libcorosync-go-1.so"); err != nil {
		t.Fatal(err)
	}
	well(t, own, compile(t, dir, "resources"), "generations", "4", "1")
}
