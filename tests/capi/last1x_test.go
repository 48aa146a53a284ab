//go:build system

package capi

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// last1x are the libraries of corosync 1.4 that 3.x has not, with their version nodes and functions.
var last1x = map[string]struct {
	node      string
	functions string // behind the name of the library
}{
	"confdb": {"COROSYNC_CONFDB_1.0", "context_get context_set dispatch fd_get finalize initialize key_create key_create_typed key_decrement key_delete " +
		"key_get key_get_typed key_get_typed2 key_increment key_iter key_iter_start key_iter_typed key_iter_typed2 key_replace object_create " +
		"object_destroy object_find object_find_destroy object_find_start object_iter object_iter_destroy object_iter_start object_name_get " +
		"object_parent_get reload stop_track_changes track_changes write"},
	"evs":   {"COROSYNC_EVS_2.0", "context_get context_set dispatch fd_get finalize initialize join leave mcast_groups mcast_joined membership_get"},
	"pload": {"COROSYNC_PLOAD_1.0", "fd_get finalize initialize start"},
}

// TestSymbols1x: name, versions and functions of these libraries are those of 1.4. $COROSYNC_PEERS/corosync1 is a directory that has the
// libraries themselves. What they export by accident, ours do not.
func TestSymbols1x(t *testing.T) {
	dir := needLibraries(t)
	for name, l := range last1x {
		so := "lib" + name + ".so.4"
		checkSoname(t, filepath.Join(dir, so))
		var want []string
		for w := range strings.FieldsSeq(l.functions) {
			want = append(want, name+"_"+w)
		}
		if got := functions(t, filepath.Join(dir, so)); !slices.Equal(got, want) {
			t.Errorf("%s has %v, want %v", so, got, want)
		}
		ours := exported(t, filepath.Join(dir, so))
		for symbol, version := range ours {
			if version != l.node {
				t.Errorf("%s has %s with version %q", so, symbol, version)
			}
		}
		t.Run(so, func(t *testing.T) {
			theirs := filepath.Join(harness.Peer(t, "corosync1", so), so)
			for symbol, version := range exported(t, theirs) {
				if !strings.HasPrefix(symbol, name+"_") || strings.HasPrefix(symbol, "confdb_sa_") {
					continue
				}
				if have, ok := ours[symbol]; !ok || version != "" && version != have {
					t.Errorf("%s of 1.4 has %s with version %q, ours %q", so, symbol, version, have)
				}
			}
		})
	}
}
