package ctl

import (
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

// The file in version control has no revision, or a stale one.
func TestApplyFromVersionControl(t *testing.T) {
	for _, stamped := range []bool{false, true} {
		d := fakeDaemon{t: t, text: testFile(1)}
		d.commit("init")
		kept := testFile(1)
		if stamped {
			kept = d.text
		}
		apply := func(code int, options string, settings ...string) string {
			t.Helper()
			kept = must(applySettings(kept, must(parseSettings(settings))))
			d.stdin = string(kept)
			return d.run(code, "config apply -"+options)
		}
		apply(exitOK, "", "a.b=1")
		apply(exitOK, "", "a.b=2")
		if stamped { // this could be another administrator's copy
			apply(exitNeedsForce, "", "a.b=1")
			apply(exitOK, " --accept overwrite")
		} else {
			apply(exitOK, "", "a.b=1")
		}

		d.run(exitOK, "config set a.urgent=1")
		if out := apply(exitNeedsForce, "", "a.b=3"); !strings.Contains(out, "undo the changes of a.urgent since version 4") {
			t.Errorf("stamped %t: %s", stamped, out)
		}
		apply(exitOK, "", "a.urgent=1")

		d.run(exitOK, "config unset a.urgent")
		apply(exitNeedsForce, " --accept quorum")
		if apply(exitOK, " --accept overwrite"); value(d.text, "a.urgent") != "1" || value(d.text, "a.b") != "3" {
			t.Errorf("stamped %t:\n%s", stamped, d.text)
		}
	}
}

func TestApplyKeepsTheUUID(t *testing.T) {
	d := fakeDaemon{t: t, text: testFile(1), stdin: strings.Replace(string(testFile(1, "a.b=1")), "cluster_uuid", "# none", 1)}
	if d.run(exitOK, "config apply -"); value(d.text, api.UUIDKey) != "1" {
		t.Errorf("got\n%s", d.text)
	}
}

func TestRisksAreAcceptedByName(t *testing.T) {
	risks := []api.Finding{risk(api.RiskData, "a"), risk(api.RiskJobs, "b"), risk(api.RiskData, "c")}
	var s session
	if err := s.accepted.Set("quorum, data"); err != nil || !slices.Equal(kindsOf(risksOf(s.weigh(risks...))), riskNames{api.RiskJobs}) {
		t.Errorf("%v; %v", err, s.weigh(risks...))
	}
	if s.force = true; s.weigh(risks...) != nil {
		t.Error("--force must accept all")
	}
	d := fakeDaemon{t: t, text: testFile(1)}
	if out := d.run(exitUsage, "config set a.b=1 --accept all"); !strings.Contains(out, "split-brain") {
		t.Errorf("the names are missing: %s", out)
	}
}
