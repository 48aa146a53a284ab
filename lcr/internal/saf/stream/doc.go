// Package stream writes and reads snapshots in the encoding of package pack without holding them in memory as a whole.
//
// A state builds a [Snapshot] from its small values, which are encoded at once, and from lists of immutable items, which are
// encoded as the snapshot is read. A [Decoder] restores the state and verifies it.
package stream
