package pacemaker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/lcr/internal/fencer/agent"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestHistory(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 30, 0, time.UTC)
	for _, c := range []struct {
		action, status, completed string
		fenced                    bool
	}{
		{"reboot", "success", "2026-01-02 12:00:25Z", true},
		{"off", "success", "2026-01-02 17:30:25 +05:30", true},
		{"off", "success", "2026-01-02 07:00:20.000001 -05:00", true},
		{"off", "success", "2026-01-02 12:00:19.999999Z", false},
		{"off", "success", "2026-01-02 12:00:31Z", false},
		{"on", "success", "2026-01-02 12:00:25Z", false},
		{"off", "failed", "2026-01-02 12:00:25Z", false},
		{"off", "pending", "", false},
	} {
		var h history
		output := fmt.Appendf(nil, `warning <x
<pacemaker-result><list name="Fencing history"><fence_event action=%q status=%q completed=%q/></list></pacemaker-result>`, c.action, c.status, c.completed)
		if !agent.DecodeXML(output, "pacemaker-result", &h) || h.has("success", now, 10*time.Second) != c.fenced {
			t.Errorf("%+v: %+v", c, h)
		}
	}
}

// A slow agent reports a reboot 9 s after its target has rejoined, and the link fails 3 s later.
func TestLateResultOfAnEarlierReboot(t *testing.T) {
	if recent, settled := tolerance(12*time.Second), tolerance(time.Hour); recent >= 3*time.Second || settled < 3*time.Second {
		t.Errorf("%v for a recent member, %v for another", recent, settled)
	}
}

func TestPresence(t *testing.T) {
	absent := func(id uint32, clean bool) ipcmsg.Absence {
		return ipcmsg.Absence{NamedNode: ipcmsg.NamedNode{ID: id}, Clean: clean}
	}
	// Node 2 is a member that has stopped Pacemaker, and node 5 never ran it.
	got := Presence{2, 3, 4}.Update([]uint32{1}, ipcmsg.Absences{Absent: []ipcmsg.Absence{absent(3, false), absent(4, true), absent(5, false)}})
	path := t.TempDir() + "/nodes"
	if err := got.Save(path); err != nil || !slices.Equal(LoadPresence(path), Presence{1, 3}) {
		t.Error(got, err)
	}
}
