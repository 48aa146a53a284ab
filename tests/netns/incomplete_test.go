//go:build cluster

package netns

import (
	"strings"
	"testing"
)

// A node that reloads while its file is being rewritten keeps its configuration and its ring.
func TestReloadOfIncompleteFile(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 2, GoDaemon(t).Path)
	ring := o.UpAndFormed(patience)
	before, conf := o.configKeys(), o.Opt.Conf()
	withoutNodes, _, _ := strings.Cut(conf, "nodelist {")
	for reason, text := range map[string]string{"may be empty": "", "lists no nodes": withoutNodes} {
		o.writeEtc("corosync.conf", text)
		o.expect(7, "ERROR from reload|"+reason, o.cfgtool, "-R")
		if after := o.configKeys(); after != before {
			t.Errorf("%s: the keys were\n%s\nand are\n%s", reason, before, after)
		}
	}
	o.edit()
	o.expect(0, "Done", o.cfgtool, "-R")
	if now := o.WaitRing(patience); now != ring {
		t.Errorf("the ring changed from %s to %s", ring, now)
	}
}
