package diskfile

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// readerACL is user::rw-, user:1234:r--, group::---, mask::r--, other::---.
var readerACL = []byte("\x02\x00\x00\x00" + "\x01\x00\x06\x00\xff\xff\xff\xff" + "\x02\x00\x04\x00\xd2\x04\x00\x00" +
	"\x04\x00\x00\x00\xff\xff\xff\xff" + "\x10\x00\x04\x00\xff\xff\xff\xff" + "\x20\x00\x00\x00\xff\xff\xff\xff")

func newFile(t *testing.T, path string) *os.File {
	t.Helper()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

func attribute(path, name string) []byte {
	buf := make([]byte, 256)
	n, _ := unix.Getxattr(path, name, buf)
	return buf[:max(n, 0)]
}

func TestCopyAttributes(t *testing.T) {
	dir := t.TempDir()
	plain, shared := newFile(t, dir+"/plain").Name(), newFile(t, dir+"/shared").Name()
	// These need privileges or support by the file system. Without them, the files must agree all the same.
	_ = unix.Setxattr(shared, posixACL, readerACL, 0)
	_ = unix.Setxattr(dir, "system.posix_acl_default", readerACL, 0)
	_ = unix.Setxattr(shared, selinuxLabel, []byte("system_u:object_r:etc_t:s0\x00"), 0)
	_ = unix.Setxattr(shared, "user.origin", []byte("ansible"), 0)
	_ = os.Chown(shared, 12, 34)
	for _, old := range []string{plain, shared} {
		f := newFile(t, old+".new")
		if err := CopyAttributes(f, old); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{posixACL, selinuxLabel, "user.origin"} {
			if got, want := attribute(f.Name(), name), attribute(old, name); !bytes.Equal(got, want) {
				t.Errorf("%s of %s is %q, want %q", name, f.Name(), got, want)
			}
		}
		var got, want unix.Stat_t
		if unix.Stat(f.Name(), &got) != nil || unix.Stat(old, &want) != nil || got.Mode != want.Mode || got.Uid != want.Uid || got.Gid != want.Gid {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
}

func TestCheckReplace(t *testing.T) {
	dir := t.TempDir()
	f := newFile(t, filepath.Join(dir, "corosync.conf"))
	for _, path := range []string{f.Name(), dir + "/absent", dir + "/absent/too"} {
		if err := CheckReplace(path); err != nil {
			t.Error(err)
		}
	}
	refuses := func(cause string) {
		if err := CheckReplace(f.Name()); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: %v", cause, err)
		}
	}
	// The rest needs privileges.
	fd := int(f.Fd())
	flags, _ := unix.IoctlGetUint32(fd, unix.FS_IOC_GETFLAGS)
	for cause, flag := range map[string]uint32{"immutable": 0x10, "append-only": 0x20} {
		if unix.IoctlSetPointerInt(fd, unix.FS_IOC_SETFLAGS, int(flags|flag)) == nil {
			refuses(cause)
			_ = unix.IoctlSetPointerInt(fd, unix.FS_IOC_SETFLAGS, int(flags))
			t.Log("checked:", cause)
		}
	}
	if unix.Mount(f.Name(), f.Name(), "", unix.MS_BIND, "") == nil {
		refuses("bind mount")
		_ = unix.Unmount(f.Name(), unix.MNT_DETACH)
		t.Log("checked: bind mount")
	}
}
