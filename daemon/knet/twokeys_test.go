package knet

import (
	"testing"
	"time"
)

// One node changes only the cipher, and later goes back. Its peer has prepared the change, and follows it both times.
func TestPreparedNodeFollowsItsPeer(t *testing.T) {
	for _, ciphers := range [][2]string{{"aes256", "aes128"}, {"none", "aes256"}, {"aes256", "none"}} {
		from, to := &Crypto{Cipher: ciphers[0], Hash: "sha256", Key: testKey}, &Crypto{Cipher: ciphers[1], Hash: "sha256", Key: testKey}
		w := newWorld(t, 2, 1, func(s *Settings) { s.Crypto = from })
		w.RunFor(3 * time.Second)
		decided, waiting := w.nodes[0], w.nodes[1]
		waiting.prepare(to)
		for _, c := range []*Crypto{to, from} {
			decided.prepare(c)
			decided.SwitchCrypto()
			decided.FinishCrypto()
			w.RunFor(5 * time.Second)
			for range 1000 {
				decided.Send(all("there"))
				waiting.Send(all("back"))
				w.RunFor(time.Millisecond)
				waiting.expect("there")
				if decided.expect("back"); t.Failed() {
					t.Fatalf("%v, while the peer uses %s", ciphers, c.Cipher)
				}
			}
		}
	}
}
