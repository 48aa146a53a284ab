// Package fencer is the fencing service: an ephemeral component whose state has one record for each absent node.
// Package fencecore makes the decisions. This package does the I/O: it reads fence.conf, queries the daemon and runs the agents.
package fencer
