// Package harness has what all test packages share: tiers and prerequisites, one build of the tree, shares of the CPUs, and
// the logs of a failure. Packages await and seed complete it; docs/testing.md shows how to use them.
package harness
