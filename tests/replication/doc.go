// Package replication tests the replicated services on real daemons in network namespaces: linearizability under overlapping
// faults, and rolling upgrades from the latest release. See docs/fault-tests.md.
package replication
