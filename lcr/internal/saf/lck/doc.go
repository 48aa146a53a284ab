// Package lck is the lock service of the SA Forum (LCK, B.03.01) as a state that all nodes keep equal.
//
//	client -> Request -> all nodes, in one order -> State.Change -> Answer -> client
//	                                                     +-> Tell: Event -> holders and waiters
//
// A program opens a resource by its name, and asks for locks through what it has opened. Shared locks (PR) go together,
// an exclusive one (EX) goes alone.
//
// # Rules
//
//   - Requests are granted in their order. A shared one behind an exclusive one waits, so writers get their turn.
//     Exception: a client that holds a shared lock gets another one, since it would wait for itself.
//   - Each request that has to wait is told to the holders that are in its way.
//   - The locks of a client that is gone, or of one whose node is gone, are released. Those with [Orphan] stay until a purge.
//   - Of a grant and a timeout that cross each other, the first in the common order counts.
//   - A request that times out while clients wait for each other in a circle ends as a deadlock.
//
// The state has no clock. Whoever serves a client watches the time, and sends [Expire].
package lck
