// Package quorumring runs the votequorum engines of a cluster in one goroutine, on a simulated ring. It serves tests of
// clients, which may not import the daemon.
package quorumring
