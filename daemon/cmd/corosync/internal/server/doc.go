// Package server is the daemon as a process: startup, daemonizing, the lock file, scheduling, signals, exit codes and live upgrade.
// It runs the node that package node assembles.
package server
