package device

import (
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// The name of the last node is the ID of the second.
var confusable = []ipcmsg.NamedNode{{ID: 1, Name: "a"}, {ID: 2, Name: "b"}, {ID: 3}, {ID: 4, Name: "4"}, {ID: 5, Name: "2"}}

func TestResolve(t *testing.T) {
	for word, want := range map[string]uint32{"a": 1, "1": 1, "b": 2, "3": 3, "4": 4, "5": 5} {
		if n, err := Resolve(word, confusable); err != nil || n.ID != want {
			t.Errorf("%q: %v, %v, want node %d", word, n, err, want)
		}
	}
	for word, want := range map[string]string{"": "names no node", "c": "names no node", "2": "both node 2 and node 5"} {
		if _, err := Resolve(word, confusable); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", word, err, want)
		}
	}
}

func TestAmbiguousDeviceFencesNoNode(t *testing.T) {
	c := Config{Devices: []Device{{Node: "2", Agent: "x"}}}
	for _, n := range confusable {
		if devices, err := c.DevicesOf(n, confusable); err == nil {
			t.Errorf("node %d has %v", n.ID, devices)
		}
	}
}

func TestMismatches(t *testing.T) {
	c := Config{Devices: []Device{{Node: "a", Agent: "x", line: 2}, {Node: "2", Agent: "x", line: 6}}}
	if got := c.Mismatches(confusable[:2]); got != nil {
		t.Errorf("a complete file: %q", got)
	}
	c.Prefer, c.Devices[1].Node = "c", "c"
	want := []string{
		ConfigFile + ": prefer names no node of the nodelist",
		ConfigFile + ": x (line 6) names no node of the nodelist",
		ConfigFile + " has no device for b",
	}
	if got := c.Mismatches(confusable[:2]); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
