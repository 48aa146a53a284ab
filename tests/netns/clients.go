//go:build linux

package netns

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// The harness prefers the distribution's tools and client libraries, because they are independent of the code under test.
// Where they are not installed it uses those of this tree.

// ProvideTools builds the named tools of this tree that are missing from PATH, and appends them to PATH for all users.
// Call it inside [Stage] before tests start, and not in a package that compares our tools with the distribution's.
func ProvideTools(names ...string) error {
	for _, name := range names {
		if _, err := exec.LookPath(name); err == nil {
			continue
		}
		path, err := Build("libcorosync-go/cmd/" + name)
		if err != nil {
			return err
		}
		if err := os.Setenv("PATH", os.Getenv("PATH")+":"+filepath.Dir(path)); err != nil {
			return err
		}
	}
	return nil
}

// tool returns the path of a tool that the harness itself runs.
func (c *Cluster) tool(name string) string {
	if c.Opt.Tools != "" {
		return filepath.Join(c.Opt.Tools, name)
	}
	if path, err := exec.LookPath(name); err == nil {
		return path
	}
	return BuildGo(c.t, "libcorosync-go/cmd/"+name)
}

// buildClient compiles a C client from this package's testdata.
func buildClient(t testing.TB, file string, libs ...string) string {
	t.Helper()
	root := harness.Top
	src := filepath.Join(root, "tests/netns/testdata", file)
	if !slices.ContainsFunc(libs, func(lib string) bool { return !exists("/usr/include/corosync/" + lib + ".h") }) {
		return BuildC(t, src, libs...)
	}
	dir := BuildLibraries(t)
	// RUNPATH does not apply to indirect dependencies, so libcorosync_common is linked directly.
	flags := []string{"-I" + filepath.Join(root, "include"), "-L" + dir, "-Wl,-rpath," + dir, "-Wl,--no-as-needed", "-lcorosync_common"}
	return compileC(t, src, flags, libs)
}

func compileC(t testing.TB, src string, flags, libs []string) string {
	t.Helper()
	Need(t, "gcc")
	src, err := filepath.Abs(src)
	harness.Must(t, err)
	text, err := os.ReadFile(src)
	harness.Must(t, err)
	name := "/" + filepath.Base(src) + ".bin"
	// The digest is part of the command because src may be outside the tree.
	args := append([]string{"gcc", "-O1", "-g", "-Wall", fmt.Sprintf("-frandom-seed=%x", sha256.Sum256(text)), "-o", harness.Out + name, src}, flags...)
	for _, lib := range libs {
		args = append(args, "-l"+lib)
	}
	return harness.Build(t, args...) + name
}
