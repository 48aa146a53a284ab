//go:build system

package packages

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestSwitchKeepsCipher refuses to replace an upstream daemon that encrypts differently with the same file.
func TestSwitchKeepsCipher(t *testing.T) {
	t.Parallel()
	const standard = "version '3.2.0' Built-in features: systemd"
	for _, c := range []struct {
		installed, line string
		refused         bool
	}{
		{standard, "# crypto_cipher: aes256", true},
		{standard, "crypto_hash: sha256", true},
		{standard, "crypto_cipher: aes-128-cbc", true},
		{standard, "crypto_cipher: aes128", false},
		{standard, "secauth: on", false},
		{standard + " unencrypted", "", false},
		{"version '3.2.0' This is corosync-go", "", false},
		{"version '3.1.9'", "", false},
	} {
		for _, name := range []string{"corosync.preinst", "%pre"} {
			root := t.TempDir()
			script := filepath.Join(root, "script")
			if err := os.WriteFile(script, []byte(maintainerScript(t, name, root)), 0o600); err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", mockNode+`mock corosync 'echo "$INSTALLED"'; mock restore_inherited :; mock daemon :
				mv usr/sbin/daemon .; printf 'totem {\n\t%s\n}\n' "$LINE" >etc/corosync/corosync.conf
				PATH=$PWD/usr/sbin:$PATH sh `+script+` upgrade 3.2.0-1`)
			cmd.Dir, cmd.Env = root, append(os.Environ(), "INSTALLED="+c.installed, "LINE="+c.line)
			out, err := cmd.CombinedOutput()
			if (err != nil) != c.refused || strings.Contains(string(out), "Set crypto_cipher to aes256") != c.refused {
				t.Errorf("%s, %+v: %v\n%s", name, c, err, out)
			}
		}
	}
}
