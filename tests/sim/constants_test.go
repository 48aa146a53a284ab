//go:build long

package sim

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/constants"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/seed"
)

// timing has the properties that limit a time or an eviction, and that a badly chosen constant may break. All others are safety.
var timing = []string{
	"availability", "catch-up", "early-eviction", "forbidden-eviction", "healthy-evicted", "late-readmission", "lease", "long-stall",
	"missing-eviction", "missing-probation", "progress", "steady-quorum", "worse-than-c",
}

const envConstant = "SIM_CONSTANT"

// buildVariable builds this package's tests with a table of variables, of which envConstant scales one.
func buildVariable(t *testing.T, path string, table []constants.Constant) (binary string) {
	t.Helper()
	source, err := os.ReadFile(path)
	harness.Must(t, err)
	text := strings.Replace(strings.ReplaceAll(string(source), "\nconst (", "\nvar ("), `import "time"`, `import ("os"; "time")`, 1)
	text += fmt.Sprintf("func init() {\nswitch os.Getenv(%q) {\n", envConstant)
	for _, c := range table {
		text += fmt.Sprintf("case \"%[1]s-halved\": %[1]s = max(%[1]s/2, 1)\ncase \"%[1]s-doubled\": %[1]s *= 2\n", c.Name)
	}
	dir := t.TempDir()
	variable, overlay, binary := filepath.Join(dir, "tuning.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "sim.test")
	list, err := json.Marshal(map[string]any{"Replace": map[string]string{path: variable}})
	harness.Must(t, err)
	harness.Must(t, os.WriteFile(variable, []byte(text+"default: panic(\"no such constant\")\n}\n}\n"), 0o600))
	harness.Must(t, os.WriteFile(overlay, list, 0o600))
	harness.Run(t, "go", "test", "-c", "-overlay", overlay, "-o", binary, ".")
	return binary
}

// Each variation gets SEEDS seeds of its own.
func TestSafetyWithOtherConstants(t *testing.T) {
	path, err := filepath.Abs("../../" + constants.File)
	harness.Must(t, err)
	table, err := constants.Read(path)
	harness.Must(t, err)
	binary, slots := buildVariable(t, path, table), make(chan struct{}, runtime.NumCPU())
	violation := regexp.MustCompile(`seed \d+: ([a-z-]+): .*`)
	next, seeds := seed.Range(t, 1, 20)
	for _, c := range table {
		for _, name := range []string{c.Name + "-halved", c.Name + "-doubled"} {
			env := []string{envConstant + "=" + name, fmt.Sprint("FIRST=", next), fmt.Sprint("SEEDS=", seeds)}
			next += seeds
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				slots <- struct{}{}
				defer func() { <-slots }()
				out := runBinary(binary, "", env, "-test.run", "^TestSim$")
				if !regexp.MustCompile(fmt.Sprintf(`(?m)^seeds +%d$`, seeds)).MatchString(out) {
					t.Fatalf("the search has not ended: %s", out)
				}
				for _, found := range violation.FindAllStringSubmatch(out, -1) {
					if slices.Contains(timing, found[1]) {
						t.Log(found[0])
					} else {
						t.Error(found[0])
					}
				}
			})
		}
	}
}
