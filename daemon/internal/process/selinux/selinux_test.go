package selinux

import (
	"errors"
	"testing"

	"golang.org/x/sys/unix"
)

func TestExplain(t *testing.T) {
	const (
		object = "system_u:object_r:etc_t:s0\x00"
		denied = "permission denied"
	)
	for _, c := range []struct{ process, object, want string }{
		{"system_u:system_r:corosync_t:s0\x00", object, denied + "; SELinux must allow corosync_t the permission dir write on etc_t; install the policy module as corosync(8) describes"},
		{"system_u:system_r:cluster_t:s0-s0:c0.c1023", "", denied + "; SELinux must allow cluster_t the permission dir write"},
		{"unconfined_u:unconfined_r:unconfined_t:s0", object, denied},
		{"/usr/sbin/corosync (enforce)\n", "", denied}, // AppArmor
		{"", object, denied},
	} {
		if err := explain(unix.EACCES, "dir write", c.process, c.object); err.Error() != c.want || !errors.Is(err, unix.EACCES) {
			t.Errorf("%q: %v, want %s", c.process, err, c.want)
		}
	}
	if err := Explain(nil, "dir write", "/"); err != nil {
		t.Errorf("success became %v", err)
	}
}
