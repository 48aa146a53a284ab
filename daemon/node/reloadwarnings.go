package node

import (
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/lint"
	"github.com/corosync-go/corosync/daemon/totem"
)

// keyReloadWarnings has the warnings of the last reload, one on each line.
const keyReloadWarnings = "config.reload_warnings"

// lintCandidate calls done with the linter's warnings, which are computed off the loop. They are part of Env.Diagnosis.
func (n *Node) lintCandidate(c *config.Candidate, done func([]string)) {
	path := n.config.Path
	text, ok := c.File(path)
	if !ok || n.env.Diagnosis == nil {
		done(nil)
		return
	}
	var lines []string
	n.env.Offload(func() {
		start, _, _ := c.Startup() // the linter also works without it
		for _, p := range append(lint.Check(path, text, start), lint.ServiceFiles(c)...) {
			lines = append(lines, p.String())
		}
	}, func() { done(lines) })
}

func restartWarning(keys []string) []string {
	if len(keys) == 0 {
		return nil
	}
	return []string{"these changes need a restart: " + strings.Join(keys, " ")}
}

// encryptionWarnings describes the consequences of a finished change from the old settings.
func (n *Node) encryptionWarnings(old *config.Crypto) (lines []string) {
	switch now := &n.config.Crypto; {
	case now.Fingerprint() == old.Fingerprint():
		return nil
	case !now.Enabled():
		lines = append(lines, "cluster traffic is now neither encrypted nor authenticated: totem.crypto_cipher and totem.crypto_hash are none")
	case now.Cipher == "none" && old.Cipher != "none":
		lines = append(lines, "cluster traffic is no longer encrypted: totem.crypto_cipher is none")
	}
	if old.Cipher != "none" && n.config.Crypto.Cipher == "none" && config.OmitsCipher(n.db) {
		lines = append(lines, "upstream 3.2 defaults to aes256 for this file, and cannot form a ring with this node; set totem.crypto_cipher")
	}
	var absent []string
	for i := range n.config.Nodes {
		if id := totem.NodeID(n.config.Nodes[i].NodeID); !slices.Contains(n.router.Members(), id) {
			name, _ := n.reloader().Name(id)
			absent = append(absent, name)
		}
	}
	if len(absent) > 0 {
		lines = append(lines, "these nodes are not members, and can join only with the new encryption settings: "+strings.Join(absent, ", "))
	}
	return lines
}

func (n *Node) publishWarnings(lines []string) {
	for _, line := range lines {
		n.env.Logs.Logger("CFG").Warningf("%s", line)
	}
	n.publishLines(keyReloadWarnings, lines...)
}

// publishLines stores as many lines as fit into a key. Without any text, it deletes the key.
func (n *Node) publishLines(key string, lines ...string) {
	const omitted = "\nfurther lines are omitted; run corosync -t"
	text := strings.ReplaceAll(strings.Join(lines, "\n"), "\x00", "?")
	if limit := icmap.ValueMaxLen - len(omitted) - 1; len(text) > limit {
		text = text[:limit] + omitted
	}
	if text == "" {
		_ = n.db.Delete(key) // usually absent
	} else if err := n.db.SetString(key, text); err != nil {
		n.log.Errorf("%s: %v", key, err)
	}
}
