package bundle

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/disclose"
	"github.com/corosync-go/corosync/libcorosync-go/internal/printable"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

// AddReport adds a text that corosync-status or the daemon has composed.
func (a *Archive) AddReport(name, text string, problem error) {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = disclose.Message(line)
	}
	a.add(name, strings.Join(lines, "\n"), problem)
}

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// AddJSON is AddReport for a structure.
func (a *Archive) AddJSON(name string, v any) {
	document, err := json.MarshalIndent(v, "", "  ")
	document = jsonString.ReplaceAllFunc(document, func(literal []byte) []byte {
		var text string
		_ = json.Unmarshal(literal, &text) // a string converts without error
		literal, _ = json.Marshal(disclose.Message(text))
		return literal
	})
	a.add(name, printable.JSON(string(document)), err)
}

// AddCmap adds the known keys of a node, and counts the others.
func (a *Archive) AddCmap(name string, v view.View) {
	known, unknown := map[string]string{}, map[string]int{}
	for key, value := range v.Keys {
		if disclose.KnownKey(key) {
			known[key] = disclose.Value(key, value)
		} else {
			unknown[disclose.Name(key)]++
		}
	}
	for _, key := range slices.Sorted(maps.Keys(unknown)) {
		a.omit(name, "unknown keys "+key, unknown[key])
	}
	v.Keys = known
	a.AddJSON(name, v)
}
