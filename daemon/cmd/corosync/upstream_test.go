//go:build system

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Every file of the corpus gets the same exit code and the same first message
// as from the C daemon; ours may go on with the place in the file.
func TestConfigTestLikeC(t *testing.T) {
	reference, err := exec.LookPath("corosync")
	if err != nil {
		t.Skip("needs Debian's corosync 3.1.7")
	}
	if out, _ := exec.Command(reference, "-v").Output(); !bytes.HasPrefix(out, []byte("Corosync Cluster Engine, version '3.1.7'")) {
		t.Skipf("needs corosync 3.1.7, %s is %.60q", reference, out)
	}
	if st, err := os.Stat("/var/lib/corosync"); err != nil || !st.IsDir() {
		t.Skip("needs the state directory /var/lib/corosync")
	}
	files, _ := filepath.Glob("../../config/testdata/[bg]*d/*.conf")
	if len(files) < 100 {
		t.Fatalf("corpus has %d files", len(files))
	}
	for _, f := range files {
		t.Run(filepath.Base(filepath.Dir(f))+"/"+filepath.Base(f), func(t *testing.T) {
			t.Parallel()
			path, err := filepath.Abs(f)
			if err != nil {
				t.Fatal(err)
			}
			_, want, wantCode := execute(t, os.Environ(), reference, "-t", "-c", path)
			_, got, code := program(t, "-t", "-c", path)
			if strings.Contains(got, "the daemon would fail to start") && wantCode == 0 {
				return // the C daemon only finds that out when it starts
			}
			if code != wantCode {
				t.Errorf("exit code %d, C daemon %d", code, wantCode)
			}
			// An invalid key may be a stray secret; see docs/differences.md.
			want = strings.NewReplacer(`key "ab"`, `key "[redacted]"`, `key "totem.zo rk"`, `key "totem.[redacted]"`).Replace(want)
			w, g := messages(want), messages(got)
			if !strings.HasPrefix(g[0], w[0]) || !strings.HasPrefix(g[len(g)-1], w[len(w)-1]) && len(w) > 1 {
				t.Errorf("\ngot  %q\nwant %q", g, w)
			}
		})
	}
}
