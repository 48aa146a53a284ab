package config

import (
	"bytes"
	"testing"
)

// The fingerprint is a wire format, and ignores the differences that leave the packets the same.
func TestFingerprint(t *testing.T) {
	for model, cipher := range map[string]string{"nss": "aes256", "openssl": "aes-256-cbc"} {
		c := Crypto{Model: model, Cipher: cipher, Hash: "sha1", Key: bytes.Repeat([]byte("a"), 128)}
		if got := c.Fingerprint(); got != "aes256/sha1/6832df38b4ab81b6" {
			t.Errorf("%s: %s", cipher, got)
		}
	}
}
