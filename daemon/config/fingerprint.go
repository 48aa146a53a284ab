package config

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// Fingerprint returns CIPHER/HASH/DIGEST, which is equal on nodes that can read each other's packets, and is no secret.
func (c *Crypto) Fingerprint() string {
	return fmt.Sprintf("%s/%s/%s", strings.ReplaceAll(strings.TrimSuffix(c.Cipher, "-cbc"), "-", ""), c.Hash, c.KeyDigest())
}

// KeyDigest returns a truncated HMAC, or "" without a key. A plain hash would be the MAC key itself, because HMAC
// hashes long keys. The digest is stored and sent to peers, so it must not change.
func (c *Crypto) KeyDigest() string {
	const digestBytes = 8
	var digest []byte
	if len(c.Key) > 0 {
		mac := hmac.New(sha256.New, c.Key)
		mac.Write([]byte("corosync key fingerprint"))
		digest = mac.Sum(nil)[:digestBytes]
	}
	return fmt.Sprintf("%x", digest)
}

// CryptoKeys is a copy of the keys from which Crypto is read.
type CryptoKeys struct{ m *icmap.Map }

// SaveCryptoKeys copies them from m.
func SaveCryptoKeys(m *icmap.Map) CryptoKeys {
	saved := icmap.New()
	CryptoKeys{m}.Restore(saved)
	return CryptoKeys{saved}
}

// Restore makes the keys of m equal to the copy.
func (k CryptoKeys) Restore(m *icmap.Map) {
	for _, word := range []string{"crypto_model", "crypto_cipher", "crypto_hash", "secauth", "keyfile", "key"} {
		if v, ok := k.m.Get("totem." + word); ok {
			_ = m.Set("totem."+word, v.Clone()) // it was valid before
		} else {
			_ = m.Delete("totem." + word) // usually absent
		}
	}
}

// Read returns the settings with the present content of the key file.
func (k CryptoKeys) Read(env Env) (*Crypto, error) {
	var c Crypto
	return &c, c.read(k.m, env)
}
