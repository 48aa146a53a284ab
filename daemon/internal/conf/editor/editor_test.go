package editor

import (
	"strings"
	"testing"
)

const sample = `# Header
totem {
  token: 1000
  # A comment
  interface {
    ringnumber: 1
  }
}
totem {
  token :   2000
  x_foreign:
}
nodelist {
  node {
    name: a.example.org
    nodeid: 7
  }
}
`

// styles are the ways in which editors save a text.
var styles = []func(string) string{
	func(s string) string { return s },
	func(s string) string { return byteOrderMark + strings.ReplaceAll(s, "\n", "\r\n") },
	func(s string) string { return strings.ReplaceAll(s, "  ", "\t") },
}

func TestSetChangesOnlyItsLines(t *testing.T) {
	for _, c := range []struct{ key, old, new string }{
		{"totem.token", "2000", "5"},
		{"totem.x_foreign", "x_foreign:", "x_foreign: 5"},
		{"totem.join", "x_foreign:\n", "x_foreign:\n  join: 5\n"},
		{"totem.interface.1.ttl", "ringnumber: 1\n", "ringnumber: 1\n    ttl: 5\n"},
		{"totem.interface.0.ttl", "x_foreign:\n", "x_foreign:\n\n  interface {\n    linknumber: 0\n    ttl: 5\n  }\n"},
		{"node.a.example.org.x", "7\n", "7\n    x: 5\n"},
		{"node.7.x", "7\n", "7\n    x: 5\n"},
		{"nodelist.node.0.nodeid", "7", "5"},
		{"logging.logger_subsys.CPG.x", sample, sample + "\nlogging {\n  logger_subsys {\n    subsys: CPG\n    x: 5\n  }\n}\n"},
	} {
		for _, style := range styles {
			got, err := Set([]byte(style(sample)), c.key, "5")
			if want := style(strings.Replace(sample, c.old, c.new, 1)); err != nil || string(got) != want {
				t.Errorf("%s: got %q, %v; want %q", c.key, got, err, want)
			}
			if value, ok := Get(got, c.key); !ok || value != "5" {
				t.Errorf("Get(%s) = %q, %t", c.key, value, ok)
			}
		}
	}
}

func TestEditsAreReversible(t *testing.T) {
	for _, style := range styles {
		want := style(strings.TrimSuffix(sample, "\n"))
		text, _ := Set([]byte(want), "totem.new", "1")
		text, _ = AddNode(text, Node{ID: 2, Name: "b", Links: [MaxLinks]string{1: "::1"}})
		if nodes, _ := Nodes(text); len(nodes) != 2 || nodes[0].Votes != 1 || nodes[1].Votes != 0 || nodes[1].Links[1] != "::1" {
			t.Fatalf("wrong nodelist in %q", text)
		}
		text, _ = Unset(text, "totem.new")
		if text, err := RemoveNode(text, 2); err != nil || string(text) != want {
			t.Errorf("got %q, %v; want %q", text, err, want)
		}
	}
}

func TestUnsetDeletesAllOccurrences(t *testing.T) {
	if text, err := Unset([]byte(sample), "totem.token"); err != nil || strings.Contains(string(text), "token") {
		t.Errorf("got %q, %v", text, err)
	}
}

func TestSetRefuses(t *testing.T) {
	for _, c := range [][3]string{
		{"totem.token", "1\nsecauth: off", "line break"},
		{"totem.token", "a {", "'{'"},
		{"totem.token", " ", "empty"},
		{"totem.token", strings.Repeat("1", 600), "too long"},
		{"totem.a\nb", "1", "not a valid key"},
		{"totem.#a", "1", "not a valid key"},
		{"token", "1", "full name"},
		{"totem.token.x", "1", "not a section"},
		{"totem.interface.ttl", "1", "LINKNUMBER"},
		{"node.b.name", "1", "the nodes are: a.example.org"},
		{"nodelist.node.1.name", "b", "not an entry"},
	} {
		if _, err := Set([]byte(sample), c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}
