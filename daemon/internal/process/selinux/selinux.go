package selinux

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// debianDomain is the daemon's domain in the reference policy, which our module extends.
const debianDomain = "corosync_t"

// Explain adds the permission that an operation on path needs, such as "file map", if err is EACCES and SELinux confines
// this process. It returns other errors unchanged.
func Explain(err error, permission, path string) error {
	if !errors.Is(err, unix.EACCES) {
		return err
	}
	process, _ := os.ReadFile("/proc/self/attr/current") // empty without SELinux
	label := make([]byte, 256)
	n, _ := unix.Getxattr(path, "security.selinux", label)
	return explain(err, permission, string(process), string(label[:max(n, 0)]))
}

func explain(err error, permission, process, object string) error {
	domain, target := typeOf(process), typeOf(object)
	if domain == "" || domain == "unconfined_t" || domain == "kernel_t" {
		return err
	}
	if target != "" {
		permission += " on " + target
	}
	remedy := ""
	if domain == debianDomain {
		remedy = "; install the policy module as corosync(8) describes"
	}
	return fmt.Errorf("%w; SELinux must allow %s the permission %s%s", err, domain, permission, remedy)
}

// typeOf returns the type in a security context, or "" if it is none.
func typeOf(context string) string {
	if fields := strings.Split(strings.TrimRight(context, "\x00\n"), ":"); len(fields) >= 3 && strings.HasSuffix(fields[2], "_t") {
		return fields[2]
	}
	return ""
}
