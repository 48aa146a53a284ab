package config

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/icmap"
)

func TestInheritAppliesIgnoredKeys(t *testing.T) {
	var c Config
	m := icmap.New()
	_ = m.SetString("totem.quarantine", "off")
	_ = m.SetString("totem.udp_segmentation", "off")
	if c.Inherit(m); !c.Totem.NoQuarantine || !c.Totem.NoUDPSegmentation {
		t.Errorf("got %+v", c.Totem.Params)
	}
}

func TestLacksDurability(t *testing.T) {
	for _, tc := range []struct {
		name, read   string
		inMap, lacks bool
	}{
		{"never durable", "kv.program", false, false},
		{"read by this release", "kv.program durable kv.durable", true, false},
		{"section removed", "", true, false},
		{"read by an earlier release", "kv.program durable", false, true},
		{"option removed under an earlier release", "kv.program", true, true},
	} {
		c, m := Config{origin: Origin{}}, icmap.New()
		for key := range strings.FieldsSeq(tc.read) {
			c.origin["service."+key] = Pos{}
		}
		if tc.inMap {
			_ = m.SetString("service.kv.durable", "yes")
		}
		if got := c.LacksDurability(m); got != tc.lacks {
			t.Errorf("%s: got %v", tc.name, got)
		}
	}
}
