// Package pacemaker observes Pacemaker's fencing. It never requests any.
//
// In Pacemaker 2.1 and 3.0 the policy is in the scheduler: stonith-enabled, maintenance mode, no-quorum-policy,
// startup-fencing and priority-fencing-delay. The fencer executes any client's request without it, and merges the
// controller's delayed request into one that is already under way.
package pacemaker
