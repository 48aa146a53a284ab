package ctl

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

func TestLockOptionsEndAtTheCommand(t *testing.T) {
	want := lockRequest{name: "a", argv: []string{"ls", "-h", "--json", "--"}, mode: lck.Shared, timeout: time.Second / 2, conflictCode: 7}
	for _, options := range []string{"-sw.5 -E7 a", "a --shared --wait=0.5 --conflict 7 --", "-x -s -E 7 -- a --timeout 0.5"} {
		line := arrange(new(session).app(), strings.Fields("lock "+options+" ls -h --json --"))
		if got, err := parseLock(line.operands); err != nil || line.help || line.json || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", options, got, err)
		}
	}
}

func TestEnableRemainsTheNameOfALock(t *testing.T) {
	for args, want := range map[string]string{
		"enable": "enable", "enable --dry-run --accept quorum --json": "enable", "--json disable --force": "disable",
		"enable true": "lock", "enable --force true": "lock", "enable -c true": "lock", "enable --command=true": "lock", "enable --": "lock",
		"-n enable": "lock", "enable enable": "lock", "a disable": "lock", "help enable": "lock", "-- enable": "lock",
	} {
		if line := arrange(new(session).app(), strings.Fields("lock "+args)); line.command.Name != want {
			t.Errorf("%s: runs %s, want %s", args, line.command.Name, want)
		}
	}
}

func TestLockUsageErrors(t *testing.T) {
	d := fakeDaemon{t: t}
	for _, args := range []string{"", "a", "a --", " true", "-w -1 a true", "-w nan a true", "-E 256 a true", "-F a true", "a -c b c", "a -w"} {
		if out := d.run(exitLockUsage, "lock --json "+args); !strings.HasPrefix(out, `{"outcome":"usage"`) {
			t.Errorf("%q: %s", args, out)
		}
	}
}

func TestLockCompletion(t *testing.T) {
	d := fakeDaemon{t: t}
	for line, want := range map[string]string{"lo": "lock", "lock a --sh": "--shared", "lock a ls --sh": "", "lock -w -": "", "lock en": "enable", "lock a en": ""} {
		if got := d.run(exitOK, completeCommand+" "+line); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}
