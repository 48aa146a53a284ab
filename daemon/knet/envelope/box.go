package envelope

import (
	"crypto/subtle"
	"errors"
	"slices"
)

const (
	saltSize  = 16
	blockSize = 16
	maxHash   = 64

	// maxBatch is how many packets are worked on together. More are cut into several batches, so that
	// what is encrypted is still in the nearest cache when it is hashed.
	maxBatch = 16

	// maxCovered is the most that libknet takes before the HMAC.
	maxCovered = 65536
)

// Reasons why Open refuses a datagram. Only ErrPadding proves that the sender has the key.
var (
	ErrLength  = errors.New("invalid length for an encrypted packet")
	ErrMAC     = errors.New("message authentication failed")
	ErrPadding = errors.New("invalid padding")
)

// Box seals and opens packets with one configuration. One goroutine at a time may use it.
type Box struct {
	cbc cbc // nil: hash only
	mac mac

	saltSize, blockSize, hashSize int

	salts salts

	// Room for the packets of one call, so that no call allocates.
	covered [maxBatch][]byte
	tags    [maxBatch][maxHash]byte
}

// cbc is AES-CBC with one key. A frame is a salt and whole blocks after it.
type cbc interface {
	// encrypt works on each frame in place.
	encrypt(frames [][]byte)
	// decrypt writes the plain blocks of frame to dst. dst is frame[saltSize:] or does not overlap it.
	decrypt(dst, frame []byte)
	wipe()
}

// mac is HMAC with one key.
type mac interface {
	// sum writes the code of each message to the tag of the same index.
	sum(tags [][maxHash]byte, messages [][]byte)
	wipe()
}

// Sizes returns what the arithmetic of the MTU needs: the bytes of salt, cipher block and hash. Without
// a cipher salt and block are 0.
func (b *Box) Sizes() (salt, block, hash int) { return b.saltSize, b.blockSize, b.hashSize }

// Overhead is how many bytes Seal adds to a packet of n bytes.
func (b *Box) Overhead(n int) int {
	if b.cbc == nil {
		return b.hashSize
	}
	return saltSize + blockSize - n%blockSize + b.hashSize
}

// Seal appends the sealed packet to dst and returns the longer slice.
//
// A copy is saved if plain already lies in the spare room of dst, where the salt ends: at
// dst[len(dst)+salt:], with salt from Sizes. Otherwise the two may not overlap.
func (b *Box) Seal(dst, plain []byte) []byte {
	dst, b.covered[0] = b.lay(dst, plain)
	b.finish(1)
	return dst
}

// SealMany does dst[i] = Seal(dst[i], plain[i]) for all packets. The dst[i] may be parts of one buffer,
// each with room for exactly its own packet, as segmentation by the kernel wants it.
func (b *Box) SealMany(dst, plain [][]byte) {
	for len(plain) > 0 {
		n := min(len(plain), maxBatch)
		for i, p := range plain[:n] {
			dst[i], b.covered[i] = b.lay(dst[i], p)
		}
		b.finish(n)
		dst, plain = dst[n:], plain[n:]
	}
}

// lay writes all but the code behind dst, not yet encrypted. covered is the part that the code covers.
func (b *Box) lay(dst, plain []byte) (longer, covered []byte) {
	start, n := len(dst), len(plain)
	size := n + b.Overhead(n)
	if cap(dst)-start < size {
		dst = slices.Grow(dst, size)
	}
	dst = dst[:start+size]
	covered = dst[start : start+size-b.hashSize]
	body := covered[b.saltSize:]
	if n > 0 && &body[0] != &plain[0] {
		copy(body, plain)
	}
	if b.cbc != nil {
		b.salts.next(covered[:saltSize])
		pad := byte(len(body) - n)
		for i := n; i < len(body); i++ {
			body[i] = pad
		}
	}
	return dst, covered
}

// finish encrypts the first n covered parts and writes the codes behind them.
func (b *Box) finish(n int) {
	covered := b.covered[:n]
	if b.cbc != nil {
		b.cbc.encrypt(covered)
	}
	b.mac.sum(b.tags[:n], covered)
	for i, c := range covered {
		copy(c[len(c):len(c)+b.hashSize], b.tags[i][:])
		covered[i] = nil
	}
}

