package cfgtool

import (
	"context"
	"maps"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
)

// preflight returns the reasons not to request the reload. Upstream and earlier releases activate a new key without a
// vote, so beside them the files of the other members are compared beforehand.
func (p *peerReloads) preflight(ctx context.Context) []string {
	if p == nil || !p.mixed {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peerReloadTimeout)
	defer cancel()
	results, _ := filecheck.Run(ctx, p.nodes, slices.Collect(maps.Keys(p.before))) // other users than root may reload too
	return p.format(keyConflicts(results, p.name), "ERROR on %s: %s")
}

// keyConflicts returns the nodes that would not follow a change of the encryption settings, by cause.
func keyConflicts(results map[uint32]filecheck.Result, name func(uint32) string) (conflicts messages) {
	ids := slices.Sorted(maps.Keys(results))
	first := slices.IndexFunc(ids, func(id uint32) bool { return results[id].Crypto != "" })
	if first < 0 {
		return nil
	}
	for _, id := range ids {
		switch r := results[id]; {
		case !r.Done:
			conflicts.add(id, "it did not read its configuration in time")
		case r.Refusal != "":
			conflicts.add(id, r.Refusal)
		case r.Crypto != results[ids[first]].Crypto:
			conflicts.add(id, "its key, cipher or hash differs from the new one on "+name(ids[first]))
		}
	}
	return conflicts
}
