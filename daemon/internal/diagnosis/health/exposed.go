package health

import (
	"os"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/logsys"
)

// warnExposed tells the operator of a ring whose frames anybody can forge.
func warnExposed(c *config.Config, set logsys.Settings, log logsys.Logger) {
	if c.Crypto.Enabled() {
		return
	}
	// 3.2 encrypts where the file says nothing. A node that did so would not hear those of 3.1.
	cure := "set totem.transport to knet, with crypto_cipher and crypto_hash"
	if c.Totem.Transport == config.Knet {
		cure = "generate a key with corosync-keygen, copy it to all nodes, set totem.crypto_cipher to aes256 and " +
			"totem.crypto_hash to sha256, and reload"
	}
	log.Warningf("Cluster traffic is not encrypted (totem.transport: %s). Any user on a host that can reach a node "+
		"can forge packets to shut down nodes or send to any CPG group. To enable encryption, %s. "+
		"See SECURITY in corosync.conf(5).",
		c.Totem.Transport, cure)
	seen := make(map[string]bool)
	check := func(t *logsys.Target) {
		if t.Logfile == "" || seen[t.Logfile] {
			return
		}
		seen[t.Logfile] = true
		if st, err := os.Stat(t.Logfile); err == nil && st.Mode().IsRegular() && st.Mode()&0o004 != 0 {
			log.Warningf("Log file %s is world-readable and reveals the ring id, which is needed to forge packets. Run: chmod o-r %s", t.Logfile, t.Logfile)
		}
	}
	check(&set.Target)
	for _, t := range set.Subsys {
		check(&t)
	}
}
