//go:build !purego

package envelope

import (
	"encoding/binary"
	"math/bits"
)

// aesNI is AES-CBC with the instructions of the processor.
//
// A round of AES takes 4 cycles, and two rounds can begin in each. Encryption of one packet needs the
// result of one block for the next, so it uses an eighth of that. Here 8 packets are encrypted in
// turn, and 8 blocks of a packet decrypted. All of it takes the same time for all data and keys.
type aesNI struct {
	rounds   int
	enc, dec roundKeys

	// What is left of the packets in work, each from the last encrypted block (at first the salt) on.
	left [lanes][]byte
	at   [lanes]*byte
}

const lanes = 8

type roundKeys [15][blockSize]byte

// encryptLanes encrypts the next blocks of 8 packets in place. Each pointer is to the block before them. Equal
// pointers do no harm: these lanes do the same at the same time.
//
//go:noescape
func encryptLanes(keys *roundKeys, rounds int, at *[lanes]*byte, blocks int)

// decryptBlocks writes plain blocks to dst. The block before src has to be readable: it is the salt.
//
//go:noescape
func decryptBlocks(keys *roundKeys, rounds int, dst, src *byte, blocks int)

// subWord is the S-box for four bytes. It reads no table, whose place in the cache could tell of the key.
func subWord(w uint32) uint32

// invMixColumns makes a key of encryption one of decryption.
//
//go:noescape
func invMixColumns(dst, src *[blockSize]byte)

func newAESNI(key []byte) *aesNI {
	c := new(aesNI)
	c.rounds = len(key)/4 + 6
	c.enc.expand(key, c.rounds)
	c.dec[0], c.dec[c.rounds] = c.enc[c.rounds], c.enc[0]
	for i := 1; i < c.rounds; i++ {
		invMixColumns(&c.dec[i], &c.enc[c.rounds-i])
	}
	return c
}

// expand is the key expansion of FIPS 197, 5.2.
func (k *roundKeys) expand(key []byte, rounds int) {
	word := func(i int) []byte { return k[i/4][i%4*4:][:4] }
	n := len(key) / 4
	rcon := uint32(1)
	for i := range 4 * (rounds + 1) {
		if i < n {
			copy(word(i), key[4*i:])
			continue
		}
		w := binary.LittleEndian.Uint32(word(i - 1))
		switch {
		case i%n == 0:
			w = subWord(bits.RotateLeft32(w, -8)) ^ rcon
			rcon = rcon<<1 ^ rcon>>7*0x11b
		case n > 6 && i%n == 4:
			w = subWord(w)
		}
		binary.LittleEndian.PutUint32(word(i), w^binary.LittleEndian.Uint32(word(i-n)))
	}
}

func (c *aesNI) encrypt(frames [][]byte) {
	active := 0
	for {
		for ; active < lanes && len(frames) > 0; active++ {
			c.left[active], frames = frames[0], frames[1:]
		}
		if active == 0 {
			return
		}
		blocks := len(c.left[0])/blockSize - 1
		for i := range lanes {
			if i < active {
				blocks = min(blocks, len(c.left[i])/blockSize-1)
				c.at[i] = &c.left[i][0]
			} else {
				c.at[i] = c.at[0]
			}
		}
		encryptLanes(&c.enc, c.rounds, &c.at, blocks)
		for i := active - 1; i >= 0; i-- {
			c.left[i] = c.left[i][blocks*blockSize:]
			if len(c.left[i]) == blockSize {
				active--
				c.left[i], c.left[active] = c.left[active], nil
			}
		}
	}
}

func (c *aesNI) decrypt(dst, frame []byte) {
	decryptBlocks(&c.dec, c.rounds, &dst[0], &frame[saltSize], len(frame)/blockSize-1)
}

func (c *aesNI) wipe() { *c = aesNI{} }
