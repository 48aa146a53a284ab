// Package store keeps the files of a replicated service: its voting record, the log of a durable state, and diverged
// histories. The first two are bbolt databases whose values carry a checksum; the log has a small journal in
// front of it. docs/replication.md specifies the format.
package store
