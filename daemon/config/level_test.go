package config

import (
	"errors"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// TestStateDir has the order of 3.1.10: the file, the environment, the default.
func TestStateDir(t *testing.T) {
	m := icmap.New()
	t.Setenv("STATE_DIRECTORY", "")
	if got := StateDir(m); got != DefaultStateDir {
		t.Errorf("default: %q", got)
	}
	t.Setenv("STATE_DIRECTORY", "/var/lib/private/corosync")
	if got := StateDir(m); got != "/var/lib/private/corosync" {
		t.Errorf("environment: %q", got)
	}
	_ = m.SetString("system.state_dir", "/srv")
	if got := StateDir(m); got != "/srv" {
		t.Errorf("file: %q", got)
	}
}

// TestPortInUse publishes the port of each knet link, which the file may not name.
func TestPortInUse(t *testing.T) {
	m, _, err := load(t, withNodes(2, ""))
	if err != nil {
		t.Fatal(err)
	}
	if port, err := m.GetUint16("runtime.config.totem.interface.0.mcastport"); port != DefaultPort || err != nil {
		t.Errorf("port %d: %v", port, err)
	}
}

// TestNoCryptoKeys keeps the meaning that such a file has in 3.1: standard builds of 3.2 encrypt, and
// would not hear the nodes that are still to be upgraded.
func TestNoCryptoKeys(t *testing.T) {
	_, c, err := load(t, withNodes(2, ""))
	if err != nil || c.Crypto.Enabled() {
		t.Errorf("%+v, %v", c.Crypto, err)
	}
}

// TestCipherAlone has the hash of 3.2. A hash alone keeps the meaning that it has in 3.1.
func TestCipherAlone(t *testing.T) {
	for line, want := range map[string]string{"crypto_cipher: aes128": "aes128/sha256", "crypto_hash: sha1": "none/sha1"} {
		_, c, err := load(t, withNodes(2, line+"\nkey: "+strings.Repeat("k", 128)))
		if err != nil || c.Crypto.Cipher+"/"+c.Crypto.Hash != want {
			t.Errorf("%s: %+v, %v", line, c, err)
		}
	}
}

// TestReloadErrorMessage keeps what the running totem refused until the next reload.
func TestReloadErrorMessage(t *testing.T) {
	r := running(t, withNodes(2, ""))
	commit := func(err error) {
		log := logsys.ToFunc(logsys.Info, nil, func(logsys.Record) {}).Logger("CFG")
		apply := func(*Config) error { return err }
		_, _ = Prepare(ParseFile, "/etc/corosync/corosync.conf", node1(withNodes(2, ""))).Commit(r.m, r.c, log, apply)
	}
	commit(errors.New("no such cipher"))
	if s, err := r.m.GetString("config.reload_error_message"); s != "no such cipher" || err != nil {
		t.Errorf("%q, %v", s, err)
	}
	commit(nil)
	if r.m.Has("config.reload_error_message") {
		t.Error("still there after a reload that was applied")
	}
}
