package faults

import (
	"fmt"
	"time"
)

// Traffic is what the clients of a scenario multicast.
type Traffic struct {
	Name string
	// Every node sends a message of Size bytes at each Interval, which must be below [StallThreshold].
	Size     int
	Interval time.Duration
	// One node sends Burst at each BurstInterval; the nodes take turns.
	Burst         Batch
	BurstInterval time.Duration
	// When a node joins, the lowest of the other members sends State, and reads nothing meanwhile.
	State Batch
}

// Batch is Count messages of Size bytes, sent as fast as the daemon accepts them.
type Batch struct{ Count, Size int }

// Steady is four messages a second from each node, or one if they are larger than 10 kB.
func Steady(size int) Traffic {
	t := Traffic{Name: "steady", Size: size, Interval: 250 * time.Millisecond}
	if size > 10_000 {
		t.Interval = time.Second
	}
	return t
}

// Pmxcfs resembles the Proxmox VE file system: periodic status updates, and one message for each file that a joining node lacks.
func Pmxcfs() Traffic {
	return Traffic{Name: "pmxcfs", Size: 1000, Interval: 250 * time.Millisecond,
		Burst: Batch{100, 300}, BurstInterval: 5 * time.Second, State: Batch{3000, 1000}}
}

// Pacemaker resembles the updates of a transition, and the transfer of the whole CIB to a joining node.
func Pacemaker() Traffic {
	return Traffic{Name: "Pacemaker", Size: 600, Interval: 500 * time.Millisecond,
		Burst: Batch{40, 2500}, BurstInterval: 8 * time.Second, State: Batch{3, 120_000}}
}

// DLM resembles dlm_controld: runs of small POSIX lock operations, and one message for each locked file to a joining node.
func DLM() Traffic {
	return Traffic{Name: "dlm_controld", Size: 200, Interval: 250 * time.Millisecond,
		Burst: Batch{500, 120}, BurstInterval: 4 * time.Second, State: Batch{5000, 200}}
}

func (t Traffic) String() string {
	if t.Burst.Count > 0 || t.State.Count > 0 {
		return t.Name + " traffic"
	}
	return fmt.Sprintf("%d B every %v", t.Size, t.Interval)
}
