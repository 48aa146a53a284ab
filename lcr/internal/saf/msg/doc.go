// Package msg is the message queue service of the SA Forum (MSG, B.03.01) as a state that all nodes keep equal.
//
// A queue has a name. One program at a time has it open and takes messages, any program sends. Queues can form groups, and a
// message to a group goes to the queue that the policy of the group chooses.
//
// # Rules
//
//   - A message is in the queue of all nodes when its sender has the answer. It outlives the death of the sender, of the
//     receiver, and of their nodes.
//   - A message is taken once, in the order of the priorities, and of the common order.
//   - [Get] removes a message at once. [Peek] leaves it in the queue, also for the next owner, until [Acknowledge].
//   - A queue that nobody has open lives for its retention time, a persistent one until it is unlinked.
//   - The reply to a message goes to the program that waits for it. It is refused if nobody waits any more.
//
// The state has no clock, and nobody waits in it. Whoever serves a client waits, is told of a message ([Event]), and asks
// again.
package msg
