// Package detector is the failure detector of the ring. It advises the membership protocol on three questions, and never
// changes the membership itself. docs/membership.md specifies the rules.
//
//	question                                    answered by       from
//	Which nodes are dead?                       [Suspicion]       heartbeats and the suspicions of other members
//	Which live nodes cannot share our ring?     the clique rule   the connectivity matrix of package earshot
//	May an excluded node interrupt it again?    hold-down         evidence that the node receives our frames
//
// Wrong advice costs availability, but never safety: Totem agrees on every membership before it is used.
//
// The package is pure. The owner reports the time, the frames and its ring, and runs the timers.
package detector
