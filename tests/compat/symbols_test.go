package compat

import (
	"debug/elf"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// pluginAPI matches what 1.x plug-ins import. The host is linked with -rdynamic and also exports its internals.
var pluginAPI = regexp.MustCompile(`^(_?logsys|lcr)_`)

// cSymbols lists the headers, and the exported symbols of the built libraries with soname and symbol version.
func cSymbols(t *testing.T, tr *tree) []string {
	netns.Need(t, "make", "gcc")
	if _, err := os.Stat("/usr/include/qb/qbhdb.h"); err != nil && tr.released {
		t.Skip("skip: the libraries of earlier releases need the headers of libqb (Debian: libqb-dev)")
	}
	dir := t.TempDir()
	// The Go core is private to the libraries, which load it at run time.
	tr.run(t, "make", fmt.Sprint("-j", runtime.NumCPU()), "--old-file=libs-core", "libs", "CC=gcc", "CFLAGS=-O0", "BUILDDIR="+dir)
	entries := glob(t, tr.dir, "include/*.h", "include/*/*.h", "include/*/*/*.h")
	for _, name := range glob(t, dir, "lib*.so", "corosync-plugin-host") {
		entries = append(entries, exportedSymbols(t, filepath.Join(dir, name))...)
	}
	return entries
}

func exportedSymbols(t *testing.T, path string) []string {
	f, err := elf.Open(path)
	check(t, err)
	defer func() { check(t, f.Close()) }()
	soname, err := f.DynString(elf.DT_SONAME)
	check(t, err)
	symbols, err := f.DynamicSymbols()
	check(t, err)
	var entries []string
	for _, s := range symbols {
		switch {
		case s.Section == elf.SHN_UNDEF || s.Section == elf.SHN_ABS || elf.ST_BIND(s.Info) == elf.STB_LOCAL:
		case s.Version == "COROSYNC_GO_PRIVATE":
		case len(soname) > 0:
			entries = append(entries, soname[0]+" "+strings.TrimSuffix(s.Name+"@"+s.Version, "@"))
		case pluginAPI.MatchString(s.Name):
			entries = append(entries, filepath.Base(path)+" "+s.Name)
		}
	}
	return entries
}
