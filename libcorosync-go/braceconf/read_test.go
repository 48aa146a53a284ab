package braceconf

import (
	"errors"
	"os"
	"strings"
	"testing"
)

func TestReadFileLimit(t *testing.T) {
	sparse := func(size int64) string {
		path := t.TempDir() + "/file"
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	if text, err := ReadFile(sparse(MaxSize)); err != nil || len(text) != MaxSize {
		t.Errorf("at the limit: %d bytes, %v", len(text), err)
	}
	for _, path := range []string{sparse(MaxSize + 1), sparse(10 << 30), "/dev/zero"} {
		if _, err := ReadFile(path); !errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v", path, err)
		}
	}
}
