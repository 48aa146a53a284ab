package envelope

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/subtle"
	"encoding"
	"hash"
)

// stdCBC is AES-CBC of the standard library. A cipher.BlockMode has no documented way to change its IV,
// and a new one per packet would allocate. So each direction is one endless CBC stream, which is
// steered to the salt of each packet.
type stdCBC struct {
	enc, dec cipher.BlockMode
	chain    [blockSize]byte // the last ciphertext block of enc
	discard  [blockSize]byte
}

func newStdCBC(key []byte) *stdCBC {
	block, err := aes.NewCipher(key)
	if err != nil {
		panic(err) // the size of the key comes from a table
	}
	var iv [blockSize]byte
	return &stdCBC{enc: cipher.NewCBCEncrypter(block, iv[:]), dec: cipher.NewCBCDecrypter(block, iv[:])}
}

func (c *stdCBC) encrypt(frames [][]byte) {
	for _, f := range frames {
		// enc adds chain to the first block. Cancel that, and add the salt instead.
		first := f[saltSize:][:blockSize]
		subtle.XORBytes(first, first, c.chain[:])
		subtle.XORBytes(first, first, f[:saltSize])
		c.enc.CryptBlocks(f[saltSize:], f[saltSize:])
		copy(c.chain[:], f[len(f)-blockSize:])
	}
}

func (c *stdCBC) decrypt(dst, frame []byte) {
	c.dec.CryptBlocks(c.discard[:], frame[:saltSize])
	c.dec.CryptBlocks(dst, frame[saltSize:])
}

// wipe leaves the key schedule to the garbage collector: the standard library cannot erase it.
func (c *stdCBC) wipe() { *c = stdCBC{} }

// stdMAC is HMAC over a hash of the standard library. It keeps the two states after the blocks that
// depend on the key only. crypto/hmac does the same, but its copies cannot be wiped.
type stdMAC struct {
	h            hash.Hash
	inner, outer []byte
}

// What HMAC adds to the key, RFC 2104.
const innerPad, outerPad = 0x36, 0x5c

// hmacKey makes the key as long as a block of the hash. The caller clears it.
func hmacKey(newHash func() hash.Hash, key []byte) []byte {
	size := newHash().BlockSize()
	block := make([]byte, size)
	if len(key) > size {
		h := newHash()
		defer scrub(h)
		h.Write(key)
		h.Sum(block[:0])
	} else {
		copy(block, key)
	}
	return block
}

func newStdMAC(newHash func() hash.Hash, key []byte) *stdMAC {
	block := hmacKey(newHash, key)
	defer clear(block)
	m := &stdMAC{h: newHash()}
	absorb := func(pad byte) []byte {
		h := newHash()
		defer scrub(h)
		for i := range block {
			block[i] ^= pad
		}
		h.Write(block)
		for i := range block {
			block[i] ^= pad
		}
		state, err := h.(encoding.BinaryMarshaler).MarshalBinary()
		if err != nil {
			panic(err) // hashes of the standard library have no such error
		}
		return state
	}
	m.inner, m.outer = absorb(innerPad), absorb(outerPad)
	return m
}

func (m *stdMAC) sum(tags [][maxHash]byte, messages [][]byte) {
	for i, msg := range messages {
		tag := tags[i][:0]
		m.resume(m.inner)
		m.h.Write(msg)
		tag = m.h.Sum(tag)
		m.resume(m.outer)
		m.h.Write(tag)
		m.h.Sum(tag[:0])
	}
}

func (m *stdMAC) resume(state []byte) {
	if err := m.h.(encoding.BinaryUnmarshaler).UnmarshalBinary(state); err != nil {
		panic(err) // the state comes from the same hash
	}
}

func (m *stdMAC) wipe() {
	clear(m.inner)
	clear(m.outer)
	scrub(m.h)
}

// scrub overwrites the state of a hash and the partial block that it buffers.
func scrub(h hash.Hash) {
	h.Reset()
	h.Write(make([]byte, h.BlockSize()-1))
	h.Write([]byte{0})
}