// Open checks a datagram and appends its packet to dst.
//
// With dst = sealed[:0] it opens in place: the result is a part of sealed, and begins where the salt
// ended. Otherwise the two may not overlap. A datagram refused with ErrLength or ErrMAC is unchanged, so
// that another Box can try it.
func (b *Box) Open(dst, sealed []byte) ([]byte, error) {
	if !b.lengthFits(len(sealed)) {
		return nil, ErrLength
	}
	covered := sealed[:len(sealed)-b.hashSize]
	b.covered[0] = covered
	b.mac.sum(b.tags[:1], b.covered[:1])
	b.covered[0] = nil
	if !b.tagFits(0, sealed) {
		return nil, ErrMAC
	}
	if len(dst) == 0 && cap(dst) > 0 && &dst[:1][0] == &sealed[0] {
		return b.decrypt(covered)
	}
	if b.cbc == nil {
		return append(dst, covered...), nil
	}
	start, size := len(dst), len(covered)-saltSize
	dst = slices.Grow(dst, size)[:start+size]
	b.cbc.decrypt(dst[start:], covered)
	n, err := unpad(dst[start:])
	return dst[:start+n], err
}

// OpenMany opens datagrams in place: plain[i] becomes the packet inside sealed[i], or nil if that is
// refused. It returns the number of packets refused. Those are unchanged as after Open.
func (b *Box) OpenMany(plain, sealed [][]byte) (refused int) {
	for len(sealed) > 0 {
		n := min(len(sealed), maxBatch)
		refused += b.openBatch(plain[:n], sealed[:n])
		plain, sealed = plain[n:], sealed[n:]
	}
	return refused
}

func (b *Box) openBatch(plain, sealed [][]byte) (refused int) {
	covered := b.covered[:len(sealed)]
	for i, s := range sealed {
		if b.lengthFits(len(s)) {
			covered[i] = s[:len(s)-b.hashSize]
		} else {
			covered[i] = nil
		}
	}
	b.mac.sum(b.tags[:len(sealed)], covered)
	for i, c := range covered {
		plain[i] = nil
		if c != nil && b.tagFits(i, sealed[i]) {
			plain[i], _ = b.decrypt(c)
		}
		if plain[i] == nil {
			refused++
		}
		covered[i] = nil
	}
	return refused
}

// lengthFits says whether Seal can have made n bytes.
func (b *Box) lengthFits(n int) bool {
	n -= b.hashSize
	if n < 1 || n > maxCovered {
		return false
	}
	return b.cbc == nil || n >= saltSize+blockSize && n%blockSize == 0
}

func (b *Box) tagFits(i int, sealed []byte) bool {
	return subtle.ConstantTimeCompare(b.tags[i][:b.hashSize], sealed[len(sealed)-b.hashSize:]) == 1
}

// decrypt works in place on what the code covers, and returns the packet in it.
func (b *Box) decrypt(covered []byte) ([]byte, error) {
	if b.cbc == nil {
		return covered, nil
	}
	body := covered[saltSize:]
	b.cbc.decrypt(body, covered)
	n, err := unpad(body)
	if err != nil {
		return nil, err
	}
	return body[:n], nil
}

// unpad returns the length without padding. The code was right, so what it reveals is no secret.
func unpad(p []byte) (int, error) {
	pad := int(p[len(p)-1])
	if pad < 1 || pad > blockSize {
		return 0, ErrPadding
	}
	n := len(p) - pad
	for _, c := range p[n:] {
		if int(c) != pad {
			return 0, ErrPadding
		}
	}
	return n, nil
}

// Wipe overwrites all that was derived from the key, except the key schedule of the standard library's
// AES, which CPUs without AES-NI use, and the HMAC state in FIPS mode. The Box cannot be used afterwards. The caller
// overwrites its own copy of the key.
func (b *Box) Wipe() {
	b.mac.wipe()
	if b.cbc != nil {
		b.cbc.wipe()
	}
	*b = Box{}
}
