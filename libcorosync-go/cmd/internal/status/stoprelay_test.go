package status

import (
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/filecheck"
)

// Nodes a and b depend on the relay c. Node d may be able to take over.
func TestStopOfARelay(t *testing.T) {
	for name, tc := range map[string]struct {
		stop   []uint32
		change func(d *Node)
		ok     bool
	}{
		"an end of the path":      {[]uint32{1, 3, 4}, func(*Node) {}, true},
		"the spare relay":         {[]uint32{4}, func(*Node) {}, true},
		"another can relay":       {[]uint32{3}, func(*Node) {}, true},
		"both relays":             {[]uint32{3, 4}, func(*Node) {}, false},
		"the other has it off":    {[]uint32{3}, func(d *Node) { d.keys["totem.knet_relay"] = "off" }, false},
		"the other runs upstream": {[]uint32{3}, func(d *Node) { d.keys, d.Links = nil, nil }, false},
		"the other is cut from b": {[]uint32{3}, func(d *Node) { d.Links = []Link{{To: 1, Up: true}, {To: 2}} }, false},
	} {
		c := assemble(cluster(1, "a", "b", "c", "d"), 1, noon)
		delete(c.Node(1).keys, "quorum.provider")
		c.Node(1).keys[relayPrefix+"2"], c.Node(4).keys[filecheck.KeyRequested] = "3", "0"
		tc.change(c.Node(4))
		if v := c.okToStop(failureSet{nodes: tc.stop}); v.OK != tc.ok || !v.OK && !strings.Contains(v.Reasons[0], "a has no direct link to b") {
			t.Errorf("%s: %+v", name, v)
		}
	}
}
