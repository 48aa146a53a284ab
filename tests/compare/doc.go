// Package compare runs lasting and passing faults on real clusters, and scores them with the models of package clients.
//
// TestCompare (make compare) searches seeded scenarios for those in which corosync-go is worse than the C daemon. The
// TestLasting tests hold fixed scenarios to the rules of package contract. See docs/comparison.md.
package compare
