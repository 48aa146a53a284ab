// Package lease tracks a node's lease outside the service that holds it, so that ownership ends on time when that service hangs.
//
//	lck, amf -> Watcher -- polls --> service on this node -> component.Server.Lease
//
// A response states the remaining time. The client adds it to the time at which it sent the request, so a delayed response
// never extends the lease. shim/lease.c does the same for C. docs/leases.md states the guarantee.
package lease
