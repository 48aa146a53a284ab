package fencer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/lcr/internal/fencer/device"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// retryPause is the time between two runs of the same agent.
const retryPause = time.Second

// attempt is one pass over the devices of a node.
type attempt struct {
	*service
	key    fencing.Key
	target ipcmsg.NamedNode
	ring   ipcmsg.Absences
	since  time.Time // the target has been absent at least since then
	unseen bool      // no requester has had the target as a member
}

// run submits the result, unless ctx ends first.
func (a attempt) run(ctx context.Context) {
	var self uint32
	a.server.Do(func() { self = a.server.Cluster().Self })
	switch how, err := a.fence(ctx); {
	case err == nil:
		a.submit(fencing.Change{Op: fencing.OpSucceed, Key: a.key, Detail: fmt.Sprintf("by node %d with %s", self, how)})
	case ctx.Err() == nil:
		a.submit(fencing.Change{Op: fencing.OpFail, Key: a.key, Detail: fmt.Sprintf("on node %d: %v", self, err)})
	default:
		a.log.Notice(fmt.Sprintf("stopped fencing %s", fencing.Name(a.target)))
	}
}

// fence returns the name of what has succeeded.
func (a attempt) fence(ctx context.Context) (string, error) {
	config, err := device.Load(device.ConfigFile)
	if err != nil {
		return "", err
	}
	if a.unseen {
		if err := a.delay(ctx, config.StartupDelay-time.Since(a.since), "it may still be starting"); err != nil {
			return "", err
		}
	}
	if config.Delegates() { // a race is then decided by Pacemaker's own delays
		if err := a.begin(ctx, "Pacemaker"); err != nil {
			return "", err
		}
		return "Pacemaker", config.Delegate(ctx, a.target, a.since)
	}
	devices, err := config.DevicesOf(a.target, fencing.Nodelist(a.ring))
	if err != nil {
		return "", err
	}
	if yields(config, a.ring) {
		if err := a.delay(ctx, config.Delay, "the other partition is preferred"); err != nil {
			return "", err
		}
	}
	var failures []string
	for _, d := range devices {
		if err = a.use(ctx, d, config.Action); err == nil || ctx.Err() != nil {
			return d.String(), err
		}
		failures = append(failures, err.Error())
	}
	return "", errors.New(strings.Join(failures, "; "))
}

// yields reports whether the absent nodes may have quorum too, and should win the race.
func yields(config device.Config, ring ipcmsg.Absences) bool {
	if len(ring.Members) > len(ring.Absent) {
		return false
	}
	if preferred, err := device.Resolve(config.Prefer, fencing.Nodelist(ring)); err == nil {
		return !slices.Contains(ring.Members, preferred)
	}
	return len(ring.Members) == 0 || ring.Absent[0].ID < ring.Members[0].ID // both are sorted
}

// use runs the agent of a device until it succeeds or has no retries left.
func (a attempt) use(ctx context.Context, d device.Device, action string) error {
	for try := 0; ; try++ {
		if err := a.begin(ctx, d.String()); err != nil {
			return err
		}
		err := d.Run(ctx, action, a.target)
		if err == nil || ctx.Err() != nil {
			return err
		}
		a.log.Warningf("fencing %s: %v", fencing.Name(a.target), err)
		if try == d.Retries || hostio.Pause(ctx, retryPause) != nil {
			return err
		}
	}
}

func (a attempt) delay(ctx context.Context, d time.Duration, why string) error {
	if d <= 0 {
		return nil
	}
	a.log.Notice(fmt.Sprintf("waiting %v before fencing %s: %s", d.Round(100*time.Millisecond), fencing.Name(a.target), why))
	return hostio.Pause(ctx, d)
}

// begin returns when an agent may start: the ring has formed, has quorum and lacks the target.
func (a attempt) begin(ctx context.Context, with string) error {
	for {
		allowed := false
		a.server.Do(func() {
			c := a.server.Cluster()
			allowed = a.server.Current() && c.Quorum && !slices.Contains(c.Nodes, a.target.ID)
		})
		if allowed && ctx.Err() == nil {
			a.log.Notice(fmt.Sprintf("fencing %s with %s", fencing.Name(a.target), with))
			return nil
		}
		if err := hostio.Pause(ctx, fencing.PollInterval); err != nil {
			return err
		}
	}
}
