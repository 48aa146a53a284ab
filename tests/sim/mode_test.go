package sim

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// A seedMode is a family of plans. The same seed gives a different plan in each mode.
type seedMode struct {
	variable string // environment variable that selects the mode; empty for the default
	plan     func(seed uint64) Plan
}

var (
	defaultMode      = seedMode{"", NewPlan}
	partialMode      = seedMode{"PARTIAL", NewPartialPlan}
	guardedMode      = seedMode{"GUARDIANS", NewGuardedPlan}
	administeredMode = seedMode{"ADMIN", NewAdministeredPlan}
	replacedMode     = seedMode{"REPLACE", NewReplacedPlan}
	safeMode         = seedMode{"SAFE", NewSafePlan}
	lastingMode      = seedMode{"LASTING", NewLastingPlan}
	serviceMode      = seedMode{"SERVICES", NewServicePlan}
	kvMode           = seedMode{"KV", NewKVPlan}
	raceMode         = seedMode{"RACES", NewRacePlan}
	sitesMode        = seedMode{"SITES", NewSitesPlan}

	// The Makefile lists the variables as SIM_MODES.
	seedModes = []seedMode{defaultMode, partialMode, guardedMode, administeredMode, replacedMode, safeMode, lastingMode, serviceMode, kvMode, raceMode, sitesMode}
)

// selectedMode returns the last mode whose variable is set.
func selectedMode(getenv func(string) string) seedMode {
	selected := defaultMode
	for _, mode := range seedModes {
		if getenv(mode.variable) != "" {
			selected = mode
		}
	}
	return selected
}

// replayCommand returns the command that repeats a seed of this mode.
func (m seedMode) replayCommand(seed uint64) string {
	if m.variable == "" {
		return fmt.Sprintf("make sim SEED=%d", seed)
	}
	return fmt.Sprintf("make sim %s=1 SEED=%d", m.variable, seed)
}

func TestReplayCommandSelectsTheSamePlan(t *testing.T) {
	const failed = 17
	for _, mode := range seedModes {
		command := mode.replayCommand(failed)
		variables := map[string]string{}
		for _, word := range strings.Fields(command) {
			name, value, _ := strings.Cut(word, "=")
			variables[name] = value
		}
		seed, err := strconv.ParseUint(variables["SEED"], 0, 64)
		if err != nil {
			t.Fatalf("%s: %v", command, err)
		}
		replayed := selectedMode(func(name string) string { return variables[name] }).plan(seed)
		if !reflect.DeepEqual(replayed, mode.plan(failed)) {
			t.Errorf("%q does not replay seed %d of mode %q", command, failed, mode.variable)
		}
		if mode.variable != "" && reflect.DeepEqual(replayed, NewPlan(failed)) {
			t.Errorf("%q replays the plan of the default mode", command)
		}
	}
}
