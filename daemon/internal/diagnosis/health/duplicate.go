package health

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
)

// examineDuplicates reports the nodes as which two daemons are running.
func examineDuplicates(cfg *config.Config, duplicates map[uint32]netip.Addr) []finding {
	if len(duplicates) == 0 {
		return nil
	}
	var nodes []string
	for _, id := range slices.Sorted(maps.Keys(duplicates)) {
		nodes = append(nodes, fmt.Sprintf("%s (from %v)", nodeName(cfg, id), duplicates[id]))
	}
	return []finding{{"duplicate-node", "a second daemon is running as " + strings.Join(nodes, ", "),
		"Only the daemon that receives at the configured address is a member. If both have that address, they can displace each other.",
		"Find the cloned machine, for example with arping. Stop it, or give it its own node ID and address."}}
}
