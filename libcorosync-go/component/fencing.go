package component

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/fenceclient"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// fenceTimeout bounds one exchange with the fencing service. An error that lasts so long is reported.
	fenceTimeout = 5 * time.Second
	// A failed fence can last for days, and the changes of clients that have given up stay queued. These bound them.
	maxGatedChanges, maxGatedBytes = 8192, 32 << 20
)

// fenceGate keeps the machine frozen in a ring with quorum until all nodes outside that ring are known to be down.
// The server's mutex guards it.
type fenceGate struct {
	enabled bool
	passed  uint64 // the last ring that has passed the gate
	awaited uint64 // the ring for which a goroutine waits, or 0
	cancel  context.CancelFunc
	// reason says why the gate is closed. It is empty until the fencing service has responded.
	reason string
}

// needsFencing reports whether the service must wait for fencing. Without leases, an ephemeral state has nothing to protect.
func (s *Server) needsFencing(ctx context.Context, c *settings) (bool, error) {
	if s.Ephemeral && !s.Leases {
		return false, nil
	}
	return c.has(ctx, ipcmsg.FenceKey)
}

// checkFencing fails at the start of a service that could never request fencing.
func (s *Server) checkFencing(ctx context.Context, c *settings) (err error) {
	if s.gate.enabled, err = s.needsFencing(ctx, c); s.gate.enabled && os.Geteuid() != 0 {
		return errors.New("fencing is configured, so this service must run as root")
	}
	return err
}

// passGate reports whether the current ring, which has quorum, may proceed. Otherwise judge is called again when it may.
func (s *Server) passGate() bool {
	g := &s.gate
	outside := func(node uint32) bool { return !slices.Contains(s.nodes, node) }
	if !g.enabled || g.passed == s.ring || s.configured != nil && !slices.ContainsFunc(s.configured, outside) {
		s.leaveGate()
		g.passed = s.ring
		return true
	}
	if g.awaited != s.ring && !s.stopped {
		s.leaveGate()
		ctx, cancel := context.WithCancel(context.Background())
		g.awaited, g.cancel, s.lease.renewAt = s.ring, cancel, 0
		go s.awaitFencing(ctx, s.ring)
	}
	return false
}

// rejection returns why a client's change is not accepted now, or nil.
func (s *Server) rejection() error {
	if s.refuses() {
		return s.refusal()
	}
	if changes, bytes := s.machine.Backlog(); s.gate.awaited != 0 && (changes >= maxGatedChanges || bytes >= maxGatedBytes) {
		return waitingError("for fencing, and its queue is full")
	}
	return nil
}

// leaveGate ends the wait for fencing, if there is one.
func (s *Server) leaveGate() {
	g := &s.gate
	if g.awaited == 0 {
		return
	}
	if g.passed != g.awaited { // the absent nodes may have prolonged their leases unheard
		clear(s.lease.ends)
	}
	g.cancel()
	g.awaited, g.reason = 0, ""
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
			s.Do(func() {
				if ctx.Err() != nil || reason != "" && reason == s.gate.reason {
					return
				}
				if s.gate.reason = reason; reason == "" {
					s.gate.passed = ring
				}
				s.judge()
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
