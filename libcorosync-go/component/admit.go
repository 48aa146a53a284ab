package component

import (
	"context"
	"fmt"
	"net"
	"os"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
)

// admit decides about a client as the daemon does for its own services: root may come, the user of
// the service, and who is named in a uidgid section.
func (s *Server) admit(ctx context.Context, conn *net.UnixConn) error {
	cred, err := sock.Peer(conn)
	if err != nil {
		return err
	}
	if s.RootOnly && cred.Uid != 0 {
		return ErrAccess
	}
	if cred.Uid == 0 || cred.Gid == 0 || int(cred.Uid) == os.Geteuid() {
		return nil
	}
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return err
	}
	defer keys.Close()
	for _, key := range []string{
		fmt.Sprintf("uidgid.uid.%d", cred.Uid), fmt.Sprintf("uidgid.config.uid.%d", cred.Uid),
		fmt.Sprintf("uidgid.gid.%d", cred.Gid), fmt.Sprintf("uidgid.config.gid.%d", cred.Gid),
	} {
		if v, err := cmap.Get[uint8](ctx, keys, key); err == nil && v == 1 {
			return nil
		}
	}
	return ErrAccess
}
