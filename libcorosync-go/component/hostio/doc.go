// Package hostio exposes the parts of the client library that the service host in lcr shares with it: reports to the
// supervising daemon, the lease clock, and the message queue.
//
// It is a low-level package. Components use package component instead.
package hostio
