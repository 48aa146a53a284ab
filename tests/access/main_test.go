//go:build cluster

package access

import (
	"fmt"
	"io"
	"runtime"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/onenode"
)

func init() { runtime.LockOSThread() } // the main thread must keep its user

func TestMain(m *testing.M) { onenode.Main(m.Run, "openais_ckpt") }

// user is a read-only user. Each test has its own.
type user struct {
	t    *testing.T
	uid  uintptr
	root *cmap.Client
}

var lastUID uintptr = 20000

func newUser(t *testing.T) user {
	t.Helper()
	ctx := onenode.Context(t)
	root, err := cmap.Dial(ctx, cmap.Options{})
	harness.Must(t, err)
	t.Cleanup(func() { _ = root.Close() })
	lastUID++
	harness.Must(t, cmap.Set(ctx, root, fmt.Sprint("uidgid.read_only.uid.", lastUID), uint8(1)))
	return user{t, lastUID, root}
}

// tryDial connects from a thread that belongs to the user, and that exits afterwards.
func tryDial[C io.Closer](u user, connect func() (C, error)) (client C, err error) {
	var thread sync.WaitGroup
	var errno unix.Errno
	thread.Go(func() {
		runtime.LockOSThread()
		for _, call := range []uintptr{unix.SYS_SETRESGID, unix.SYS_SETRESUID} {
			if _, _, errno = unix.RawSyscall(call, u.uid, u.uid, u.uid); errno != 0 {
				return
			}
		}
		client, err = connect()
	})
	if thread.Wait(); errno != 0 {
		u.t.Skip("needs root")
	}
	if err == nil {
		u.t.Cleanup(func() { _ = client.Close() })
	}
	return client, err
}

func dial[C io.Closer](u user, connect func() (C, error)) C {
	u.t.Helper()
	client, err := tryDial(u, connect)
	harness.Must(u.t, err)
	return client
}

func (u user) connectCmap() (*cmap.Client, error) { return cmap.Dial(u.t.Context(), cmap.Options{}) }
