package envelope

import (
	"bufio"
	"bytes"
	"crypto/subtle"
	"fmt"
	"os"
	"strings"
	"testing"
)

// CVE-2026-15811-wipe: after Wipe no copy of the key is left in the memory of the process, nor of
// the blocks that HMAC makes of it.
func TestWipe(t *testing.T) {
	for number, c := range [][2]string{{"none", "sha512"}, {"aes128", "md5"}, {"aes192", "sha1"}, {"aes256", "sha256"}, {"aes256", "sha384"}} {
		cipher, hash := c[0], c[1]
		t.Run(cipher+"-"+hash, func(t *testing.T) {
			if _, std := newCBC(make([]byte, 16)).(*stdCBC); std && cipher != "none" {
				t.Skip("skip: this CPU uses the AES of the standard library, which cannot erase a key")
			}
			key := make([]byte, MinKey)
			for i := range key {
				key[i] = byte(i*i) ^ 0xa7 ^ byte(number)
			}
			hidden := make([]byte, 16) // the search may not find itself
			for i := range hidden {
				hidden[i] = ^key[i]
			}
			use := func() *Box {
				b, err := New(Config{Cipher: cipher, Hash: hash, Key: key})
				if err != nil {
					t.Fatal(err)
				}
				if _, err := b.Open(nil, b.Seal(nil, []byte("packet"))); err != nil {
					t.Fatal(err)
				}
				return b
			}
			b := use()
			clear(key)
			b.Wipe()
			if found := search(t, hidden); len(found) > 0 {
				t.Errorf("the key is still at %v", found)
			}
			// Last, for a search that meets the key copies it: a signal saves the registers.
			subtle.XORBytes(key, hidden, bytes.Repeat([]byte{0xff}, len(hidden)))
			b = use()
			clear(key)
			if found := search(t, hidden); cipher != "none" && len(found) == 0 {
				t.Error("the search does not find the key that is in use")
			}
			b.Wipe()
		})
	}
}

// search looks for a secret, given inverted, and for it as HMAC's inner and outer padding change it.
func search(t *testing.T, hidden []byte) (found []string) {
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		t.Skip("needs /proc/self/maps:", err)
	}
	mem, err := os.Open("/proc/self/mem")
	if err != nil {
		t.Skip("needs /proc/self/mem:", err)
	}
	defer mem.Close()
	inverted, ones := make([]byte, 1<<20), bytes.Repeat([]byte{0xff}, 1<<20)
	for lines := bufio.NewScanner(bytes.NewReader(maps)); lines.Scan(); {
		var from, to int64
		var mode string
		if _, err := fmt.Sscanf(lines.Text(), "%x-%x %s", &from, &to, &mode); err != nil || !strings.HasPrefix(mode, "rw") {
			continue
		}
		for at := from; at < to; at += int64(len(inverted)) - 16 {
			n, _ := mem.ReadAt(inverted[:min(to-at, int64(len(inverted)))], at)
			subtle.XORBytes(inverted[:n], inverted[:n], ones)
			for _, pad := range []byte{0, 0x36, 0x5c} {
				want := make([]byte, len(hidden))
				for i := range want {
					want[i] = hidden[i] ^ pad
				}
				for p := 0; ; p++ {
					i := bytes.Index(inverted[p:n], want)
					if i < 0 {
						break
					}
					p += i
					found = append(found, fmt.Sprintf("%x, xor %x", at+int64(p), pad))
				}
				clear(want)
			}
			clear(inverted)
		}
	}
	return found
}
