package keygen

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestEveryReplacedKeyIsKept(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	var keys [][]byte
	for size := 140; size >= minBytes; size-- {
		r := run(fmt.Sprint("keygen -k ", file, " -s ", size))
		key, err := os.ReadFile(file)
		if r.Code != 0 || err != nil || len(key) != size {
			t.Fatalf("%+v, %v, %d bytes", r, err, len(key))
		}
		keys = append(keys, key)
		if err := os.Chmod(file, 0o644); err != nil { // only root can write a file with mode 0400
			t.Fatal(err)
		}
	}
	for i, want := range keys[:len(keys)-1] {
		backup := fmt.Sprint(file, ".old.", i+1)
		got, _ := os.ReadFile(backup)
		if info, err := os.Stat(backup); err != nil || info.Mode() != 0o400 || !bytes.Equal(got, want) {
			t.Errorf("%s does not hold key %d with mode 0400: %v", backup, i+1, err)
		}
	}
}
