// Package assess decides what a new corosync.conf would do to one node: whether a reload and a start accept it, and
// which risks it has for quorum, members, fencing and encryption. keys.go has the class of each key, and overlap.go the
// steps of a change of votes.
//
// [Machine.Read] blocks, and runs off the event loop. [Assess] runs on it.
package assess
