//go:build system

package packages

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// runInstallation runs a script beside an installed daemon, if its version is given. The new daemon prints a warning.
// The options may name other.conf, which has the line; corosync.conf is then harmless.
func runInstallation(t *testing.T, name, args, installed, options, line string) (string, error) {
	t.Helper()
	root := t.TempDir()
	script := filepath.Join(root, "script")
	if err := os.WriteFile(script, []byte(maintainerScript(t, name, root)), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", mockNode+`mock restore_inherited :
		mock corosync 'case $1 in -v) echo "$INSTALLED" | grep .;; *) echo "Upstream 3.2 defaults"; echo other advice;; esac'
		cp usr/sbin/corosync daemon
		printf 'totem {\n\t%s\n}\n' "$LINE" | tee other.conf >etc/corosync/corosync.conf
		if [ "$FLAGS" ]; then
			echo 'crypto_cipher: none' >etc/corosync/corosync.conf
			mkdir etc/sysconfig; echo "COROSYNC_OPTIONS='$FLAGS'" >etc/sysconfig/corosync
		fi
		PATH=$PWD/usr/sbin:$PATH sh `+script+" "+args)
	cmd.Dir, cmd.Env = root, append(os.Environ(), "INSTALLED="+installed, "LINE="+line, "FLAGS="+options)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// TestSwitchKeepsCipher refuses to replace an upstream daemon that encrypts differently with the same file.
func TestSwitchKeepsCipher(t *testing.T) {
	t.Parallel()
	const standard = "version '3.2.0' Built-in features: systemd"
	for _, c := range []struct{ installed, options, line, advice string }{
		{standard, "", "# crypto_cipher: aes256", "aes256"},
		{standard, "", "crypto_hash: sha256", "aes256"},
		{standard, "", "crypto_cipher: aes-128-cbc", "aes256"},
		{standard, "", "crypto_cipher: aes-256-cbc", ""},
		{standard, "", "crypto_cipher: aes128", ""},
		{standard, "", "secauth: on", ""},
		{standard, "-c other.conf", "", "aes256"},
		{standard, "-l pid -fcother.conf", "", "aes256"},
		{standard, "-l other.conf", "", ""},
		{standard + " unencrypted", "", "", ""},
		{standard + " unencrypted", "", "crypto_cipher: aes-256-cbc", "none"},
		{standard + " unencrypted", "", "secauth: on\ncrypto_cipher: aes-128-cbc", "aes256"},
		{standard + " unencrypted", "", "secauth: on\ncrypto_cipher: aes-256-cbc", ""},
		{"version '3.2.0' This is corosync-go", "", "", ""},
		{"version '3.1.9'", "", "", ""},
	} {
		for _, name := range []string{"corosync.preinst", "%pre"} {
			out, err := runInstallation(t, name, "upgrade 3.2.0-1", c.installed, c.options, c.line)
			refused := c.advice != ""
			if (err != nil) != refused || strings.Contains(out, "Set crypto_cipher to "+c.advice) != refused {
				t.Errorf("%s, %+v: %v\n%s", name, c, err, out)
			}
		}
	}
}

// The upstream daemon may have been removed first. Only dpkg remembers its version.
func TestCipherAfterRemoval(t *testing.T) {
	t.Parallel()
	const warning = "corosync: warning: Upstream 3.2 defaults\n"
	for _, c := range []struct {
		script, args string
		refused      bool
	}{
		{"corosync.preinst", "install 3.2.0-1", true},
		{"corosync.preinst", "install 3.1.9-2", false},
		{"corosync.preinst", "install 1:3.2.0+gov0.4.0+1", false},
		{"corosync.preinst", "install", false},
		{"%post", "1", false},
	} {
		out, err := runInstallation(t, c.script, c.args, "", "", "")
		if (err != nil) != c.refused || (out == warning) == c.refused {
			t.Errorf("%+v: %v\n%s", c, err, out)
		}
	}
}
