package envelope

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/fips140"
	"crypto/hmac"
	"hash"
)

func selectCBC(key []byte) cbc {
	if fips140.Enabled() {
		return newModuleCBC(key)
	}
	return newCBC(key)
}

func selectMAC(name string, newHash func() hash.Hash, key []byte) mac {
	if fips140.Enabled() {
		return &moduleMAC{hmac.New(newHash, key)}
	}
	return newMAC(name, newHash, key)
}

// moduleCBC leaves all of AES-CBC to Go's cryptographic module, including the use of the IV.
type moduleCBC struct {
	block    cipher.Block
	enc, dec cipher.BlockMode
}

func newModuleCBC(key []byte) *moduleCBC {
	block, err := aes.NewCipher(key)
	if err != nil {
		panic(err) // the size of the key comes from a table
	}
	return &moduleCBC{block: block}
}

// withIV reuses a mode if it has the undocumented method SetIV, which saves an allocation per packet.
func (c *moduleCBC) withIV(mode cipher.BlockMode, create func(cipher.Block, []byte) cipher.BlockMode, iv []byte) cipher.BlockMode {
	reusable, ok := mode.(interface{ SetIV([]byte) })
	if !ok {
		return create(c.block, iv)
	}
	reusable.SetIV(iv)
	return mode
}

func (c *moduleCBC) encrypt(frames [][]byte) {
	for _, f := range frames {
		c.enc = c.withIV(c.enc, cipher.NewCBCEncrypter, f[:saltSize])
		c.enc.CryptBlocks(f[saltSize:], f[saltSize:])
	}
}

func (c *moduleCBC) decrypt(dst, frame []byte) {
	c.dec = c.withIV(c.dec, cipher.NewCBCDecrypter, frame[:saltSize])
	c.dec.CryptBlocks(dst, frame[saltSize:])
}

func (c *moduleCBC) wipe() { *c = moduleCBC{} }

// moduleMAC is the module's HMAC, whose state cannot be erased.
type moduleMAC struct{ h hash.Hash }

func (m *moduleMAC) sum(tags [][maxHash]byte, messages [][]byte) {
	for i, msg := range messages {
		m.h.Reset()
		m.h.Write(msg)
		m.h.Sum(tags[i][:0])
	}
}

func (m *moduleMAC) wipe() { m.h = nil }
