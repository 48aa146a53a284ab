package component

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/instance"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	defaultStateDir = "/var/lib/corosync"
	keyNodes        = "nodelist.node."
	keyQuorum       = "quorum."
	keyTotem        = "runtime.config.totem."
)

// settings reads what a server needs of the daemon's configuration.
type settings struct {
	keys    *cmap.Client
	changed chan struct{}
}

func dialSettings(ctx context.Context) (*settings, error) {
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return nil, err
	}
	c := &settings{keys, make(chan struct{}, 1)}
	for _, prefix := range []string{keyNodes, keyTotem, keyQuorum, ipcmsg.FenceKey, ipcmsg.KVQuotaKey} {
		_, err := keys.Track(ctx, prefix, cmap.Added|cmap.Modified|cmap.Deleted|cmap.Prefix, func(cmap.Notification) {
			select {
			case c.changed <- struct{}{}:
			default:
			}
		})
		if err != nil {
			_ = keys.Close()
			return nil, err
		}
	}
	return c, nil
}

// connectSettings waits for the daemon, and finds out whether the service is durable.
func (s *Server) connectSettings(ctx context.Context) (c *settings, err error) {
	ctx, cancel := context.WithTimeout(ctx, startPatience)
	defer cancel()
	err = call.WhileStarting(ctx, func() error {
		c, err = dialSettings(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	value, err := c.text(ctx, "service."+s.Name+".durable")
	if err != nil {
		return nil, errors.Join(err, c.keys.Close())
	}
	s.durable = (s.Durable || value == "yes") && !s.Ephemeral && !s.Leases
	return c, nil
}

// text returns the value of a key, or "" if there is no such key.
func (c *settings) text(ctx context.Context, key string) (string, error) {
	value, err := cmap.Get[string](ctx, c.keys, key)
	if errors.Is(err, cserr.NotExist) || errors.Is(err, cserr.NameTooLong) {
		return "", nil
	}
	return value, err
}

// has reports whether a key with a text exists.
func (c *settings) has(ctx context.Context, key string) (bool, error) {
	_, err := cmap.Get[string](ctx, c.keys, key)
	if errors.Is(err, cserr.NotExist) {
		return false, nil
	}
	return err == nil, err
}

// stateDir returns the directory of a service on a node.
func (c *settings) stateDir(ctx context.Context, base, name string, node uint32) (string, error) {
	configured, err := c.text(ctx, "system.state_dir")
	fromEnvironment, _, _ := strings.Cut(os.Getenv("STATE_DIRECTORY"), ":")
	base = cmp.Or(base, fromEnvironment, configured, defaultStateDir)
	if instance.From(ctx) != nil { // a test must not touch the files of production
		base = configured
	}
	return filepath.Join(base, "services", fmt.Sprintf("%s.%d", strings.ReplaceAll(name, "/", "%2F"), node)), err
}

// nodes returns the IDs in the nodelist, or nil if they are not all known.
func (c *settings) nodes(ctx context.Context) (ids []uint32) {
	positions := make(map[string]bool)
	for e, err := range c.keys.All(ctx, keyNodes) {
		if err != nil {
			return nil
		}
		position, _, _ := strings.Cut(strings.TrimPrefix(e.Key, keyNodes), ".")
		positions[position] = true
	}
	for position := range positions {
		id, err := cmap.Get[uint32](ctx, c.keys, keyNodes+position+".nodeid")
		if err != nil {
			return nil
		}
		ids = append(ids, id)
	}
	return ids
}

// recoveryTime is how long delivery may pause when a node fails.
func (c *settings) recoveryTime(ctx context.Context) time.Duration {
	const defaultToken, defaultConsensus = 3000, 3600
	token, _ := cmap.Get[uint32](ctx, c.keys, keyTotem+"token")
	consensus, _ := cmap.Get[uint32](ctx, c.keys, keyTotem+"consensus")
	return (time.Duration(cmp.Or(token, defaultToken)) + time.Duration(cmp.Or(consensus, defaultConsensus))) * time.Millisecond
}

// arbitrationTime is how long a quorum device or provider may delay a new ring.
func (c *settings) arbitrationTime(ctx context.Context) time.Duration {
	const defaultSync, defaultTimeout, defaultProvider = 30000, 10000, 2000
	var timeout uint32
	if c.externalProvider(ctx) {
		timeout, _ = cmap.Get[uint32](ctx, c.keys, keyQuorum+"provider_timeout")
		timeout = cmp.Or(timeout, defaultProvider)
	} else if c.hasDevice(ctx) {
		timeout, _ = cmap.Get[uint32](ctx, c.keys, keyQuorum+"device.sync_timeout")
		timeout = cmp.Or(timeout, defaultSync)
		if server, _ := c.has(ctx, keyQuorum+"device.net.host"); server {
			silence, _ := cmap.Get[uint32](ctx, c.keys, keyQuorum+"device.timeout")
			poll := time.Duration(cmp.Or(silence, defaultTimeout)) * time.Millisecond / 2 // the interval of corosync-qdevice
			return serverWait(poll, time.Duration(timeout)*time.Millisecond, c.recoveryTime(ctx))
		}
	}
	return time.Duration(timeout) * time.Millisecond
}

// serverWait is the arbitration time with corosync-qnetd. That waits for a failed node while the ring does, for less than
// sync_timeout. The wait begins at most one poll after the failure, which is when a device blocks on its hung daemon.
func serverWait(poll, sync, recovery time.Duration) time.Duration {
	return min(sync, poll+max(sync-recovery, 0))
}

func (c *settings) externalProvider(ctx context.Context) bool {
	provider, _ := c.text(ctx, keyQuorum+"provider")
	return provider != "" && provider != "corosync_votequorum"
}

// minorityQuorum reports whether the configuration lets fewer than half of the nodes have quorum.
func (c *settings) minorityQuorum(ctx context.Context) bool {
	lastMan, _ := cmap.Get[uint8](ctx, c.keys, keyQuorum+"last_man_standing")
	downscale, _ := cmap.Get[uint8](ctx, c.keys, keyQuorum+"allow_downscale")
	deviceVotes, _ := cmap.Get[uint32](ctx, c.keys, keyQuorum+"device.votes")
	algorithm, _ := c.text(ctx, keyQuorum+"device.net.algorithm")
	for e, err := range c.keys.All(ctx, keyNodes) {
		if err == nil && strings.HasSuffix(e.Key, ".quorum_votes") {
			if votes, err := cmap.Get[uint32](ctx, c.keys, e.Key); err == nil && votes != 1 {
				return true
			}
		}
	}
	return lastMan != 0 || downscale != 0 || deviceVotes > 1 || algorithm == "lms" && c.hasDevice(ctx) || c.externalProvider(ctx)
}

// configure applies the settings that a reload can change.
func (s *Server) configure(ctx context.Context, c *settings) {
	now := member.Settings{
		Nodes: c.nodes(ctx), MinorityQuorum: c.minorityQuorum(ctx), Recovery: c.recoveryTime(ctx), Arbitration: c.arbitrationTime(ctx),
	}
	now.Votes = c.votes(ctx, now.Nodes)
	var err error
	if now.Fencing, err = s.needsFencing(ctx, c); err != nil {
		now.Fencing = s.settings.Fencing
	}
	if len(c.changed) > 0 && s.settings.Recovery != 0 {
		return // a reload is under way, and the list may be incomplete
	}
	s.input(func() {
		s.settings = now
		s.core.Configure(now)
	})
	s.configureQuota(ctx, c)
}

// followSettings applies changes of the configuration until ctx ends.
func (s *Server) followSettings(ctx context.Context, c *settings) {
	go func() { _ = c.keys.Run(ctx) }() // the group notices the end of the daemon
	for {
		select {
		case <-c.changed:
			s.configure(ctx, c)
		case <-ctx.Done():
			return
		}
	}
}
