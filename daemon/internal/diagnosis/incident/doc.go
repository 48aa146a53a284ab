// Package incident records why the membership changed, delivery stalled or quorum was lost, and keeps that history across restarts.
//
//	outage    the token is late, the loop has stalled, or a new ring is forming    recorder.go
//	stall     a message, a synchronization or a new ring takes too long    stall.go
//	gap       the token is overdue, however briefly; counted for the node at fault    gap.go, tally.go
//	probes    to both ring neighbours tell loss, an MTU black hole and silence apart    probe.go
//	facts     are what one node has observed    fact.go
//	accounts  carry a node's facts to the other members of the ring that ended    exchange.go
//	cause     follows from all facts at hand, and is revised when more arrive    diagnose.go
//
// Accounts are matched by ring sequence number, so no clocks need to agree. A node that was cut off or down delivers its
// account when it returns. All nodes then have the same facts, and name the same cause.
//
// Everything runs on the event loop, except [Load].
package incident
