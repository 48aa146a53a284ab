// Package egress adapts how a node transmits to what its network can carry.
//
// By default the messages of a token visit leave as one burst, with UDP segmentation offload. Two faults make such a
// burst fail every time, and the kernel need not report either: a driver that drops segmented sends, and a transmit
// queue or switch buffer that is shorter than the burst. Only the ring protocol sees the loss, and only the socket
// layer can avoid it, because one knet frame consists of dozens of datagrams. A [Controller] connects the two, for
// every transport:
//
//	srp ── sent, missed, acknowledged ──▶ tracker ── outcome of each burst ──▶ offload, rateControl
//	 │                                                                            │
//	driver ──▶ transport ──▶ socket wrapper ──▶ pacer ──▶ socket   ◀── segmentation on or off, rate
//
// Invariants:
//
//   - Only bursts of new messages are segmented. Retransmissions and membership traffic never are, so delivery does
//     not depend on the detection of a faulty driver.
//   - Datagrams leave in the order in which they were sent, and none waits longer than its share of the token timeout.
//     Only the probes of the failure detector bypass the queue.
//   - Without loss nothing is delayed, copied or allocated.
//
// The state covers all links and peers together. It is not transferred in a live upgrade; the new daemon learns it again.
package egress
