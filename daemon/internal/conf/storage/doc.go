// Package storage stores what configuration transactions write: corosync.conf, the key file, the record and the history.
//
// [Store.Stage] does everything that needs disk space, so [Store.Install] only renames. The rename of corosync.conf is
// the commit point of a node, because the file carries its revision. docs/config-transactions.md has the formats.
//
// All functions block, and run off the event loop.
package storage
