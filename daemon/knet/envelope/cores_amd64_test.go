//go:build !purego

package envelope

import (
	"bytes"
	"crypto/sha256"
	"math/rand/v2"
	"testing"
)

// FuzzCores holds the cores in assembly against the standard library: packets of all lengths, several
// together, with all sizes of keys.
func FuzzCores(f *testing.F) {
	if !haveAES || !haveSHA {
		f.Skip("needs a processor with AES and SHA instructions")
	}
	f.Add(uint64(1), uint8(1), uint16(26))
	f.Add(uint64(2), uint8(7), uint16(100))
	f.Add(uint64(3), uint8(45), uint16(1400))
	f.Add(uint64(4), uint8(64), uint16(2000))
	f.Fuzz(func(t *testing.T, seed uint64, count uint8, most uint16) {
		r := rand.New(rand.NewPCG(seed, 0))
		random := func(n int) []byte {
			b := make([]byte, n)
			for i := range b {
				b[i] = byte(r.Uint32())
			}
			return b
		}
		key := random(16 + 8*r.IntN(3))
		ours, std := newAESNI(key), newStdCBC(key)
		var frames, want [][]byte
		for range min(count, maxBatch) {
			n := 1 + int(most)/16
			if r.IntN(2) == 0 {
				n = 1 + r.IntN(n)
			}
			frames = append(frames, random(saltSize+16*n))
			want = append(want, bytes.Clone(frames[len(frames)-1]))
		}
		ours.encrypt(frames)
		std.encrypt(want)
		for i := range frames {
			if !bytes.Equal(frames[i], want[i]) {
				t.Fatalf("packet %d of %d, %d bytes, is encrypted differently", i, len(frames), len(want[i]))
			}
			apart := make([]byte, len(want[i])-saltSize)
			ours.decrypt(apart, frames[i])
			ours.decrypt(frames[i][saltSize:], frames[i])
			std.decrypt(want[i][saltSize:], want[i])
			if !bytes.Equal(frames[i], want[i]) || !bytes.Equal(apart, want[i][saltSize:]) {
				t.Fatalf("packet %d of %d, %d bytes, is decrypted differently", i, len(frames), len(want[i]))
			}
		}

		key = random(r.IntN(200))
		var tags, wantTags [maxBatch][maxHash]byte
		equal := r.IntN(int(most) + 1)
		for i := range frames {
			if r.IntN(20) > 0 {
				frames[i] = random(equal)
			}
		}
		newSHANI(sha256.New, key).sum(tags[:len(frames)], frames)
		newStdMAC(sha256.New, key).sum(wantTags[:len(frames)], frames)
		for i := range frames {
			if tags[i] != wantTags[i] {
				t.Fatalf("the code of message %d of %d, %d bytes, differs", i, len(frames), len(frames[i]))
			}
		}
	})
}

// BenchmarkCores measures each part of the work alone, beside the standard library.
func BenchmarkCores(b *testing.B) {
	frames := make([][]byte, maxBatch)
	for i := range frames {
		frames[i] = make([]byte, saltSize+1408)
	}
	var tags [maxBatch][maxHash]byte
	key := testKey(256)
	run := func(name string, n int, f func(frames [][]byte)) {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(n * 1408))
			for b.Loop() {
				f(frames[:n])
			}
		})
	}
	for _, c := range []struct {
		name string
		cbc  cbc
		mac  mac
	}{{"ours", newAESNI(key[:32]), newSHANI(sha256.New, key)}, {"std", newStdCBC(key[:32]), newStdMAC(sha256.New, key)}} {
		for name, n := range map[string]int{"one": 1, "many": len(frames)} {
			run(c.name+"/encrypt/"+name, n, c.cbc.encrypt)
			run(c.name+"/hmac/"+name, n, func(f [][]byte) { c.mac.sum(tags[:len(f)], f) })
		}
		run(c.name+"/decrypt", 1, func(f [][]byte) { c.cbc.decrypt(f[0][saltSize:], f[0]) })
	}
}
