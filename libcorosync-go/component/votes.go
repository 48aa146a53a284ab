package component

import (
	"context"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// This file finds out whether another partition can have quorum too.

// examineTimeout bounds one query of the daemon.
const examineTimeout = 5 * time.Second

func queryVotes(ctx context.Context) (info votequorum.Info, err error) {
	ctx, cancel := context.WithTimeout(ctx, examineTimeout)
	defer cancel()
	err = call.WhileStarting(ctx, func() error {
		client, err := votequorum.Dial(ctx, votequorum.Options{})
		if err != nil {
			return err
		}
		defer func() { _ = client.Close() }()
		info, err = client.Info(ctx, 0)
		return err
	})
	return info, err
}

// votes returns member.Settings.Votes.
func (c *settings) votes(ctx context.Context, nodes []uint32) *member.Votes {
	provider, _ := c.text(ctx, keyQuorum+"provider")
	if provider != "corosync_votequorum" || c.on(ctx, ipcmsg.SplitServicesKey) {
		return nil
	}
	v := &member.Votes{Of: map[uint32]uint32{}, Total: uint64(len(nodes))}
	for e, err := range c.keys.All(ctx, keyNodes) {
		if node, ok := strings.CutSuffix(e.Key, "quorum_votes"); err == nil && ok {
			id, _ := cmap.Get[uint32](ctx, c.keys, node+"nodeid")
			if votes, err := cmap.Get[uint32](ctx, c.keys, e.Key); err == nil && nodes != nil {
				v.Of[id], v.Total = votes, v.Total+uint64(votes)-1
			}
		}
	}
	device := c.hasDevice(ctx)
	if votes, err := cmap.Get[uint32](ctx, c.keys, keyQuorum+"device.votes"); device && err == nil {
		v.Device = uint64(votes)
	} else if device {
		v.Device = max(v.Total, 1) - 1
	}
	if v.Total += v.Device; nodes == nil {
		expected, _ := cmap.Get[uint32](ctx, c.keys, keyQuorum+"expected_votes")
		v.Total = uint64(expected)
	}
	// The daemon keeps some options until it restarts, and takes others only then.
	running, _ := queryVotes(ctx)
	v.Shrinking = running.Flags&(votequorum.TwoNode|votequorum.LastManStanding|votequorum.AllowDownscale) != 0 || !device &&
		(c.on(ctx, keyQuorum+"last_man_standing") || c.on(ctx, keyQuorum+"allow_downscale") ||
			c.on(ctx, keyQuorum+"two_node") && running.Flags&votequorum.AutoTieBreaker == 0)
	return v
}

// hasDevice reports a quorum device. A witness on standby, which has no vote, is none.
func (c *settings) hasDevice(ctx context.Context) bool {
	model, _ := c.has(ctx, keyQuorum+"device.model")
	witness, _ := c.has(ctx, keyQuorum+"device.witness")
	votes, err := cmap.Get[uint32](ctx, c.keys, keyQuorum+"device.votes")
	return model && (!witness || err != nil || votes > 0)
}

func (c *settings) on(ctx context.Context, key string) bool {
	value, _ := cmap.Get[uint8](ctx, c.keys, key)
	return value != 0
}

// examine returns what the daemon knows about its ring. A C daemon does not tell which nodes have stopped, nor the ring, which is 0 then.
func examine(ctx context.Context) (ring uint64, e member.Evidence, err error) {
	info, err := queryVotes(ctx)
	if err != nil {
		return 0, e, err
	}
	e.Votes, e.Quorum = info.TotalVotes, info.Quorum
	ctx, cancel := context.WithTimeout(ctx, examineTimeout)
	defer cancel()
	daemon, err := fencing.DialDaemon(ctx)
	if err != nil {
		return 0, e, ctx.Err()
	}
	defer func() { _ = daemon.Close() }()
	absences, _ := daemon.Absences(ctx) // an earlier release refuses
	for _, a := range absences.Absent {
		if a.Clean {
			e.Stopped = append(e.Stopped, a.ID)
		}
	}
	return absences.Ring, e, ctx.Err()
}

// Examine responds with ring 0 after an error, so that the core asks again.
func (h host) Examine(ring uint64) {
	go func() {
		ctx := h.daemon.Select(context.Background())
		current, e, err := examine(ctx)
		if err != nil || current != 0 && current != ring {
			ring, _ = 0, call.Pause(ctx, fencing.PollInterval)
		}
		h.input(func() { h.core.Examined(ring, e) })
	}()
}

// ExclusiveQuorum reports whether the configuration lets no other partition have quorum beside the present ring. It is false
// with two_node, last_man_standing and allow_downscale, without a provider, and in a ring whose quorum has been overridden.
func (s *Server) ExclusiveQuorum(ctx context.Context) (exclusive bool) {
	_, e, _ := examine(s.daemon.Select(ctx)) // without evidence, only a majority is exclusive
	s.Do(func() { exclusive = s.core.ExclusiveQuorum(e) })
	return exclusive
}
