// Package detector is the failure detector of the ring. It advises the membership protocol on four questions, and never
// changes the membership itself. docs/membership.md specifies the rules.
//
//	question                                    answered by       from
//	Which nodes are dead?                       [Suspicion]       heartbeats and the suspicions of other members
//	Which live nodes cannot share our ring?     the clique rule   the connectivity matrix of package earshot
//	Which node stalls delivery?                 [Detector.Round]  probes, and the reports of a quorum
//	May an excluded node interrupt it again?    the quarantine    its recent failures, and how it responds
//
// Wrong advice costs availability, but never safety: Totem agrees on every membership before it is used.
//
// The package is pure. The owner reports the time, the frames and its ring, and runs the timers.
package detector
