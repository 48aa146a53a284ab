package store

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

func TestAdopt(t *testing.T) {
	for name, c := range map[string]struct {
		others  []string // paths beside kv.1
		running bool
		adopted bool
		refusal string
	}{
		"missing":   {adopted: true, others: []string{"kv.3", "kv.1.4/file", "kv.old/file", "other.5/file"}},
		"empty":     {adopted: true, others: []string{"kv.2"}},
		"own state": {others: []string{"kv.2/file"}},
		"in use":    {running: true},
		"ambiguous": {others: []string{"kv.3/file"}, refusal: "several other node IDs"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			if check(t, f.WriteRecord(sample)); !c.running {
				check(t, f.Close())
			}
			for _, other := range c.others {
				check(t, os.MkdirAll(filepath.Join(f.path, "..", other), 0o700))
			}
			path := filepath.Join(f.path, "..", "kv.2")
			err := Adopt(path, f.warn)
			if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("got %v, want %q", err, c.refusal)
			}
			if hasFiles(f.path) == c.adopted || (len(f.warnings) == 1) != c.adopted {
				t.Errorf("the old directory has files: %v; warnings %q", hasFiles(f.path), f.warnings)
			}
			var want replica.Record
			if c.adopted {
				want = sample
				want.Node = 1
			}
			f.Dir, err = Open(path, f.warn)
			check(t, err)
			f.wantRecord(want)
		})
	}
}
