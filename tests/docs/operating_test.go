package docs

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/manual"
)

func TestExceptionsNameSections(t *testing.T) {
	known := map[string]bool{}
	for _, page := range manual.Operating(t, root+"/docs") {
		name := filepath.Base(page.Path)
		for _, section := range page.CommandSections() {
			known[name], known[name+": "+section] = true, true
		}
	}
	for key := range manual.Elsewhere {
		if !known[key] {
			t.Errorf("manual.Elsewhere has %q, but no Operating page has commands there", key)
		}
	}
}

// Only blocks that are marked as sh are run.
func TestOperatingCommandsAreMarked(t *testing.T) {
	command := regexp.MustCompile(`(?m)^(corosync[a-z-]*|systemctl|apt-get|dnf) [a-z-]`)
	for _, page := range manual.Operating(t, root+"/docs") {
		for _, block := range page.Blocks {
			if block.Language != "sh" && command.MatchString(block.Text) {
				t.Errorf("%s, %s: a block with commands is not marked as sh:\n%s", page.Path, block.Section, block.Text)
			}
		}
	}
}

func TestOperatingPagesUseCorosyncctl(t *testing.T) {
	// These have a form in corosyncctl. A reference to the manual page is not a command.
	superseded := regexp.MustCompile(`corosync-status([^(]|$)|corosync-cfgtool --components|corosync-cfgtool --replace NAME`)
	for _, page := range manual.Operating(t, root+"/docs") {
		if filepath.Base(page.Path) == "upgrading.md" { // it also covers the releases without corosyncctl
			continue
		}
		text := page.Prose
		for _, block := range page.Blocks {
			text += block.Text
		}
		for _, match := range superseded.FindAllString(text, -1) {
			t.Errorf("%s: use corosyncctl instead of %q", page.Path, match)
		}
	}
}
