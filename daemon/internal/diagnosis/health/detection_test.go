package health

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
)

func TestDetectionFindings(t *testing.T) {
	plain := &config.Config{NodeID: 1, Nodes: []config.Node{{NodeID: 1, Name: "alpha"}, {NodeID: 2, Name: "beta"}}}
	silence, device, db := withSilence(plain, time.Second), withSilence(plain, time.Second), icmap.New()
	device.Quorum.Device = "net"
	for i, row := range []struct {
		got  []finding
		want string
	}{
		{examineSilence(plain, db, []totem.NodeID{1, 2}), "[]"},
		{examineSilence(silence, db, nil), "[]"},
		{examineSilence(silence, db, []totem.NodeID{2}), "beta"},
		{examineSilence(device, db, nil), "quorum device"},
		{examineQuarantine(plain, srp.Detection{}), "[]"},
		{examineQuarantine(plain, srp.Detection{Isolated: true}), "alpha"},
		{examineQuarantine(plain, srp.Detection{Quarantined: map[totem.NodeID]time.Duration{2: 0}}), "beta"},
	} {
		if !strings.Contains(fmt.Sprint(row.got), row.want) {
			t.Errorf("case %d: %v lacks %q", i, row.got, row.want)
		}
	}
}
