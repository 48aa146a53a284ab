package pathmtu

// Envelope is what encryption adds to a packet, in bytes. The zero value is that of clear packets.
type Envelope struct {
	Salt  int `handover:"Salt"`
	Block int `handover:"Block"`
	Hash  int `handover:"Hash"`
}

// largestHeader is the largest header of a packet. Sizes leave room for it although that of a Data is smaller, as
// those of libknet do.
const largestHeader = 26

// Payload returns the largest message, in bytes, whose packet fits into a datagram of n bytes.
func (e Envelope) Payload(n int) int {
	n -= e.Salt + e.Hash
	if e.Block > 0 {
		// At least one byte of padding.
		n -= n%e.Block + 1
	}
	return n - largestHeader
}

// Datagram returns the size of the datagram with a packet of n bytes.
func (e Envelope) Datagram(n int) int {
	if e.Block > 0 {
		n += e.Block - n%e.Block
	}
	return n + e.Salt + e.Hash
}

// Sizes of IP packets that every path carries (RFC 791, RFC 8200), and the largest there is.
const (
	SafeIPv4 = 576
	SafeIPv6 = 1280
	largest  = 65535
)

// least is the smallest fragment: a message of 65536 bytes then has no more than the 254 that the format allows.
const least = 259

// Headers of IP and UDP in bytes.
const (
	headersIPv4 = 20 + 8
	headersIPv6 = 40 + 8
)
