// Package contracts tests what the client libraries promise under faults, on clusters of real daemons: calls end with their
// context, releases work after it, cancelled calls leak nothing, and subscribers get each event or learn of the gap.
//
// The client half of a test is the same test function, run by this executable inside a node. It stops at named steps, at which the
// outer half injects or repairs a fault.
package contracts
