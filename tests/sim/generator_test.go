package sim

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// aliases are deprecated variables that add to WITH.
var aliases = map[string]string{
	"PARTIAL": "partial", "GUARDIANS": "guardians", "ADMIN": "admin", "REPLACE": "upgrades", "SAFE": "safe", "LASTING": filterLasting,
	"SERVICES": filterServices, "KV": "kv", "RACES": "race", "SITES": "sites",
}

// selectedFilter returns the filter of an environment.
func selectedFilter(getenv func(string) string) string {
	words := strings.Fields(getenv("WITH"))
	for _, variable := range sortedKeys(aliases) {
		if getenv(variable) != "" {
			words = append(words, aliases[variable])
		}
	}
	return strings.Join(words, " ")
}

func replayCommand(with string, seed uint64) string {
	if with == "" {
		return fmt.Sprintf("make sim SEED=%d", seed)
	}
	return fmt.Sprintf("make sim WITH=%q SEED=%d", with, seed)
}

func TestReplayCommandHasTheWholeFilter(t *testing.T) {
	with := selectedFilter(func(name string) string { return map[string]string{"WITH": " links=2", "LASTING": "1"}[name] })
	if got, want := replayCommand(with, 17), `make sim WITH="links=2 lasting passing" SEED=17`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func allChoices() (all []choice) {
	for i, d := range dimensions {
		for k := range d.options {
			all = append(all, choice{i, k})
		}
	}
	return all
}

// Each pair of options occurs in 100 of the first 20,000 seeds, or is a listed conflict and never occurs.
func TestPairsOfOptions(t *testing.T) {
	all := allChoices()
	counts, positions := make([]int, len(all)*len(all)), make([]int, len(dimensions))
	for seed := range uint64(20_000) {
		for i, c := range (Filter{}).choose(seed + 1) {
			positions[i] = slices.Index(all, c)
			for _, earlier := range positions[:i] {
				counts[earlier*len(all)+positions[i]]++
			}
		}
	}
	var possible []int
	for i, n := range counts {
		a, b := all[i/len(all)], all[i%len(all)]
		if a.dimension >= b.dimension || len(dimensions[a.dimension].options) == 1 || len(dimensions[b.dimension].options) == 1 {
			continue
		}
		if dimensions[a.dimension].options[a.option].weight == 0 || dimensions[b.dimension].options[b.option].weight == 0 {
			if n > 0 {
				t.Errorf("%v and %v occur in %d seeds without a filter", a, b, n)
			}
			continue
		}
		conflict := slices.Contains(index().conflicts[a], b)
		if conflict && n > 0 || !conflict && n < 100 {
			t.Errorf("%v and %v occur in %d seeds; conflict: %t", a, b, n, conflict)
		}
		if !conflict {
			possible = append(possible, n)
		}
	}
	t.Logf("%d pairs; the rarest occurs in %d seeds", len(possible), slices.Min(possible))
}

// A filter gets its option, and leaves a plan that already has it unchanged.
func TestFilterOnlyRestricts(t *testing.T) {
	for _, c := range allChoices() {
		f := mustFilter(c.String())
		for seed := range uint64(10) {
			if f.choose(seed)[c.dimension] != c {
				t.Errorf("seed %d lacks %v", seed, c)
			}
			if (Filter{}).choose(seed)[c.dimension] == c && !reflect.DeepEqual(f.Plan(seed), NewPlan(seed)) {
				t.Errorf("%v changes seed %d", c, seed)
			}
		}
	}
	for _, bad := range []string{"nonsense", "yes", "udp links=2", "race old-release", "large kv", "switch nodes=3"} {
		if _, err := ParseFilter(bad); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}

func TestDimensionsAreIndependent(t *testing.T) {
	for seed := range uint64(200) {
		with, without := mustFilter("silence").Plan(seed), mustFilter("silence=no").Plan(seed)
		if with.SilenceMs = 0; !reflect.DeepEqual(with, without) {
			t.Errorf("silence changes the rest of seed %d", seed)
		}
	}
}
