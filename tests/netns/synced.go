//go:build linux

package netns

import (
	"fmt"
	"strings"
	"time"
)

// LastSynced returns when the last of the nodes completed synchronization in a ring of that size. It reads their logs, which is
// much cheaper than querying each daemon of a large ring.
func LastSynced(nodes []*Node) (last time.Time, err error) {
	const ready = "Completed service synchronization"
	for _, n := range nodes {
		log := n.ReadLog()
		ring := log[max(strings.LastIndex(log, "Members["), 0):]
		end := strings.LastIndex(ring, ready)
		if !strings.HasPrefix(ring, fmt.Sprintf("Members[%d]:", len(nodes))) || end < 0 {
			return last, fmt.Errorf("%s is not in a ring of %d", n.Name, len(nodes))
		}
		line := ring[strings.LastIndexByte(ring[:end], '\n')+1:]
		at, err := time.ParseInLocation(time.StampMilli, line[:len(time.StampMilli)], time.Local)
		if err != nil {
			return last, fmt.Errorf("%s: %w", n.Name, err)
		}
		if at = at.AddDate(time.Now().Year(), 0, 0); at.After(last) {
			last = at
		}
	}
	return last, nil
}
