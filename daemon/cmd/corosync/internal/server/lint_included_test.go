package server

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

func TestRefusalExplainsIncludedFile(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"uidgid.d/a":  {"uidgid {\n" + strings.Repeat("#", 600) + "\n}\n", ":2: the limit for a line is 510 bytes"},
		"service.d/a": {"service { # comment\nname: corosync_fence\n}\n", ":1: a comment needs its own line"},
	} {
		dir := t.TempDir()
		file := &rememberedFile{path: filepath.Join(dir, "corosync.conf")}
		for path, text := range map[string]string{file.path: "totem {\nversion: 2\n}\n", filepath.Join(dir, name): c.text} {
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		_, err := config.ParseFile(file.path, file, icmap.New())
		lines := file.explainRefusal(nil)
		if err == nil || !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, name+c.want) }) {
			t.Errorf("%s: %v, explained by %q", name, err, lines)
		}
	}
}
