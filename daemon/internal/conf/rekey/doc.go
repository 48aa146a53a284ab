// Package rekey decides whether the key, cipher and hash that a reload has prepared may be activated.
//
// A node with a prepared key accepts both keys, and multicasts a query. Every member responds with a report of its
// fingerprints. Queries and reports are ordered messages, so the nodes of one ring reach the same decision at the
// same point. Each membership change starts a new round.
//
//	Propose -> query -> reports -> all have it -> Host.Switch -> two barriers -> Host.Finish(nil)
//	                            -> one lacks it, or Timeout    -> Host.Finish(reason)
//
// Upstream and earlier releases send no report. They switch at once and announce that; see [Machine.Follow].
// The package handles no key material and no file, and runs on the event loop.
package rekey
