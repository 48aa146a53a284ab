package manual

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	p := Parse("page.md", []byte("# A `b_c`: it's 1.x\n\n[one](x.md) `[code](no.md)`\n\n## Twice\n\n"+
		"| h |\n|---|\n| ![two](y.png) |\n\n## Twice\n\n1. item\n\n   ```sh\n   # not a heading\n     indented(8)\n   ```\n"))
	if got, want := slices.Sorted(maps.Keys(p.Anchors)), []string{"a-b_c-its-1x", "twice", "twice-1"}; !slices.Equal(got, want) {
		t.Errorf("anchors %q, want %q", got, want)
	}
	if want := []Link{{"x.md", "A b_c: it's 1.x", false}, {"y.png", "Twice", true}}; !slices.Equal(p.Links, want) {
		t.Errorf("links %v, want %v", p.Links, want)
	}
	if want := []Block{{"sh", "# not a heading\n  indented(8)\n", "Twice"}}; !slices.Equal(p.Blocks, want) {
		t.Errorf("blocks %q, want %q", p.Blocks, want)
	}
	if !strings.Contains(p.Prose, "item") || strings.Contains(p.Prose, "indented") {
		t.Errorf("prose %q, want the list item without the code block", p.Prose)
	}
}

func TestHasLines(t *testing.T) {
	const out = "Nodes:   3\nQuorate:\tYes\n"
	for want, ok := range map[string]bool{
		"":                         true,
		"Nodes: 3\nQuorate: Yes\n": true,
		"Quorate: Yes\nNodes: 3\n": false,
		"Nodes:\n":                 false,
	} {
		if err := hasLines(out, want); (err == nil) != ok {
			t.Errorf("hasLines(%q) = %v", want, err)
		}
	}
}

func TestRunBlockReportsFailures(t *testing.T) {
	failOnNode2 := func(node, _ string) (string, error) {
		if node == "node2" {
			return "", errors.New("exit status 1")
		}
		return "", nil
	}
	for script, ok := range map[string]bool{"# On node1\ntrue\n": true, "# On node1, node2\ntrue\n": false, "true\n": false} {
		if err := runBlock(failOnNode2, script, ""); (err == nil) != ok {
			t.Errorf("runBlock(%q) = %v", script, err)
		}
	}
}
