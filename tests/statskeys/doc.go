// Package statskeys lists the keys of the daemon's statistics map for tests of clients, which may not import the daemon.
package statskeys
