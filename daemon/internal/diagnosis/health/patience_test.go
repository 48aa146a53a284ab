package health

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/config"
)

// Where sbd would reset a healthy node before the others have noticed a dead one, the operator is told, with the file to change.
func TestWatchdogIsOutlasted(t *testing.T) {
	defaults := config.Params{TokenMs: 3650, ConsensusMs: 4380}
	for _, c := range []struct {
		name  string
		files map[string]string
		p     config.Params
		want  string
	}{
		{"no sbd", nil, defaults, ""},
		{"installed, not in use", map[string]string{"etc/default/sbd": "SBD_WATCHDOG_TIMEOUT=5\n"}, defaults, ""},
		{"in use", map[string]string{"run/sbd.pid": "7", "etc/default/sbd": "#SBD_WATCHDOG_TIMEOUT=60\n"}, defaults, "timeout is only 5s.* Raise SBD_WATCHDOG_TIMEOUT in /etc/default/sbd"},
		{"enabled", map[string]string{"etc/systemd/system/corosync.service.requires/sbd.service": "", "etc/sysconfig/sbd": `SBD_WATCHDOG_TIMEOUT="8"`}, defaults, "timeout is only 8s.* Raise SBD_WATCHDOG_TIMEOUT in /etc/sysconfig/sbd"},
		{"patient", map[string]string{"run/sbd.pid": "7", "etc/default/sbd": "SBD_WATCHDOG_TIMEOUT=9\n"}, defaults, ""},
		{"silence", map[string]string{"run/sbd.pid": "7"}, config.Params{TokenMs: 3650, ConsensusMs: 4380, SilenceMs: 3000}, ""},
	} {
		host := readStack(hostWith(t, c.files), cib{})
		if got := strings.Trim(fmt.Sprint(examineWatchdog(&c.p, 0, &host)), "[]"); !regexp.MustCompile(c.want).MatchString(got) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
