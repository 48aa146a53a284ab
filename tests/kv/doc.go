// Package kv tests the client of the key-value service on in-process clusters. Its commands are tested in tests/ctl, and
// its linearizability in tests/sim and tests/replication.
package kv
