package ctl

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/confapi"
	"github.com/corosync-go/corosync/daemon/internal/confedit"
	"github.com/corosync-go/corosync/daemon/internal/ctl/host"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// kvStartTimeout is how long enable and disable wait for the service on this node.
const kvStartTimeout = 30 * time.Second

func (s *session) enableKV(ctx context.Context, _ []string) error {
	err := s.change(ctx, confapi.Request{Summary: "kv enable"}, func(state *confapi.State) ([]byte, error) {
		return confedit.AddService(state.Text, kv.Name)
	})
	if outcomeOf(err) == confapi.Refused && !errors.Is(err, errNotRoot) {
		return fmt.Errorf("%w\nThe service needs a 'service' section with 'name: %s'", err, kv.Name)
	}
	if err != nil || s.dryRun {
		return err
	}
	s.note("Waiting for the service. Its first start needs all nodes of the nodelist.")
	if host.Await(ctx, kvStartTimeout, func() bool { err = probeKV(ctx); return err == nil }) {
		s.say("The key-value service is ready.")
		return nil
	}
	if errors.Is(err, kv.ErrNotRunning) {
		return fmt.Errorf("the service is enabled, but is not running; try 'corosync-cfgtool --load %s'", kv.Name)
	}
	return fmt.Errorf("the service is enabled, but is not ready yet: %w", explainKVError(err))
}

func (s *session) disableKV(ctx context.Context, _ []string) error {
	err := s.change(ctx, confapi.Request{Summary: "kv disable"}, func(state *confapi.State) ([]byte, error) {
		return confedit.RemoveService(state.Text, kv.Name)
	})
	if err != nil || s.dryRun {
		return err
	}
	stopped := func() bool { return errors.Is(probeKV(ctx), kv.ErrNotRunning) }
	if s.report.Outcome == confapi.Unchanged && !stopped() || !host.Await(ctx, kvStartTimeout, stopped) {
		return errors.New("the service is still running; it may have been loaded with corosync-cfgtool, or by a file in service.d")
	}
	s.say("The key-value service has stopped. Its data remain on disk.")
	return nil
}

func probeKV(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, minResponseTimeout)
	defer cancel()
	client, err := kv.Dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	_, err = client.Status(ctx)
	return err
}
