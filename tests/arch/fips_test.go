package arch

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// withoutCryptography only import it, through the packages config and component. The linker drops that code.
var withoutCryptography = []string{"corosync-vqsim", "corosync-cfgtool", "corosync-cmapctl", "corosync-tools"}

// An executable that can encrypt, authenticate or make a key must follow the kernel's FIPS flag. Go does not do that itself.
func TestExecutablesFollowFIPS(t *testing.T) {
	all := map[string]pkg{}
	for _, p := range packages(t) {
		all[p.ImportPath] = p
	}
	follows := func(path string) bool {
		return slices.ContainsFunc(all[path].GoFiles, func(f string) bool {
			source := harness.ReadFile(t, filepath.Join(all[path].Dir, f))
			return strings.Contains(source, " fips.FollowKernel()") || strings.Contains(source, " hostio.FollowKernelFIPS()")
		})
	}
	const format = `{{if eq .Name "main"}}{{.ImportPath}} {{join .Deps " "}}{{end}}`
	checked := 0
	for line := range strings.Lines(harness.Run(t, "go", "list", "-f", format, module+"/daemon/cmd/...", module+"/lcr/cmd/...", module+"/libcorosync-go/cmd/...")) {
		deps := strings.Fields(line)
		if !slices.ContainsFunc(deps, func(d string) bool { return d == "crypto/rand" || d == "crypto/aes" || d == "crypto/hmac" }) {
			continue
		}
		if slices.Contains(withoutCryptography, filepath.Base(deps[0])) {
			continue
		}
		checked++
		// Some commands only call the Main of a package whose name ends like this.
		entries := slices.DeleteFunc(slices.Clone(all[deps[0]].Imports), func(p string) bool {
			return !strings.HasSuffix(p, "host") && !strings.HasSuffix(p, "cmd")
		})
		if !follows(deps[0]) && !slices.ContainsFunc(entries, follows) {
			t.Errorf("%s links cryptography, but does not follow the kernel's FIPS flag", deps[0])
		}
	}
	if checked == 0 {
		t.Error("no executable links cryptography")
	}
}
