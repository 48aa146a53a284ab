package ctl

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/editor"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
)

const (
	// serviceStartTimeout is how long enable and disable wait for the service on this node.
	serviceStartTimeout = 30 * time.Second
	// membersTimeout is how long enable then waits for the other members.
	membersTimeout = 10 * time.Second
)

// switchedService is a service that a transaction starts or stops on all nodes.
type switchedService struct {
	command, name, title string
	// waiting and stopped end the messages of enable and disable.
	waiting, stopped string
	// probe uses the service on this node. absent is its error if the service is not running.
	probe   func(context.Context) error
	absent  error
	explain func(error) error
}

var (
	kvService = switchedService{
		command: kvName, name: kv.Name, title: "key-value service", probe: probeKV, absent: kv.ErrNotRunning, explain: explainKVError,
		waiting: " Its first start needs all nodes of the nodelist.", stopped: " Its data remain on disk.",
	}
	lockService = switchedService{
		command: lockName, name: ipcmsg.LockService, title: "lock service", probe: probeLocks, absent: cserr.NotSupported, explain: explainLockError,
	}
)

func (s *session) switchCommands(v *switchedService) []*cli.Command {
	command := func(name, usage string, run func(context.Context, *switchedService) error) *cli.Command {
		action := s.action(func(ctx context.Context, _ []string) error { return run(ctx, v) }, 0, 0)
		return &cli.Command{Name: name, Usage: usage, Flags: s.changeFlags(), Action: action}
	}
	return []*cli.Command{
		command("enable", "start the service on all nodes", s.enableService),
		command("disable", "stop the service on all nodes", s.disableService),
	}
}

func (v *switchedService) try(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, minResponseTimeout)
	defer cancel()
	return v.probe(ctx)
}

func (s *session) enableService(ctx context.Context, v *switchedService) error {
	err := s.change(ctx, api.Request{Summary: v.command + " enable"}, func(state *api.State) ([]byte, error) {
		return editor.AddService(state.Text, v.name)
	})
	if outcomeOf(err) == api.Refused && !errors.Is(err, errNotRoot) {
		return fmt.Errorf("%w\nThe 'service' section with 'name: %s' was not added", err, v.name)
	}
	if err != nil || s.dryRun {
		return err
	}
	s.note("Waiting for the service.%s", v.waiting)
	if host.Await(ctx, serviceStartTimeout, func() bool { err = v.try(ctx); return err == nil }) {
		s.awaitMembers(ctx, v)
		s.say("The %s is ready.", v.title)
		return nil
	}
	if errors.Is(err, v.absent) {
		return fmt.Errorf("the service is enabled, but is not running; try 'corosync-cfgtool --load %s'", v.name)
	}
	return fmt.Errorf("the service is enabled, but is not ready yet: %w", v.explain(err))
}

// awaitMembers waits until the service runs on all members, and warns if it does not, as with a member of release 0.4.0.
func (s *session) awaitMembers(ctx context.Context, v *switchedService) {
	state, err := s.state(ctx)
	if err != nil {
		return
	}
	members, running := len(slices.DeleteFunc(state.Nodes, func(n api.Node) bool { return !n.Member })), 0
	if !host.Await(ctx, membersTimeout, func() bool { running = countNodes(ctx, v.name); return running >= members }) {
		s.note("Warning: the service runs on %d of %d members; on the others, run 'corosync-cfgtool --load %s'.", running, members, v.name)
	}
}

// countNodes returns the number of nodes that run a service, or 0 if it does not respond.
func countNodes(ctx context.Context, service string) (count int) {
	ctx, cancel := context.WithTimeout(ctx, minResponseTimeout)
	defer cancel()
	client, err := component.Dial(ctx, service, component.Options{})
	if err != nil {
		return 0
	}
	defer func() { _ = client.Close() }()
	status, _ := client.Status(ctx)
	_, rest, _ := strings.Cut(status, "\nmembers ")
	_, _ = fmt.Sscan(rest, &count) // it stays 0 without a status
	return count
}

func (s *session) disableService(ctx context.Context, v *switchedService) error {
	s.accepted = append(s.accepted, api.RiskJobs) // it is the purpose of lock disable
	err := s.change(ctx, api.Request{Summary: v.command + " disable"}, func(state *api.State) ([]byte, error) {
		return editor.RemoveService(state.Text, v.name)
	})
	if err != nil || s.dryRun {
		return err
	}
	stopped := func() bool { return errors.Is(v.try(ctx), v.absent) }
	if s.report.Outcome == api.Unchanged && !stopped() || !host.Await(ctx, serviceStartTimeout, stopped) {
		return errors.New("the service is still running; it may have been loaded with corosync-cfgtool, or by a file in service.d")
	}
	s.say("The %s has stopped.%s", v.title, v.stopped)
	return nil
}

func probeKV(ctx context.Context) error {
	client, err := kv.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	_, err = client.Status(ctx)
	return err
}

func probeLocks(ctx context.Context) error {
	client := lck.New()
	defer func() { _ = client.Close() }()
	_, err := client.TryLock(ctx, "corosyncctl/probe", lck.Shared)
	return err
}
