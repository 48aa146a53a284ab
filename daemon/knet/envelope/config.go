package envelope

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"hash"

	"github.com/corosync-go/corosync/daemon/internal/process/fips"
)

// Lengths of the private key, of which the cipher takes the beginning and the hash all.
const (
	MinKey = 128
	MaxKey = 4096
)

// Config says how datagrams are protected. Names are those of corosync.conf.
type Config struct {
	Cipher string // none, aes128, aes192, aes256; or aes-128-cbc, aes-192-cbc, aes-256-cbc
	Hash   string // none, md5, sha1, sha256, sha384, sha512
	Key    []byte // MinKey to MaxKey bytes; New keeps no reference to it
}

// ErrConfig is wrapped by all errors of New.
var ErrConfig = errors.New("cannot set up encryption")

// keySizes are the bytes of the private key that each cipher takes.
var keySizes = map[string]int{
	"none":   0,
	"aes128": 16, "aes-128-cbc": 16,
	"aes192": 24, "aes-192-cbc": 24,
	"aes256": 32, "aes-256-cbc": 32,
}

var hashes = map[string]func() hash.Hash{
	"md5":    md5.New,
	"sha1":   sha1.New,
	"sha256": sha256.New,
	"sha384": sha512.New384,
	"sha512": sha512.New,
}

// New makes the Box of a configuration. Clear traffic has no Box: without cipher and hash New fails.
// It also fails if the cipher or the hash does not pass a known-answer test on this CPU.
func New(c Config) (*Box, error) {
	keySize, ok := keySizes[c.Cipher]
	if !ok {
		return nil, fmt.Errorf("%w: unknown cipher %q: must be one of none, aes128, aes192, aes256", ErrConfig, c.Cipher)
	}
	newHash := hashes[c.Hash]
	switch {
	case newHash == nil && c.Hash != "none":
		return nil, fmt.Errorf("%w: unknown hash %q: must be one of none, md5, sha1, sha256, sha384, sha512", ErrConfig, c.Hash)
	case newHash == nil && keySize > 0:
		return nil, fmt.Errorf("%w: cipher %s needs a hash", ErrConfig, c.Cipher)
	case newHash == nil:
		return nil, fmt.Errorf("%w: neither cipher nor hash is set", ErrConfig)
	case len(c.Key) < MinKey || len(c.Key) > MaxKey:
		return nil, fmt.Errorf("%w: the key has %d bytes, but must have %d to %d", ErrConfig, len(c.Key), MinKey, MaxKey)
	}
	if err := fips.CheckHash(c.Hash); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrConfig, err)
	}
	err := checkMAC(c.Hash, newHash)
	if err == nil && keySize > 0 {
		err = checkCBC(selectCBC, keySize)
	}
	if err != nil {
		return nil, err
	}
	b := &Box{mac: selectMAC(c.Hash, newHash, c.Key)}
	b.hashSize = newHash().Size()
	if keySize > 0 {
		b.cbc = selectCBC(c.Key[:keySize])
		b.saltSize, b.blockSize = saltSize, blockSize
	}
	return b, nil
}
