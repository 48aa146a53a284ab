package component

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fenceclient"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// fenceTimeout bounds one exchange with the fencing service. An error that lasts so long is reported.
const fenceTimeout = 5 * time.Second

// needsFencing reports whether the service must wait for fencing. Without leases, an ephemeral state has nothing to protect.
func (s *Server) needsFencing(ctx context.Context, c *settings) (bool, error) {
	if s.Ephemeral && !s.Leases {
		return false, nil
	}
	return c.has(ctx, ipcmsg.FenceKey)
}

// checkFencing fails at the start of a service that could never request fencing.
func (s *Server) checkFencing(ctx context.Context, c *settings) (err error) {
	if s.settings.Fencing, err = s.needsFencing(ctx, c); s.settings.Fencing && os.Geteuid() != 0 {
		return errors.New("fencing is configured, so this service must run as root")
	}
	return err
}

func (h host) Fence(ring uint64) {
	callOptional(h.stopFencing)
	if ring != 0 && !h.stopped {
		ctx, cancel := context.WithCancel(h.daemon.Select(context.Background()))
		h.stopFencing = cancel
		go h.awaitFencing(ctx, ring)
	}
}

// awaitFencing opens the gate for a ring, unless ctx ends first.
func (s *Server) awaitFencing(ctx context.Context, ring uint64) {
	var f fenceRequester
	defer f.disconnect()
	for responded := time.Now(); ; {
		reason, err := f.poll(ctx, ring)
		if err == nil {
			responded = time.Now()
		} else {
			reason = "waiting for fencing: " + err.Error()
			f.disconnect()
		}
		if err == nil || time.Since(responded) >= fenceTimeout {
			s.input(func() {
				if ctx.Err() == nil {
					s.core.Fencing(ring, reason)
				}
			})
		}
		if call.Pause(ctx, fencing.PollInterval) != nil {
			return
		}
	}
}

// fenceRequester is a client of the fencing service that connects when it is needed.
type fenceRequester struct{ client *fenceclient.Client }

func (f *fenceRequester) disconnect() {
	if f.client != nil {
		_ = f.client.Close() // nothing is in flight that matters
		f.client = nil
	}
}

// poll requests fencing, and returns why the ring must still wait, or "".
func (f *fenceRequester) poll(ctx context.Context, ring uint64) (reason string, err error) {
	ctx, cancel := context.WithTimeout(ctx, fenceTimeout)
	defer cancel()
	if f.client == nil {
		service, err := Dial(ctx, ipcmsg.FenceService, Options{})
		if err != nil {
			return "", err
		}
		if f.client, err = fenceclient.NewClient(ctx, service); err != nil {
			return "", err
		}
	}
	nodes, err := f.client.RequestAll(ctx)
	if err != nil {
		return "", err
	}
	var waiting []uint32
	for _, n := range nodes {
		if n.Ring != ring {
			return "", errors.New("the membership is changing")
		}
		if n.State != fencing.Member && !n.State.Down() {
			waiting = append(waiting, n.ID)
		}
	}
	if len(waiting) == 0 {
		return "", nil
	}
	return fmt.Sprintf("waiting for the fencing of node %s", join(waiting, " and node ")), nil
}
