// Package model holds Promela models of the primary-component rule of package replica. tests/models checks them
// with spin. It has no API. docs/replication-design.md explains the rule. The next two sections describe primary.pml.
//
// # Properties
//
//   - singlePrimary: a session is formed only with knowledge of the latest one formed before, and has a higher number.
//   - keepsAcknowledgedWrite: no session is formed without an acknowledged write while any node has a copy with it.
//   - neverWaitsWithAllNodes: the service does not wait when it runs on all its nodes and they are connected.
//
// A run starts from one formed session of all service nodes. Before each round any processes may crash or restart, and
// any majority of the nodes may form a new ring. A round may be interrupted after any subset of its members has
// accepted the session, formed it or received the state.
//
// # Abstractions
//
//   - Rounds run one after another. Quorate rings intersect, and a step that a node takes late in an old ring is local,
//     so it can be ordered before the next ring.
//   - Rings without quorum and rounds that nobody accepts are left out, and consecutive quorate rings always have
//     consecutive numbers. All of this only makes the tie rule more permissive than it is in a real cluster.
//   - One acknowledged write is tracked, from any session. Copies that agree on it may or may not be equal.
//   - Of runs that differ only by a permutation of nodes, one is explored.
//
// The search is exhaustive up to the number of sessions and nodes in the test's table. The model does not cover lost
// or damaged voting records, changes of the nodelist or of durability, forced primaries, quorate rings that do not
// intersect (two_node), or protocol 1.
//
// # Majority commits
//
// majority.pml models a durable service under protocol 3. A majority establishes a session and commits a write, and the
// other disks lag. A node that is down can lose its voting record, any suffix of its log, or both.
//
//   - singlePrimary: unless all nodes are present, an election succeeds only with knowledge of the latest established session.
//   - keepsAcknowledgedWrite: no history without an acknowledged write wins while a copy has it, even a damaged one.
//   - majorityContinues: without faults of disks, no majority waits.
//   - neverDiscardsAsPrefix: if such a history does win, its lineage does not claim to contain a copy that has the write.
//     This replaces the first two with SILENT, where a log can lose a suffix, or a disk return to a backup, without a trace.
//
// Rounds run one after another. The tracked write is acknowledged in the session that delivers it. All of three or five
// nodes are voters in every session, as they are while the service is loaded on all and quorum needs a majority. The model
// does not cover changes of the voters, ties, two processes on one node, a record that is only in memory, a partly stored
// catch-up, foreign histories, or forced primaries.
package model
