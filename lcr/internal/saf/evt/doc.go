// Package evt is the event service of the SA Forum (EVT, B.01.01): channels that programs publish to and subscribe to.
//
//	publisher -> Request -> all nodes, in one order -> State.Published -> Match -> Queue of each subscriber
//
// [State] is equal on all nodes. It has the channels, and the events that are kept for those who subscribe later.
// Subscriptions and queues belong to a node: it sees all events, and chooses those that its clients want.
//
// A subscriber gets an event once. A node that was cut off, or comes later, gets what is still kept. A subscription that may
// have missed events gets [Lost].
//
// The state has no clock. [State.Due] says when an event is not to be kept any longer. Then one node sends [Tick].
package evt
