//go:build system

package ctl

import (
	"testing"

	"github.com/corosync-go/corosync/tests/netns"
)

// TestIrreplaceableFile changes nothing on any node, and names the cause.
func TestIrreplaceableFile(t *testing.T) {
	c := newCluster(t, netns.Options{Nodes: 2, Listed: 2})
	for file, command := range map[string]string{conf: "config set totem.token=4000", key: "key rotate"} {
		before, path := c.read(1, file), "/etc/corosync/"+file
		c.sh(2, done, "chown 12:34 "+path+" && chmod 640 "+path+" && mount --bind "+path+" "+path)
		c.ctl(1, refused, command, "n2: .*"+path+": it is a mount point")
		if c.read(1, file) != before {
			t.Errorf("%s has changed", file)
		}
		c.sh(2, done, "umount "+path)
		c.ctl(1, done, command)
		c.sh(2, done, "stat -c %u:%g:%a "+path, "12:34:640")
	}
}
