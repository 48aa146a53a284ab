// Package envelope encrypts and authenticates the datagrams of knet, and opens them again.
//
//	             salt     AES-CBC of the plain packet and its padding       HMAC of all before it
//	cipher    | 16 bytes | plain ... | 1 to 16 bytes, each their number | 16 to 64 bytes |
//	hash only            | plain ... |                                  | 16 to 64 bytes |
//
// A Box holds one configuration: cipher, hash and key. A node has two during a change of the key, and
// tries both on what it receives; nothing in a datagram names the configuration. Everything else that
// knet does with a packet is the caller's.
//
// A Box belongs to one goroutine. It has no lock, and allocates nothing per packet. Salts are its only
// randomness; no decision depends on them.
//
// Packets that are sent or received together are faster together: SealMany and OpenMany work on
// several side by side, since CBC encryption and SHA-256 of one packet leave most of a core idle.
//
// In FIPS mode, Go's cryptographic module does all the work, one packet at a time.
//
// The layout is that of libknet's crypto.c and its models nss, openssl and gcrypt.
package envelope
