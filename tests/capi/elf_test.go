//go:build cluster || system

package capi

import (
	"debug/elf"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// exported are the symbols that a library defines, with the version of each:
// "" for none.
func exported(t *testing.T, path string) map[string]string {
	t.Helper()
	f, err := elf.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	syms, err := f.DynamicSymbols()
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	out := map[string]string{}
	for _, s := range syms {
		if s.Section != elf.SHN_UNDEF && elf.ST_BIND(s.Info) != elf.STB_LOCAL {
			out[s.Name] = s.Version
		}
	}
	return out
}

// functions are the functions that a library exports, without the symbols that name versions.
func functions(t *testing.T, path string) []string {
	t.Helper()
	var out []string
	for name := range exported(t, path) {
		if !strings.HasPrefix(name, "COROSYNC_") {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// checkSoname: a library has the name of its file inside.
func checkSoname(t *testing.T, path string) {
	t.Helper()
	f, err := elf.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	if name, err := f.DynString(elf.DT_SONAME); err != nil || !slices.Equal(name, []string{filepath.Base(path)}) {
		t.Errorf("%s: soname %v %v", path, name, err)
	}
}
