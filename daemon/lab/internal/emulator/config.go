package emulator

import (
	"errors"
	"fmt"
	"slices"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// Config is the complete state of the network. Each one lists the same ports in the same order.
type Config struct {
	Ports  []Port
	Faults []fault.Fault
	Seed   uint64
}

// Port connects one node to one network.
type Port struct {
	Link, Node int
	Index      int     // of the interface in the emulator's namespace
	MAC        [6]byte // of the node
	Segment    string  // frames pass only within a segment
	Diverted   bool    // the port is on no bridge
}

// Diverts reports whether the faults need a node's port off its bridge.
func Diverts(faults []fault.Fault, link, node int) bool {
	return slices.ContainsFunc(faults, func(f fault.Fault) bool {
		return f.OnLink(link) && (f.Node == node || f.Node == fault.AllNodes)
	})
}

// NeedsSingleFrames reports whether the nodes must not use segmentation offload, given the release of the kernel.
// Only a constant delay treats a batch as it would its frames, and packet sockets pass UDP batches since Linux 6.2.
func NeedsSingleFrames(faults []fault.Fault, link int, kernel string) bool {
	var major, minor int
	_, _ = fmt.Sscanf(kernel, "%d.%d", &major, &minor) // an unknown release counts as old
	old := major < 6 || major == 6 && minor < 2
	return slices.ContainsFunc(faults, func(f fault.Fault) bool { return f.OnLink(link) && (old || f.Kind != fault.Delay) })
}

// Check reports why a fault cannot be applied to a cluster of the given size.
func Check(f fault.Fault, nodes, links int) error {
	listed := slices.Concat(f.Groups...)
	if f.Node != fault.AllNodes {
		listed = append(listed, f.Node)
	}
	for i, id := range listed {
		if id < 1 || id > nodes {
			return fmt.Errorf("unknown node %d: valid nodes are 1 to %d", id, nodes)
		}
		if slices.Contains(listed[:i], id) {
			return fmt.Errorf("node %d is listed twice", id)
		}
	}
	switch {
	case !f.Kind.Shapes():
		return errors.New("not a delay, a loss or a rate limit")
	case f.Link < fault.AllLinks || f.Link >= links:
		return fmt.Errorf("unknown link %d: valid links are 0 to %d", f.Link, links-1)
	case len(f.Groups) == 1 || len(f.Groups) > 1 && f.Node != fault.AllNodes:
		return errors.New("specify either one node or at least two groups")
	case f.Delay < 0:
		return errors.New("the delay is negative")
	case (f.Kind == fault.Narrow || f.Kind == fault.Saturated) && f.BitsPerSecond <= 0:
		return errors.New("the rate must be positive")
	case f.Kind == fault.Saturated && f.Percent < 100:
		return errors.New("the load must be at least 100 %")
	case f.Kind == fault.Loss && (f.Percent < 0 || f.Percent > 100):
		return errors.New("the loss rate must be 0 to 100 %")
	}
	return nil
}
