// Package replication tests the replicated services on real daemons in network namespaces: linearizability under overlapping
// faults, and rolling upgrades from the latest release. See docs/testing.md.
package replication
