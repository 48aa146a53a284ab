package component

import (
	"context"
	"errors"
	"os"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// admit decides about a client as the daemon does for its own services. The user of the service has full access too.
func (s *Server) admit(ctx context.Context, uid, gid uint32) (access ipcmsg.Access, err error) {
	if s.RootOnly && uid != 0 {
		return ipcmsg.NoAccess, ErrAccess
	}
	if int(uid) == os.Geteuid() {
		return ipcmsg.FullAccess, nil
	}
	access = ipcmsg.AccessOf(uid, gid, func(key string) bool {
		v, failure := cmap.Get[uint8](ctx, s.keys, key)
		if errors.Is(failure, cmap.ErrNotRunning) {
			err = failure
		}
		return failure == nil && v == 1
	})
	if err == nil && access == ipcmsg.NoAccess {
		err = ErrAccess
	}
	return access, err
}
