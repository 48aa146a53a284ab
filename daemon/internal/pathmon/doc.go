// Package pathmon measures the paths to other nodes. Nothing else in the daemon takes a round-trip sample or schedules a probe
// for one, so failover, relay, route, failure detector, status and incidents cannot disagree about a path.
//
//	knet pings ────────────────────▶ Path of a link ──▶ failover, relay, status
//	readers ── Request ──▶ Monitor ─▶ Path of a peer ──▶ failure detector, route, sequencer, incidents
//
// A [Path] has the round trip of RFC 9002 and the fate of the last 64 probes. The [Monitor] sends one probe per round to each peer
// that any reader has requested, within one budget. It also records when this process was paused.
//
// The package is pure: its owner passes the time, and sends the probes.
package pathmon
