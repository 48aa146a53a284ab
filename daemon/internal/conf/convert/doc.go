// Package convert rewrites a corosync.conf of corosync 1.x or 2.x, or one with SCTP links, for knet over UDP.
//
// It edits lines, so comments and everything that needs no change stay as they are. It reads no file and resolves no
// name: the result is the same on every host.
package convert
