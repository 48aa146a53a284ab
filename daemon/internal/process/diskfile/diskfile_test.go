package diskfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestCommit(t *testing.T) {
	for want, writeErr := range map[string]error{"new": nil, "old": errors.New("disk full")} {
		path := filepath.Join(t.TempDir(), "file")
		err := errors.Join(os.WriteFile(path, []byte("old"), 0o600), os.WriteFile(path+".new", []byte("new"), 0o600))
		temporary, openErr := os.Open(path + ".new")
		if err := errors.Join(err, openErr); err != nil {
			t.Fatal(err)
		}
		if err := Commit(temporary, writeErr, path); !errors.Is(err, writeErr) {
			t.Errorf("got the error %v, want %v", err, writeErr)
		}
		if got, err := os.ReadFile(path); string(got) != want {
			t.Errorf("the file has %q (%v), want %q", got, err, want)
		}
		if Exists(temporary.Name()) {
			t.Errorf("the temporary file remains after the error %v", writeErr)
		}
	}
}
