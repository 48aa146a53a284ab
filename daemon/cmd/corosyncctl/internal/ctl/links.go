package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/probe"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// checkLinks tests every link to every member.
func (j *joiner) checkLinks(ctx context.Context, cfg *config.Config, state *api.State) error {
	j.note("Testing the links of %s to all members.", describeNode(j.entry.node()))
	for _, l := range j.offer.Links {
		own := cfg.Links[l.Number]
		members := slices.DeleteFunc(slices.Clone(own.Members), func(m config.Member) bool {
			return m.NodeID == cfg.NodeID || !isMember(state, m.NodeID)
		})
		silent, err := probe.Silent(ctx, cfg, l.Number, members, 0)
		if err != nil {
			return fmt.Errorf("link %d: %w", l.Number, err)
		}
		if len(silent) > 0 {
			return fail(api.Reverted, "link %d: no response from %s; check that %s is the right address, and that the firewalls "+
				"permit UDP port %d in both directions", l.Number, j.describeMembers(silent), own.Local, own.Port)
		}
		if err = j.checkMTU(ctx, cfg, l, members); outcomeOf(err) == api.NeedsForce && j.weigh(risksOf(err)...) == nil {
			j.note("Warning: %s", describe(risksOf(err)))
		} else if err != nil {
			return err
		}
	}
	return nil
}

// checkMTU compares the paths with the inviter's MTU.
func (j *joiner) checkMTU(ctx context.Context, cfg *config.Config, l link, members []config.Member) error {
	const advice = "; the smallest MTU applies to the whole cluster"
	if i := host.Interface(cfg.Links[l.Number].Local); i != nil && i.MTU < l.MTU {
		return refusal([]api.Finding{risk(api.RiskMTU, "link %d: %s has an MTU of %d, but the inviting node uses %d"+advice, l.Number, i.Name, i.MTU, l.MTU)})
	} else if i != nil && i.MTU > l.MTU && l.MTU > 0 && cfg.Totem.KnetMTU == 0 {
		j.note("Warning: link %d: %s has an MTU of %d, but the inviting node uses only %d.", l.Number, i.Name, i.MTU, l.MTU)
	}
	silent, err := probe.Silent(ctx, cfg, l.Number, members, l.MTU)
	if err == nil && len(silent) > 0 {
		err = refusal([]api.Finding{risk(api.RiskMTU, "link %d: packets of %d bytes do not reach %s"+advice, l.Number, l.MTU, j.describeMembers(silent))})
	}
	return err
}

func (j *joiner) describeMembers(members []config.Member) string {
	names := make([]string, len(members))
	for i, m := range members {
		names[i] = m.Addr.String()
		if n, ok := nodeWithID(j.offer.State.Text, m.NodeID); ok {
			names[i] = fmt.Sprintf("%s (%s)", n, m.Addr)
		}
	}
	return strings.Join(names, ", ")
}
