//go:build !purego

package envelope

import "hash"

var haveAES, haveSHA = func() (aes, sha bool) {
	const ssse3, sse41, aesni = 1 << 9, 1 << 19, 1 << 25 // leaf 1, ECX
	const shani = 1 << 29                                // leaf 7, EBX
	most, _, _, _ := cpuid(0, 0)
	_, _, c1, _ := cpuid(1, 0)
	if most >= 7 {
		_, b7, _, _ := cpuid(7, 0)
		sha = b7&shani != 0 && c1&ssse3 != 0 && c1&sse41 != 0
	}
	return c1&aesni != 0, sha
}()

func cpuid(leaf, subleaf uint32) (a, b, c, d uint32)

func newCBC(key []byte) cbc {
	if haveAES {
		return newAESNI(key)
	}
	return newStdCBC(key)
}

func newMAC(name string, newHash func() hash.Hash, key []byte) mac {
	if haveSHA && name == "sha256" {
		return newSHANI(newHash, key)
	}
	for _, kernel := range shaKernels {
		if kernel.supported && name == "sha256" {
			return newMultiBuffer(kernel, key)
		}
	}
	return newStdMAC(newHash, key)
}
