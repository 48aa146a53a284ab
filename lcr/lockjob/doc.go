// Package lockjob runs a command under a lock for corosyncctl, which cannot import the keeper in lcr/internal.
//
// It is a low-level package: it makes the calling process a child subreaper, and starts its executable again as the keeper.
package lockjob
