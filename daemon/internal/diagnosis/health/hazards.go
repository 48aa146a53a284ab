package health

import (
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// FencingGap says why nothing on this host would stop one of two quorate partitions. It is empty if a fence device would.
func FencingGap(fenceService bool) string {
	s := readStack("/", cib{})
	return s.fencingGap(fenceService)
}

// Hazards returns the findings that a transaction must not bring about without the administrator's word.
func Hazards(cfg *config.Config, db *icmap.Map) []api.Hazard { return hazards(cfg, db, "/") }

func hazards(cfg *config.Config, db *icmap.Map, root string) (list []api.Hazard) {
	if silenceObstacle(cfg, db) != "" {
		cfg = withSilence(cfg, 0)
	}
	s := readStack(root, cib{})
	add := func(key string, kind api.Kind, f finding) {
		list = append(list, api.Hazard{Key: key, Finding: api.Finding{Kind: kind, Text: f.String()}})
	}
	for _, f := range examineWatchdog(&cfg.Totem.Params, deviceWait(cfg, db), &s) {
		add(api.HazardSlowDetection, api.RiskWatchdog, f)
	}
	for _, f := range examineVotes(cfg, db, &s) {
		switch {
		case f.id == "witness-timeouts":
			add(f.id, api.RiskTimeout, f)
		case f.id == "unsafe-quorum" && s.sbdTimeout != 0:
			add(f.what, api.RiskWatchdog, f)
		case f.id == "unsafe-quorum":
			add(f.what, api.RiskSplitBrain, f)
		case s.sbdTimeout != 0 && votesOf(cfg) == 2:
			f.why = "If either node fails, sbd resets the other."
			add(api.HazardPair, api.RiskWatchdog, f)
		}
	}
	return list
}
