// Command corosync is the daemon. It parses the command line and calls daemon/cmd/corosync/internal/server, or runs one of the daemon's
// helper processes. See corosync(8).
package main
