package convert

import (
	"cmp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
)

// crypto returns the cipher and the hash of the file, given whether secauth counts as on.
func (d *document) crypto(secauth bool) (cipher, hash string) {
	cipher, hash = "none", "none"
	if secauth {
		cipher, hash = "aes256", "sha256"
	}
	return cmp.Or(d.last("totem.crypto_cipher").Value, cipher), cmp.Or(d.last("totem.crypto_hash").Value, hash)
}

// oldCrypto is crypto as 1.x and 2.x read the file: secauth was on unless it was exactly "off".
func (d *document) oldCrypto() (cipher, hash string) {
	return d.crypto(d.last("totem.secauth").Value != "off")
}

// losesCrypto reports whether the file may be one of 2.x that corosync 3 would run with less protection.
func (d *document) losesCrypto() bool {
	oldCipher, oldHash := d.oldCrypto()
	cipher, hash := d.crypto(d.last("totem.secauth").Value == "on")
	return (cipher != oldCipher || hash != oldHash) && !d.isCurrent()
}

// isCurrent reports whether the file has a setting that came with corosync 3.
func (d *document) isCurrent() bool {
	words := []string{"linknumber", "link_mode", "crypto_model", "cluster_uuid", "config_revision", "silence_timeout"}
	for _, section := range append(d.all("totem"), d.all("totem.interface")...) {
		for _, s := range section.Body {
			if strings.HasPrefix(s.Name, "knet_") || slices.Contains(words, s.Name) {
				return true
			}
		}
	}
	return d.last("totem.transport").Value == string(config.Knet)
}

// convertCrypto keeps traffic encrypted unless the file turns that off.
func (d *document) convertCrypto() {
	cipher, hash := d.oldCrypto()
	if cipher == "3des" {
		cipher = "aes256"
	}
	if cipher != "none" && hash == "none" {
		hash = "sha256"
	}
	for _, s := range d.all("totem.secauth") {
		d.remove(s)
	}
	d.set(d.last("totem"), "crypto_cipher", cipher)
	d.set(d.last("totem"), "crypto_hash", hash)
	if d.losesCrypto() {
		d.note("Corosync 1 and 2 encrypted and authenticated by default, and corosync 3 does not.")
	}
	if hash == "none" {
		d.note("Traffic stays unencrypted. To protect it, see SECURITY in corosync.conf(5).")
	} else {
		d.note("Set crypto_cipher to %s and crypto_hash to %s. All nodes need the same authkey; the existing one works.", cipher, hash)
	}
}
