package assess

import (
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// hazards reports what the new file makes worse on this machine, and withdraws the warnings that say the same.
func (a *assessor) hazards() {
	for _, h := range a.file.hazards {
		if a.causes(h) {
			a.Risks = append(a.Risks, h.Finding)
			a.Warnings = slices.DeleteFunc(a.Warnings, func(w api.Finding) bool { return strings.HasPrefix(w.Text, h.Text) })
		}
	}
	old, next := timerLimits(a.running), timerLimits(a.Next)
	for _, key := range slices.Sorted(maps.Keys(next)) {
		if old[key] == "" {
			a.risk(api.RiskTimeout, "%s", next[key])
		}
	}
}

func (a *assessor) causes(h api.Hazard) bool {
	isNew := !slices.ContainsFunc(a.base.hazards, func(old api.Hazard) bool { return old.Key == h.Key })
	switch old, next := &a.running.Totem, &a.Next.Totem; h.Key {
	case api.HazardSlowDetection:
		return isNew || next.Token()+next.Consensus() > old.Token()+old.Consensus() && len(a.Next.Nodes) <= len(a.running.Nodes)
	case api.HazardPair:
		return isNew && voters(a.Next) <= voters(a.running)
	}
	return isNew
}

func voters(c *config.Config) (count int) {
	for i := range c.Nodes {
		count += int(min(c.Nodes[i].Votes, 1))
	}
	return count
}

// sideEffects warns of what the difference of the files does not show.
func (a *assessor) sideEffects(live *icmap.Map) {
	for _, key := range a.file.Candidate.NewServices(live) {
		if name := strings.TrimSuffix(strings.TrimPrefix(key, "service."), ".program"); !live.Has(key) {
			a.warn("the service %s starts with the daemon; to start it now, run 'corosync-cfgtool --load %[1]s' on each node", name)
		}
	}
	if old, next := a.running.Totem.Token(), a.Next.Totem.Token(); next < old && a.running.Links[0].Configured && !a.Next.Links[0].Configured {
		a.warn("the token timeout falls from %v to %v, because token_coefficient counts only the nodes of link 0", old, next)
	}
}
