package selinux

import (
	"errors"
	"io/fs"
	"testing"

	"golang.org/x/sys/unix"
)

func TestConfined(t *testing.T) {
	for _, c := range []struct {
		context string
		err     error
		want    bool
	}{
		{"", &fs.PathError{Op: "read", Err: unix.EACCES}, true},
		{"system_u:system_r:cluster_t:s0-s0:c0.c1023\x00", nil, true},
		{"unconfined_u:unconfined_r:unconfined_t:s0", nil, false},
		{"/usr/sbin/corosync (enforce)\n", nil, false}, // AppArmor
		{"", unix.EINVAL, false},                       // no security module
	} {
		if got := confined([]byte(c.context), c.err); got != c.want {
			t.Errorf("%q, %v: confined is %v", c.context, c.err, got)
		}
	}
}

func TestExplainKeepsTheError(t *testing.T) {
	for _, err := range []error{nil, unix.EROFS, unix.EACCES} {
		if got := Explain(err, "dir write", "/"); !errors.Is(got, err) {
			t.Errorf("%v became %v", err, got)
		}
	}
}
