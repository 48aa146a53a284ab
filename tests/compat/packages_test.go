package compat

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// packageNames lists the deb and rpm packages and the systemd units.
func packageNames(t *testing.T, tr *tree) []string {
	var entries []string
	for _, source := range []struct{ files, pattern, prefix string }{
		{"debian/control", `Package:`, "deb "},
		{"rpm/*.spec", `(?:Name:|%package\s+-n)`, "rpm "},
		{"rpm/corosync.spec", `%package`, "rpm corosync-"},
		{"nfpm*.yaml", `name:`, "deb "}, // the first release
		{"nfpm*.yaml", `name:`, "rpm "},
	} {
		line := regexp.MustCompile(`(?m)^` + source.pattern + `\s+(\w\S*)`)
		for _, file := range glob(t, tr.dir, "packaging/"+source.files) {
			for _, match := range line.FindAllStringSubmatch(harness.ReadFile(t, filepath.Join(tr.dir, file)), -1) {
				entries = append(entries, source.prefix+match[1])
			}
		}
	}
	for _, unit := range glob(t, tr.dir, "packaging/systemd/*") {
		entries = append(entries, "unit "+filepath.Base(unit))
	}
	return entries
}
