package plugin

import (
	"context"
	"fmt"
	"runtime/debug"

	sd "github.com/coreos/go-systemd/v22/daemon"

	"github.com/corosync-go/corosync/lcr/internal/openais"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
)

// gcPercent keeps the heap of a large state well below twice its size. Collections are cheap, because most of it has no pointers.
const gcPercent = 25

// runNative runs a service of openais that this program has in itself.
func runNative(ctx context.Context, set Settings, number int) error {
	debug.SetGCPercent(gcPercent)
	life, end := context.WithCancelCause(ctx)
	defer end(nil)
	log := hostio.NewLog(set.Name)
	defer log.Close()
	programs := &clients{l: coroipc.Inherit(-1), all: make(map[uint64]*client), warn: log.Warning}
	programs.native = openais.New(set.Name, programs)
	_, _ = sd.SdNotify(false, fmt.Sprintf("X_SERVICE_1X=%d", number)) // whose clients the daemon is to pass on
	err := programs.native.Run(life, func() {
		if set.Clients >= 0 {
			go func() { end(programs.accept(set.Clients)) }()
		}
	})
	if err == nil && ctx.Err() == nil {
		return context.Cause(life)
	}
	return err
}
