// Package audit compares the replicas of a service.
//
// A member multicasts a request. Each member takes a digest of its state at that point of the history, and multicasts
// it. Digests count only against those of the same position and version. Replicas differ only if a second, thorough
// round confirms a mismatch; in that round, a member abstains unless repeated snapshots of its state are identical.
//
// The package is pure: the host supplies the time, the digests and the transport.
package audit
