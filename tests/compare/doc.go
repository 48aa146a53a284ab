// Package compare runs lasting faults on real clusters, and measures what clients on the healthy nodes experience.
//
// TestCompare (make compare) searches seeded scenarios for those in which corosync-go is worse than the C daemon. The
// TestLasting tests hold fixed scenarios to absolute limits. See docs/comparison.md.
package compare
