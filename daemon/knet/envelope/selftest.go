package envelope

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"hash"
)

// The known-answer tests catch an implementation that is consistently wrong on some CPU, for example
// by using another key. Nodes of the same kind would communicate without noticing.
//
// Keys and frames consist of the bytes 1, 2, 3 and so on. The answers come from OpenSSL.
const (
	testFrameBytes  = saltSize + 10*blockSize // more blocks than are decrypted in parallel
	testFrames      = 9                       // more frames than are encrypted in parallel
	testMACKeyBytes = 160                     // longer than the block of every hash
)

// cbcAnswers has the last ciphertext block, which depends on all others, for each key size.
var cbcAnswers = map[int]string{
	16: "9cad5f5eba7f2310e796beeea29af415",
	24: "a2e00691b8b5da8b27c5be082e9eb8c1",
	32: "ee648d5f60a3449f78da703fc29dbe6f",
}

// macAnswers has the HMAC of the frame for each hash.
var macAnswers = map[string]string{
	"md5":    "f3e268c322e0a7bd96df1adc560d8ebe",
	"sha1":   "371f82d983f9d94b895c3796682f121a40d23acf",
	"sha256": "fd4bd33c784ddc9b9f291f09ebe961fcc12ca563ff78a7cad68fcb57713c63c6",
	"sha384": "51e001cd42e066b82254407eb486813e03b790505c184a22b5204c89e4ed206228cd99b411250cb0bca9193970d43c47",
	"sha512": "ab6317d928ebacf726f9eaa2d58e405806e98b45678fd00a1dbae2bd8dfd5063a4b008ad5cca21cba8b6af878e0642042a134a46ad6dcbb3504e81e7ffc3aef3",
}

func countingBytes(n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(i + 1)
	}
	return b
}

func knownFrames() [][]byte {
	frames := make([][]byte, testFrames)
	for i := range frames {
		frames[i] = countingBytes(testFrameBytes)
	}
	return frames
}

// checkCBC runs the known-answer test on a cipher from create.
func checkCBC(create func(key []byte) cbc, keySize int) error {
	key := countingBytes(keySize)
	c := create(key)
	clear(key) // as callers of New do
	frames := knownFrames()
	c.encrypt(frames)
	for _, frame := range frames {
		if hex.EncodeToString(frame[len(frame)-blockSize:]) != cbcAnswers[keySize] {
			return fmt.Errorf("%w: aes%d encryption failed its known-answer test", ErrConfig, 8*keySize)
		}
		if c.decrypt(frame[saltSize:], frame); !bytes.Equal(frame, countingBytes(testFrameBytes)) {
			return fmt.Errorf("%w: aes%d decryption failed its known-answer test", ErrConfig, 8*keySize)
		}
	}
	return nil
}

// checkMAC runs the known-answer test on the HMAC with the named hash.
func checkMAC(name string, newHash func() hash.Hash) error {
	key := countingBytes(testMACKeyBytes)
	m := selectMAC(name, newHash, key)
	clear(key)
	var tags [testFrames][maxHash]byte
	m.sum(tags[:], knownFrames())
	size := newHash().Size()
	for _, tag := range tags {
		if hex.EncodeToString(tag[:size]) != macAnswers[name] {
			return fmt.Errorf("%w: HMAC with %s failed its known-answer test", ErrConfig, name)
		}
	}
	return nil
}
