//go:build system

package capi

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

// The libraries run on glibc 2.28, whether they were built on it or on this machine. So does the plug-in host.
func TestOldGlibc(t *testing.T) {
	root := harness.Peer(t, "glibc-2.28")
	lib := root + "/lib64"
	loaders, _ := filepath.Glob(lib + "/ld-linux*.so.*")
	if len(loaders) == 0 {
		t.Fatalf("%s has no dynamic linker", lib)
	}
	if version, err := host(t, "", loaders[0], lib+"/libc.so.6"); !strings.Contains(version, "version 2.28") {
		t.Fatalf("%s is not glibc 2.28: %v\n%s", lib, err, version)
	}
	inProcessNode(t)
	sysroot := []string{"--sysroot=" + root, "-B" + root + "/usr/lib64", "-L" + lib, "-L" + root + "/usr/lib64"}
	for name, dir := range map[string]string{
		"built here":  needLibraries(t),
		"built on it": netns.BuildLibrariesWith(t, "CC=gcc "+strings.Join(sysroot, " ")),
		"unpatched":   netns.BuildLibrariesWith(t, "RUNTIME=unpatched"),
	} {
		t.Run(name, func(t *testing.T) {
			// Programs of this machine, such as env, must not find the old libraries, so the path is in the executable.
			progs := hazardPrograms(t, dir, append(sysroot, "-Wl,--dynamic-linker="+loaders[0], "-Wl,--disable-new-dtags,-rpath,"+lib,
				"-Wl,-rpath-link,"+lib, "-Wl,--no-as-needed", "-lrt", "-lgcc_s", "-lpthread", "-ldl", "-Wl,--as-needed")...)
			for _, h := range hazards {
				if name != "unpatched" || h.mode == "hazards sigwait" || h.mode == "hazards pending" {
					progs.run(t, dir, "qb", h.mode)
				}
			}
			for _, when := range []string{"after", "before", "amid"} {
				progs.run(t, dir, "coroipc", "fork cpg "+when)
			}
			out, err := host(t, "", loaders[0], "--library-path", lib, dir+"/corosync-plugin-host")
			if !strings.Contains(out, "corosync-plugin") || netns.ExitCode(err) != 2 {
				t.Errorf("the plug-in host does not reach its usage message: %v\n%s", err, out)
			}
		})
	}
}
