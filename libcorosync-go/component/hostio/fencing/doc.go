// Package fencing is the protocol of the fencing service, which the service in lcr shares with its clients. It is a
// low-level package. Applications use package fence instead.
//
// A [Record] must only count for the incarnation of a node that failed. Each daemon knows the last ring in which it saw a
// node, and a record covers the rings before its own. A client therefore asks its daemon first, and ignores a record that
// does not cover that ring.
package fencing
