package servicefile

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	const works = "#!/bin/sh\n"
	for _, c := range []struct {
		name    string
		service Service // its paths are relative to the installation
		file    string
		content string
		mode    os.FileMode
		want    string
	}{
		{"bundled", Service{Name: "corosync_kv", StateDir: "new"}, Runner, works, 0o755, "<nil>"},
		{"missing", Service{Name: "openais_lck"}, "other", works, 0o755, "corosync-plugin is missing"},
		{"fencing", Service{Name: "corosync_fence"}, Runner, works, 0o755, "corosync-fence is missing"},
		{"not executable", Service{Name: "openais_lck"}, Runner, works, 0o644, "not an executable file"},
		{"damaged", Service{Name: "openais_lck"}, Runner, "\x7fELF", 0o755, "exec format error"},
		{"failing", Service{Name: "openais_lck"}, Runner, works + "exit 3", 0o755, "exit status 3"},
		{"no storage", Service{Name: "corosync_kv", StateDir: Runner}, Runner, works, 0o755, "cannot store its state"},
		{"misspelt", Service{Name: "corosync_lck"}, Runner, works, 0o755, "components/corosync_lck: no such file"},
		{"invalid name", Service{Name: "a b"}, Runner, works, 0o755, "invalid service name"},
		{"foreign file is not run", Service{Name: "mine", Program: "mine"}, "mine", works + "exit 3", 0o755, "<nil>"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := Installation(t.TempDir())
			if err := os.WriteFile(filepath.Join(string(in), c.file), []byte(c.content), c.mode); err != nil {
				t.Fatal(err)
			}
			for _, path := range []*string{&c.service.Program, &c.service.StateDir} {
				if *path != "" {
					*path = in.Path(*path)
				}
			}
			if got := fmt.Sprint(in.Check(c.service)); !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
