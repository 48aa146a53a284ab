//go:build cluster

package ctl

import (
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// A file that omits a member names all its risks at once, and is not refused after that member has stopped.
func TestApplyOmitsAMember(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 4, Listed: 4})
	c.ctl(1, done, "config set logging.fileline=on")
	c.write(1, "new", withoutNode(c.ctl(1, done, "config show"), "n4"))
	c.ctl(1, done, "config set totem.token=5000")
	c.ctl(1, needsForce, "config apply /etc/corosync/new", `\[overwrite\].*totem.token`, `\[member\] n4`, "--accept overwrite,member or")
	c.agree(4, 3, 1, 2, 3, 4)

	c.sh(1, done, `mkdir -p /var/lib/pacemaker/cib && echo '<node id="4" uname="n4"/>' >/var/lib/pacemaker/cib/cib.xml`)
	c.ctl(1, done, "config apply /etc/corosync/new --accept overwrite,member", `Risk: \[overwrite\]`, "crm_node --force --remove n4")
	c.agree(3, 2, 1, 2, 3)
	c.hasNothing(4)
}
