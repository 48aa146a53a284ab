// Package model holds primary.pml, a Promela model of the primary-component rule of package replica, and the test
// that checks it with spin. It has no API. docs/replication.md explains the rule.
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
package model
