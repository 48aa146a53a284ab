// Package upgrade has the parts of a live upgrade that deal with processes: it detects replaced
// executables, and keeps the original process alive for a supervisor or container that waits for it.
package upgrade
