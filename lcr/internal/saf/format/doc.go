// Package format pins the snapshots and replicated changes of the SA Forum services, and the messages of package
// replica. It has only tests. schema.txt defines the layouts, and testdata/v1 has what release 06049e7 wrote for the
// scenarios. See docs/snapshot-format.md.
package format
