// Package config reads corosync.conf: from text to a tree, to keys of the map,
// to typed parameters of the daemon.
//
//	text ──parse.go──▶ tree ──load.go, schema.go──▶ icmap keys ──totem.go──▶ Config
//	                                                 ▲                         │
//	                                     cmap writes at run time     runtime.config.* keys
//
// cluster.conf of Red Hat's cluster suite becomes such a tree too (clusterconf.go). reader.go has what chooses between them.
//
// Package braceconf has the grammar.
//
// This package owns the table of keys (schema.go), the formulas of derived values, the search for the local node, and the
// reload. docs/eviction.md has the formulas, and docs/configuration-reference.md the steps of a reload. The effect of a value belongs
// to others: totem, votequorum and logsys take it from Config or from the map.
//
// Values go through the map because clients may write keys while the daemon runs. Derived values are then computed again.
//
// Functions that read files or resolve names say so. They may block, so they are not for the owner loop. The rest is for the
// goroutine that owns the map.
//
// It answers to exec/coroparse.c, exec/totemconfig.c and exec/logconfig.c.
package config
