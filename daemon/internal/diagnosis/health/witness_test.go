package health

import (
	"cmp"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

func TestWitnessFindings(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		nodes                int
		standby, foreign     bool
		unused               bool
		token, timeout, sync uint32
		report               api.WitnessReport
		want                 string
	}{
		"healthy":                {nodes: 2, report: api.WitnessReport{Expires: now.AddDate(1, 0, 0)}},
		"on standby":             {nodes: 3, standby: true},
		"unused":                 {nodes: 3, standby: true, unused: true, want: "witness-incomplete"},
		"lacks its vote":         {nodes: 4, standby: true, want: "witness-incomplete"},
		"has a surplus vote":     {nodes: 3, want: "witness-incomplete"},
		"cannot start":           {nodes: 2, report: api.WitnessReport{Error: "no"}, want: "witness-incomplete"},
		"of another tool":        {nodes: 3, foreign: true, timeout: 10000},
		"expires":                {nodes: 2, foreign: true, report: api.WitnessReport{Expires: now.AddDate(0, 2, 0)}, want: "certificate-expires"},
		"expired":                {nodes: 3, standby: true, report: api.WitnessReport{Expires: now.Add(-time.Hour)}, want: "certificate-expires"},
		"short sync_timeout":     {nodes: 2, sync: 6000, want: "witness-timeouts"},
		"shorter token":          {nodes: 2, token: 2000, want: "witness-timeouts"},
		"least possible timeout": {nodes: 2, token: 500, timeout: 1250},
	} {
		cfg, db := &config.Config{Nodes: slices.Repeat([]config.Node{{Votes: 1}}, c.nodes)}, icmap.New()
		cfg.Totem.TokenMs = cmp.Or(c.token, 3000)
		cfg.Totem.ConsensusMs = cfg.Totem.TokenMs * 6 / 5
		err := errors.Join(db.SetUint32("quorum.device.timeout", cmp.Or(c.timeout, 3000)), db.SetUint32("quorum.device.sync_timeout", cmp.Or(c.sync, 7000)))
		if !c.foreign {
			err = errors.Join(err, db.SetString(api.WitnessKey, "w"))
		}
		if !c.unused {
			err = errors.Join(err, db.SetString(api.DeviceModelKey, "net"))
		}
		if !c.standby {
			cfg.Quorum.Device = "net"
		}
		var got string
		for _, f := range append(examineWitness(cfg, db, &c.report, now), examineWitnessTimeouts(cfg, db)...) {
			got += f.id
		}
		if err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}
