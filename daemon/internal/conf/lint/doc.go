// Package lint finds statements in corosync.conf or cluster.conf that permit split brain, or are probably not meant as
// the daemon reads them.
//
// It only reports. A file that upstream runs has the same meaning here, and keys of other software are legal, so an
// unknown key is reported only if it resembles a known one or belongs to another section.
package lint
