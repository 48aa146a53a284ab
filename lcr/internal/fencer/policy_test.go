package fencer

import (
	"testing"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestPreferredNode(t *testing.T) {
	nodes := []ipcmsg.NamedNode{{ID: 1, Name: "a"}, {ID: 2, Name: "b"}}
	for prefer, want := range map[string]uint32{"": 0, "a": 1, "b": 2, "2": 2, "unlisted": 0} {
		if got := policyOf(device.Config{Prefer: prefer}, nil, situation{ring: ipcmsg.Absences{Members: nodes}}).Preferred; got != want {
			t.Errorf("prefer %q selects node %d, want %d", prefer, got, want)
		}
	}
}
