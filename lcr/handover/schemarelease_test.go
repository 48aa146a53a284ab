//go:build system

package handover

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/release"
)

// An edit of schema.txt must not hide a break with the release.
func TestSchemaOfRelease(t *testing.T) {
	for _, commit := range release.LiveUpgradable() {
		released, _ := extract(t, release.Source(t, commit), product...)
		if changes := incompatible(released, pinnedSchema(t)); changes != nil {
			t.Errorf("%s is incompatible with release %s:\n%s", schemaFile, commit, strings.Join(changes, ""))
		}
	}
}
