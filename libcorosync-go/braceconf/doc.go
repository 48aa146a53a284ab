// Package braceconf scans the brace syntax of corosync.conf, fence.conf and amf.conf: encoding, lines, comments and
// sections, within fixed limits. The meaning of keys and values is left to the caller.
//
// It is a low-level package that the daemon, the services and the tools share. Applications read the configuration with
// package cmap.
package braceconf
