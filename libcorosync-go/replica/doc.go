// Package replica keeps a state equal on all members of a process group. Each change is made on all
// of them, in one order. docs/replication.md has the guarantees, and docs/replication-design.md the primary-component rule.
//
// [Machine] is the protocol. It has no clock, goroutine or connection. A host gives it what the
// group delivers, and sends what it wants sent. Package component is such a host, over cpg.
//
// # Which members have the same state
//
// A [Stamp] stands for all that a member has been through. It is made of the changes in their
// order, and of the members that have left. Members with equal stamps have equal states.
//
// # When the membership changes
//
//  1. The lowest member begins a round. No change is applied meanwhile.
//  2. Each member reports its stamp, its position and its node's voting [Record].
//  3. The last report ends the round, at the same place of the order for all. All apply the same rule, and either
//     wait for a node or plan the same [Session].
//  4. In a ring with quorum, each member records the attempt and accepts it. A majority of the voters establishes it.
//  5. The members with the winning history apply changes again. One of them sends the others what they have missed, or the
//     whole state. Those buffer the changes until they have it.
//
// If the membership changes again, the round restarts. Safety depends on no timeout; see [Machine.Timeout].
//
// # When a change is applied
//
// A node can be cut off with messages that nobody else has. So a change waits until all nodes have its message
// ([Machine.Safe]). With a [Log], it also waits until a majority of the voters has confirmed it, after writing it to disk.
//
// While a node is the only one in its ring, and has one member, nobody else has a say in the order. So it makes changes without a
// message ([Machine.Alone]).
//
// # Backups
//
// [Machine.Export] returns one. [Machine.Pause], [Machine.Import] and [Machine.Imported] restore it on all members.
//
// # Earlier protocols
//
// The above is protocol 3. A member without a [Store] speaks protocol 2, and one from [New] protocol 1. Each round follows the
// latest protocol that all members speak; see negotiate.go. protocol2.go and protocol1.go have what those two do differently.
package replica
