package nodestate

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestSetAside(t *testing.T) {
	t.Chdir(t.TempDir())
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	expect := func(pattern string, want ...string) {
		t.Helper()
		if got, _ := filepath.Glob(pattern); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", pattern, got, want)
		}
	}
	for _, path := range []string{"state/ringid_1", "state/ev_tracking", "state/config/record.json", "state/config.before.1/old", "disk/kv"} {
		must(WriteFile(path, nil, 0o600))
	}
	must(os.Symlink("../disk", "state/services"))
	node := Node{StateDirs: []string{"state", "state", "absent"}}
	announced := node.Destinations()

	var b Backup
	if must(b.SetAside(node)); !slices.Equal(b.Kept, announced) {
		t.Errorf("kept %v, announced %v", b.Kept, announced)
	}
	expect("state/*", "state/config.before.1", "state/config.before.2", "state/ev_tracking.before.1", "state/ringid_1", "state/services", "state/services.before.1")
	expect("state/*/*", "state/config.before.1/old", "state/config.before.2/record.json", "state/services.before.1/kv")

	must(WriteFile("state/services/new", nil, 0o600))
	must(WriteFile("state/mutes", nil, 0o600))
	must(b.Restore())
	expect("state/*", "state/config", "state/config.before.1", "state/ev_tracking", "state/ringid_1", "state/services")
	expect("disk/*", "disk/kv")
}
