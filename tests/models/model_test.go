//go:build system

package models

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

const (
	primaryModel   = "libcorosync-go/replica/model/primary.pml"
	majorityModel  = "libcorosync-go/replica/model/majority.pml"
	sequencerModel = "daemon/totem/internal/sequencer/sequencer.pml"
)

// verify searches the state space of a model with the given macros, and returns the verifier's report.
func verify(t *testing.T, file, macros, optimization string) string {
	t.Helper()
	for _, program := range []string{"spin", "gcc"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("skip: %s is not installed", program)
		}
	}
	dir := t.TempDir()
	model, err := os.ReadFile(filepath.Join("../..", file))
	file = filepath.Base(file)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, file), model, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	var output []byte
	for _, command := range []string{
		"spin -D" + strings.ReplaceAll(macros, " ", " -D") + " -a " + file,
		"gcc " + optimization + " -w -DSAFETY -DNOREDUCE -DMEMLIM=2048 -o pan pan.c",
		"./pan -n -w22",
	} {
		args := strings.Fields(command)
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Dir = dir
		if output, err = cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, output)
		}
	}
	return string(output)
}

var (
	incomplete   = regexp.MustCompile(`Search not completed|too small|out of memory|MEMLIM bound`)
	storedStates = regexp.MustCompile(`\S+ states, stored`)
)

func checkRule(t *testing.T, file, optimization string, bounds ...string) {
	for _, macros := range bounds {
		t.Run(macros, func(t *testing.T) {
			report := verify(t, file, macros, optimization)
			if !strings.Contains(report, "errors: 0\n") || incomplete.MatchString(report) {
				t.Fatalf("the head of %s shows how to print a counterexample\n%s", file, report)
			}
			t.Log(storedStates.FindString(report))
		})
	}
}

func TestRule(t *testing.T) {
	harness.Require(t, harness.Long)
	checkRule(t, primaryModel, "-O1",
		"NODES=3 SESSIONS=2",
		"NODES=3 SESSIONS=2 DURABLE=7",
		"NODES=3 SERVERS=2 SESSIONS=2",
		"NODES=4 SESSIONS=1",
	)
}

// Each part of the rule is necessary, and the properties are strong enough to show that.
func TestMutantsFail(t *testing.T) {
	checkMutants(t, primaryModel, []mutant{
		{"MUTANT_LATEST_RING_WINS", "keepsAcknowledgedWrite"},
		{"MUTANT_NO_ATTEMPTS", "singlePrimary"},
		{"MUTANT_NO_HISTORY_CHECK", "keepsAcknowledgedWrite"},
		{"MUTANT_EPOCH_ON_ACCEPT", "keepsAcknowledgedWrite"},
		{"MUTANT_TIE_WITHOUT_SUCCESSION SERVERS=2", "singlePrimary"},
		{"MUTANT_TIE_AFTER_RESTART SERVERS=2", "singlePrimary"},
	})
}

func TestMajorityRule(t *testing.T) {
	harness.Require(t, harness.Long)
	checkRule(t, majorityModel, "-O1", "SESSIONS=2 FAULTS=1")
	checkRule(t, majorityModel, "-O0", "SESSIONS=1 FAULTS=3", "SESSIONS=1 FAULTS=1 SILENT=1")
}

func TestMajorityMutantsFail(t *testing.T) {
	checkMutants(t, majorityModel, []mutant{
		{"MUTANT_BLANK_NODE_VOTES", "singlePrimary"},
		{"MUTANT_DAMAGED_COPY_COUNTS", "keepsAcknowledgedWrite"},
		{"MUTANT_SHORTEST_COPY_WINS", "keepsAcknowledgedWrite"},
		{"MUTANT_MINORITY_COMMITS", "keepsAcknowledgedWrite"},
		{"MUTANT_LAST_AT_ACCEPTANCE", "majorityContinues"},
		{"MUTANT_NO_CUT SILENT=1", "neverDiscardsAsPrefix"},
	})
}

func TestSequencer(t *testing.T) {
	checkRule(t, sequencerModel, "-O0", "NODES=2 HOPS=6", "NODES=3 HOPS=4")
}

func TestSequencerMutantsFail(t *testing.T) {
	checkMutants(t, sequencerModel, []mutant{
		{"MUTANT_DUPLICATE_TOKEN NODES=2 HOPS=6", "oneHolder"},
		{"MUTANT_DUPLICATE_APPOINTS NODES=2 HOPS=6", "oneHolder"},
		{"MUTANT_HAND_OVER_UNANNOUNCED NODES=2 HOPS=6", "oneHolder"},
		{"MUTANT_LISTEN_BEFORE_VISIT NODES=2 HOPS=6", "oneHolder"},
	})
}

type mutant struct{ macros, property string }

func checkMutants(t *testing.T, file string, mutants []mutant) {
	harness.Require(t, harness.Long)
	for _, mutant := range mutants {
		t.Run(mutant.macros, func(t *testing.T) {
			report := verify(t, file, mutant.macros+" PROPERTY="+mutant.property, "-O0")
			if !strings.Contains(report, "assertion violated "+mutant.property) {
				t.Errorf("%s is not violated:\n%s", mutant.property, report)
			}
		})
	}
}
