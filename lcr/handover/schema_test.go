package handover

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "record compatible changes in schema.txt")

const (
	schemaFile    = "schema.txt"
	updateCommand = "go test ./lcr/handover -run 'TestSchema$' -update"
)

var schemaHeader = fmt.Sprintf("# Hand-over format, version %d. See docs/handover-format.md.\n# Written by: %s\n", Format, updateCommand)

func pinnedSchema(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(schemaFile)
	if err != nil {
		t.Fatal(err)
	}
	schema, ok := strings.CutPrefix(string(text), schemaHeader)
	if !ok {
		t.Fatalf("%s does not begin with:\n%s", schemaFile, schemaHeader)
	}
	return schema
}

// incompatible lists the changes that would stop a live upgrade from one schema to the other, or lose state in it.
func incompatible(from, to string) (changes []string) {
	count := map[string]int{}
	for line := range strings.Lines(from) {
		count[strings.Replace(line, "\t"+retired, "\t", 1)]--
	}
	for line := range strings.Lines(to) {
		count[strings.Replace(line, "\t"+retired, "\t", 1)]++
	}
	for _, line := range slices.Sorted(maps.Keys(count)) {
		harmless := strings.Contains(line, optionalMark) || strings.HasPrefix(line, "const ") || strings.HasSuffix(line, "\tscope\n")
		if count[line] < 0 {
			changes = append(changes, "removed or changed: "+line)
		} else if count[line] > 0 && !harmless {
			changes = append(changes, "new and not optional: "+line)
		}
	}
	return changes
}

func TestSchema(t *testing.T) {
	schema, untagged := extract(t, "../..", product...)
	for _, field := range untagged {
		t.Errorf(`%s has no wire name: tag it handover:"name,optional", or handover:"-" if it is not transferred`, field)
	}
	pinned := pinnedSchema(t)
	if changes := incompatible(pinned, schema); changes != nil {
		t.Errorf("the hand-over format has changed incompatibly; see docs/handover-format.md:\n%s", strings.Join(changes, ""))
	}
	if t.Failed() || schema == pinned {
		return
	}
	if !*update {
		t.Fatalf("the hand-over format has changed compatibly. Record that with:\n%s", updateCommand)
	}
	if err := os.WriteFile(schemaFile, []byte(schemaHeader+schema), 0o644); err != nil {
		t.Fatal(err)
	}
}
