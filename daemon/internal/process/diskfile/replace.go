package diskfile

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	posixACL     = "system.posix_acl_access"
	selinuxLabel = "security.selinux"
	// maxAttribute is the kernel's limit for the value of an extended attribute, and for the list of their names.
	maxAttribute = 1 << 16
)

// CheckReplace returns why no rename can replace the file at path, apart from permissions. The file need not exist.
func CheckReplace(path string) error {
	dir := filepath.Dir(path)
	if errors.Is(unix.Access(dir, unix.W_OK), unix.EROFS) {
		return fmt.Errorf("cannot replace %s: %w", path, unix.EROFS)
	}
	for _, name := range []string{dir, path} {
		var st unix.Statx_t
		switch err := unix.Statx(unix.AT_FDCWD, name, unix.AT_SYMLINK_NOFOLLOW, 0, &st); {
		case err != nil: // the write reports it
		case st.Attributes&unix.STATX_ATTR_IMMUTABLE != 0:
			return fmt.Errorf("cannot replace %s: %s is immutable; run chattr -i %[2]s", path, name)
		case st.Attributes&unix.STATX_ATTR_APPEND != 0:
			return fmt.Errorf("cannot replace %s: %s is append-only; run chattr -a %[2]s", path, name)
		}
	}
	if own, parent := mountID(path, unix.O_NOFOLLOW), mountID(dir, 0); own != "" && parent != "" && own != parent {
		return fmt.Errorf("cannot replace %s: it is a mount point (a bind mount); mount the directory %s instead", path, dir)
	}
	return nil
}

// mountID identifies the mount of a file, or returns "". statx has it only since Linux 5.8.
func mountID(path string, flags int) string {
	fd, err := unix.Open(path, unix.O_PATH|unix.O_CLOEXEC|flags, 0)
	if err != nil {
		return ""
	}
	defer func() { _ = unix.Close(fd) }()
	info, _ := os.ReadFile(fmt.Sprint("/proc/self/fdinfo/", fd))
	_, rest, _ := strings.Cut(string(info), "mnt_id:")
	id, _, _ := strings.Cut(rest, "\n")
	return id
}

// CopyAttributes gives f the owner, mode, ACL, security label and user attributes of the file like, if that exists.
func CopyAttributes(f *os.File, like string) error {
	var st unix.Stat_t
	if unix.Stat(like, &st) != nil {
		return nil
	}
	// The mode comes last: with an ACL its group bits are the mask, and must not apply to the group meanwhile.
	if err := f.Chown(int(st.Uid), int(st.Gid)); err != nil {
		return fmt.Errorf("cannot keep the owner of %s: %w", like, err)
	}
	if err := copyExtended(int(f.Fd()), like); err != nil {
		return err
	}
	return f.Chmod(fs.FileMode(st.Mode).Perm())
}

func copyExtended(fd int, like string) error {
	buf := make([]byte, maxAttribute)
	n, err := unix.Listxattr(like, buf)
	if errors.Is(err, unix.ENOTSUP) {
		return nil
	} else if err != nil {
		return fmt.Errorf("cannot list the attributes of %s: %w", like, err)
	}
	_ = unix.Fremovexattr(fd, posixACL) // inherited from the directory; usually absent
	for name := range strings.SplitSeq(string(buf[:n]), "\x00") {
		if !isKept(name) {
			continue
		}
		n, err := unix.Getxattr(like, name, buf)
		if err == nil {
			err = setExtended(fd, name, buf[:n])
		}
		if err != nil {
			return fmt.Errorf("cannot keep the attribute %s of %s: %w", name, like, err)
		}
	}
	return nil
}

// isKept excludes attributes that describe the content, such as the signatures of IMA and EVM.
func isKept(name string) bool {
	return name == posixACL || name == selinuxLabel || name == "system.nfs4_acl" || name == "security.SMACK64" || strings.HasPrefix(name, "user.")
}

// setExtended accepts a refusal if the file has an equivalent value, because a policy may forbid any relabelling.
func setExtended(fd int, name string, value []byte) error {
	present := make([]byte, maxAttribute)
	n, err := unix.Fgetxattr(fd, name, present)
	if err != nil {
		return unix.Fsetxattr(fd, name, value, 0)
	}
	if present = present[:n]; bytes.Equal(present, value) {
		return nil
	}
	if err = unix.Fsetxattr(fd, name, value, 0); name == selinuxLabel && withoutUser(present) == withoutUser(value) {
		return nil
	}
	return err
}

// withoutUser drops the part of an SELinux label that only records who created the file.
func withoutUser(label []byte) string {
	_, rest, _ := strings.Cut(strings.TrimRight(string(label), "\x00"), ":")
	return rest
}
