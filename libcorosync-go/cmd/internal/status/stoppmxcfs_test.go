package status

import (
	"strings"
	"testing"
)

func TestStopWaitsForPmxcfs(t *testing.T) {
	for name, tc := range map[string]struct {
		group Group
		ok    bool
	}{
		"all are connected":     {Group{pmxcfsGroup, []Member{{1, 7}, {2, 7}, {3, 7}}}, true},
		"b has just restarted":  {Group{pmxcfsGroup, []Member{{1, 7}, {3, 7}}}, false},
		"an outdated node goes": {Group{pmxcfsGroup, []Member{{3, 7}}}, true},
		"another client":        {Group{"cib\x00", []Member{{1, 7}}}, true},
	} {
		c := assemble(cluster(1, "a", "b", "c"), 1, noon)
		delete(c.Node(1).keys, "quorum.provider")
		c.Groups = []Group{tc.group}
		if v := c.okToStop(failureSet{nodes: []uint32{1}}); v.OK != tc.ok || !v.OK && !strings.Contains(v.Reasons[0], "not connected on b") {
			t.Errorf("%s: %+v", name, v)
		}
	}
}
