package selinux

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// Explain adds the permission that an operation on path needs, such as "file map", if err is EACCES and SELinux confines
// this process. It returns other errors unchanged.
func Explain(err error, permission, path string) error {
	if !errors.Is(err, unix.EACCES) {
		return err
	}
	if !confined(os.ReadFile("/proc/self/attr/current")) {
		return err
	}
	label := make([]byte, 256)
	n, _ := unix.Getxattr(path, "security.selinux", label)
	if target := typeOf(string(label[:max(n, 0)])); target != "" {
		permission += " on " + target
	}
	return fmt.Errorf("%w; SELinux must allow the daemon the permission %s; see SELinux in corosync(8)", err, permission)
}

// confined interprets the result of reading the process's own context. Debian's policy denies even that.
func confined(context []byte, err error) bool {
	domain := typeOf(string(context))
	return errors.Is(err, unix.EACCES) || domain != "" && domain != "unconfined_t" && domain != "kernel_t"
}

// typeOf returns the type in a security context, or "" if it is none.
func typeOf(context string) string {
	if fields := strings.Split(strings.TrimRight(context, "\x00\n"), ":"); len(fields) >= 3 && strings.HasSuffix(fields[2], "_t") {
		return fields[2]
	}
	return ""
}
