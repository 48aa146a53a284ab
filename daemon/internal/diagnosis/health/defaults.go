package health

import (
	"os"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
)

// encryptedIn32 reports a file without a cipher that a standard build of upstream 3.2 runs with aes256. That needs a key.
func encryptedIn32(cfg *config.Config, db *icmap.Map) bool {
	if cfg.Totem.Transport != config.Knet || len(cfg.Nodes) < 2 || !config.OmitsCipher(db) {
		return false
	}
	_, err := os.Stat(config.DefaultKeyfile)
	return !os.IsNotExist(err) || db.Has("totem.keyfile") || db.Has("totem.key")
}

// examineDefaults is no finding of a running cluster, whose members evidently agree.
func examineDefaults(cfg *config.Config, db *icmap.Map) []finding {
	if !encryptedIn32(cfg, db) {
		return nil
	}
	return []finding{{"config-mismatch", "totem.crypto_cipher is not set, so this node does not encrypt",
		"Upstream 3.2 defaults to aes256 and sha256, and cannot form a ring with it.",
		"To join such nodes, set crypto_cipher to aes256. To stay unencrypted, set it to none."}}
}

// withDefaultsAdvice names the likely cause of rejected packets. Copying the files of a member, the usual remedy, would change nothing.
func withDefaultsAdvice(rejected []finding, cfg *config.Config, db *icmap.Map) []finding {
	if len(rejected) > 0 && encryptedIn32(cfg, db) {
		rejected[0].do = "If those nodes run upstream 3.2, which encrypts by default, set totem.crypto_cipher to aes256 here, and restart corosync. " +
			"Otherwise: " + rejected[0].do
	}
	return rejected
}
