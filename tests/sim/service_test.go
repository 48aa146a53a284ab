package sim

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// protocol2Faults has the property that protocol 2 violates in a plan.
var protocol2Faults = map[string]string{
	"blank-node-starts-first":   "lost",
	"lost-tail":                 "discarded",
	"all-copies-damaged":        "unreported",
	"hung-disk":                 "progress",
	"slow-disk-in-round":        "lease",
	"slow-quorum-device":        "lease",
	"removed-voter":             "progress",
	"majority-after-clean-stop": "progress",
	"short-absence":             "catch-up",
	"replay":                    "exact",
}

func readServicePlan(t *testing.T, name string) Plan {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata/services", name+".plan"))
	harness.Must(t, err)
	p, err := ParsePlan(bytes.NewReader(text))
	harness.Must(t, err)
	return p
}

func TestServicePlans(t *testing.T) {
	files, err := os.ReadDir("testdata/services")
	harness.Must(t, err)
	for _, file := range files {
		name := strings.TrimSuffix(file.Name(), ".plan")
		for _, v := range RunPlan(readServicePlan(t, name), Options{LogLevel: -1}).Violations {
			t.Errorf("%s: %v", name, v)
		}
	}
}

// The plans that protocol 3 passes show the known faults of protocol 2, so the checks can detect them.
func TestFaultsOfProtocol2(t *testing.T) {
	for name, property := range protocol2Faults {
		p := readServicePlan(t, name)
		for i := range p.Nodes {
			p.OldRelease = append(p.OldRelease, i+1)
		}
		p.Service.Mixed = property != "exact"
		if found := RunPlan(p, Options{LogLevel: -1}).Violations; len(found) == 0 || found[0].Property != property {
			t.Errorf("%s: want a violation of %q, got %v", name, property, found)
		}
	}
}

// Each of these plans has two partitions with quorum. The services survive it, unless they are told to trust that.
func TestAllowSplitServices(t *testing.T) {
	for name, property := range map[string]string{
		"two-node-split": "lost", "two-node-owners": "owners", "overridden-quorum": "owners", "last-man-standing-split": "owners",
	} {
		p := readServicePlan(t, name)
		p.Service.AllowSplit = true
		if found := RunPlan(p, Options{LogLevel: -1}).Violations; len(found) == 0 || found[0].Property != property {
			t.Errorf("%s: want a violation of %q, got %v", name, property, found)
		}
	}
}
