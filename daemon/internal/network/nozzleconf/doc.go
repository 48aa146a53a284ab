// Package nozzleconf validates the nozzle section of corosync.conf, and derives a node's addresses from it as upstream does.
// The daemon and the linter share it.
package nozzleconf
