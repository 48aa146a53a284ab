// Package memnet keeps the type that programs for release 0.1.0 use in a simulation plan.
//
// Deprecated: use package simnet.
package memnet

import "github.com/corosync-go/corosync/daemon/net/simnet"

// Conditions describes the behaviour of a simulated network.
//
// Deprecated: use [simnet.Conditions].
type Conditions = simnet.Conditions
