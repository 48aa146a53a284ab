package ctl

import (
	"context"
	"os"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
)

const optInText = "# While this file exists, cluster members may replace corosync.conf and the key. See corosyncctl(8).\n"

// optInPath is beside the running daemon's file, or else beside the default one.
func (s *session) optInPath(ctx context.Context) string {
	if state, err := s.state(ctx); err == nil {
		return api.EnablePath(state.Path)
	}
	return api.EnablePath(config.DefaultPath)
}

func (s *session) enable(ctx context.Context, _ []string) error {
	if err := checkHost(); err != nil {
		return err
	}
	if path := s.optInPath(ctx); nodestate.Exists(path) {
		s.report.Outcome = api.Unchanged
	} else if err := nodestate.WriteFile(path, []byte(optInText), 0o644); err != nil {
		return err
	}
	s.say("Enabled: root on any member can change corosync.conf and the key of this node.")
	if _, err := s.derive(ctx, &api.Request{}, nil); err != nil {
		s.note("Warning: %v", err)
	}
	return nil
}

func (s *session) disable(ctx context.Context, _ []string) error {
	if os.Geteuid() != 0 {
		return errNotRoot
	}
	if err := os.Remove(s.optInPath(ctx)); os.IsNotExist(err) {
		s.report.Outcome = api.Unchanged
	} else if err != nil {
		return err
	}
	s.say("Disabled: this node accepts no files from other members, and transactions are refused while it is a member.")
	return nil
}
