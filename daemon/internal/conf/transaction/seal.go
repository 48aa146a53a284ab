package transaction

import (
	"crypto/ecdh"
	"crypto/hpke"
	"crypto/rand"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/totem"
)

// A new key is encrypted with HPKE (RFC 9180) to a key pair that each member generates for the transaction. Whoever has
// the old key and a recording of the traffic therefore cannot read it.
const (
	keyBytes = 256 // as corosync-keygen
	hpkeInfo = "corosync-go key rotation 1"
)

func kem() hpke.KEM { return hpke.DHKEM(ecdh.P256()) }

func newKey() []byte {
	key := make([]byte, keyBytes)
	_, _ = rand.Read(key) // never fails
	return key
}

func (d *decision) sealNewKey(checks reports) error {
	key := newKey()
	d.Key, d.Sealed = fingerprint(key), map[totem.NodeID][]byte{}
	for id, r := range checks {
		public, err := kem().NewPublicKey(r.Check.PublicKey)
		if err == nil {
			d.Sealed[id], err = hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(hpkeInfo), key)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func openKey(private hpke.PrivateKey, sealed []byte) ([]byte, error) {
	return hpke.Open(private, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(hpkeInfo), sealed)
}

// fingerprint identifies a key without disclosing it.
func fingerprint(key []byte) string { return (&config.Crypto{Key: key}).KeyDigest() }
