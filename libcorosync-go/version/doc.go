// Package version identifies the release of corosync-go. The file VERSION is the only source of its number, for the
// executables and for the packages.
package version
