package ctl

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/cmd/corosyncctl/internal/ctl/host"
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/internal/conf/nodestate"
	"github.com/corosync-go/corosync/daemon/internal/conf/storage"
)

// allowOffline answers from this node's files if its daemon is not running. The file on disk then counts as the running one.
func (s *session) allowOffline(ctx context.Context) {
	if _, err := s.call(ctx, api.Request{Op: api.OpState}); !errors.Is(err, errNotRunning) || host.DaemonRunning() {
		return
	}
	text, err := os.ReadFile(config.DefaultPath)
	if err != nil || os.Geteuid() != 0 {
		return
	}
	store := storage.Store{Disk: storage.OS{}, Conf: config.DefaultPath, StateDir: stateDir(text)}
	if !nodestate.Exists(store.RecordPath()) { // the state directory may be what is wrong
		store.StateDir = config.DefaultStateDir
	}
	s.offline = true
	s.call = func(_ context.Context, r api.Request) (res api.Response, err error) {
		res.Outcome, res.State = api.Done, &api.State{Path: config.DefaultPath, Text: text}
		if r.Op == api.OpHistory {
			res.History, err = store.History(text, time.Now(), r.Entry)
			res.History = slices.DeleteFunc(res.History, func(e api.Entry) bool { return r.Entry != "" && (e.ID != r.Entry || e.Text == nil) })
		}
		return res, err
	}
}

// rollBackOffline replaces the file of this node alone. The file keeps its old revision, so it does not spread.
func (s *session) rollBackOffline(id string, current, text []byte) error {
	if number(text, versionKey) < number(current, versionKey) {
		text = copyKey(text, current, versionKey)
	}
	if sameContent(text, current) {
		return s.unchanged("this node has version %s.", id)
	}
	s.showDiff(config.DefaultPath, current, "new", text)
	var risks []api.Finding
	if len(nodesOf(current)) > 0 && !assess.SameVotes(current, text) {
		risks = append(risks, risk(api.RiskOverlap, "version %s has other votes, so this node could have quorum beside those that keep theirs", id))
	}
	if err := errors.Join(checkHost(), s.weigh(risks...)); err != nil {
		return err
	}
	if s.dryRun {
		s.say("Dry run: corosync is not running, so only this node's file would change. Nothing was changed.")
		return nil
	}
	if err := s.replaceFile(text); err != nil {
		return fmt.Errorf("cannot roll back to version %s: %w", id, err)
	}
	s.say("corosync is not running, so only this node has returned to version %s. Its last file is kept as %s.", id, s.report.Kept[0])
	s.note("Start corosync here, and repeat this on each node that is down. If others are running, run 'corosyncctl config rollback %s' on one of them.", id)
	return nil
}

// replaceFile installs a file, unless the daemon could not start with it.
func (s *session) replaceFile(text []byte) error {
	path, err := filepath.EvalSymlinks(config.DefaultPath)
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	var backup nodestate.Backup
	if err = backup.Replace(path, text, info.Mode().Perm()); err == nil {
		err = host.TestConfiguration()
	}
	if err != nil {
		return errors.Join(err, backup.Restore())
	}
	s.report.Kept = backup.Kept
	return nil
}
