package invite

import (
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"net/netip"
	"strings"
	"time"
)

const (
	tokenVersion = 1
	// witnessVersion marks an invitation for a witness. Release 0.4.0 refuses it, and does not join as a node.
	witnessVersion = 2
	secretBytes    = 16
)

var (
	// A token has only letters and digits, so that it needs no quotes and a double click selects it.
	encoding     = base32.StdEncoding.WithPadding(base32.NoPadding)
	errMalformed = errors.New("the token is incomplete or mistyped; copy the whole line that 'corosyncctl invite' has printed")
)

// Token locates an invitation and authenticates both of its sides. It is a secret.
type Token struct {
	Addr netip.AddrPort
	head tokenHead
}

// tokenHead is followed by the address, and by a CRC-32 that tells a typing error from a refusal.
type tokenHead struct {
	Version uint8
	Expires uint32 // Unix time; only the listener enforces it, because clocks differ
	Pin     [sha256.Size]byte
	Secret  [secretBytes]byte
}

// Expires returns when the listener closes, by its own clock.
func (t Token) Expires() time.Time { return time.Unix(int64(t.head.Expires), 0) }

// ForWitness reports whether the invitation is for a witness. That only informs the invited host: the listener's owner decides
// what it hands out.
func (t Token) ForWitness() bool { return t.head.Version == witnessVersion }

// MarkForWitness makes ForWitness true.
func (t *Token) MarkForWitness() { t.head.Version = witnessVersion }

// Encode returns the text that ParseToken reads.
func (t Token) Encode() string {
	b, _ := binary.Append(nil, binary.BigEndian, t.head) // neither can fail
	b, _ = t.Addr.AppendBinary(b)
	return strings.ToLower(encoding.EncodeToString(binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b))))
}

// ParseToken reads a token. It ignores case, and the white space that a wrapped line adds.
func ParseToken(text string) (t Token, err error) {
	b, err := encoding.DecodeString(strings.ToUpper(strings.Join(strings.Fields(text), "")))
	end := len(b) - crc32.Size
	if err != nil || end < 1 || crc32.ChecksumIEEE(b[:end]) != binary.BigEndian.Uint32(b[end:]) {
		return t, errMalformed
	}
	if b[0] != tokenVersion && b[0] != witnessVersion {
		return t, errors.New("the token is from a newer release; upgrade corosync on this node")
	}
	n, err := binary.Decode(b[:end], binary.BigEndian, &t.head)
	if err != nil || t.Addr.UnmarshalBinary(b[n:end]) != nil || !t.Addr.IsValid() {
		return Token{}, errMalformed
	}
	return t, nil
}
