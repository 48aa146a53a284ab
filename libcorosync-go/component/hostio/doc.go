// Package hostio exposes the parts of the client library that the service hosts in lcr share with it: reports to the
// supervising daemon, the lease clock, and the message queue.
//
// It is a low-level package. Components use package component instead.
package hostio
