package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/backup"
)

func (s *session) snapshotCommand() *cli.Command {
	var directory string
	return &cli.Command{Name: "snapshot", Usage: "back up or restore the state of a service", Subcommands: []*cli.Command{
		{Name: "save", Usage: "write a backup while the service runs", ArgsUsage: "SERVICE FILE|-", Flags: []cli.Flag{s.forceFlag(),
			&cli.StringFlag{Name: "from", Usage: "read the `DIRECTORY` of a stopped node instead", Destination: &directory}},
			Action: s.action(func(ctx context.Context, args []string) error { return s.saveSnapshot(ctx, directory, args) }, 2, 2)},
		{Name: "verify", Usage: "check that a file is complete and undamaged", ArgsUsage: "FILE|-", Action: s.action(s.verifySnapshot, 1, 1)},
		{Name: "inspect", Usage: "describe a backup or a diverged history", ArgsUsage: "FILE|-", Action: s.action(s.inspectSnapshot, 1, 1)},
		{Name: "restore", Usage: "replace the state on all nodes, and keep the previous one", ArgsUsage: "SERVICE FILE|-",
			Flags: []cli.Flag{s.forceFlag()}, Action: s.action(s.restoreSnapshot, 2, 2)},
	}}
}

func (s *session) saveSnapshot(ctx context.Context, directory string, args []string) (err error) {
	service, path, announce := args[0], args[1], s.say
	r := &snapshotReport{File: path, Kind: kindBackup}
	download := func(w io.Writer) error { return s.download(ctx, service, r, w) }
	if directory != "" {
		download = func(w io.Writer) error { return s.readDirectory(ctx, service, directory, r, w) }
	}
	switch {
	case path != "-":
		err = createAtomically(path, s.force, download)
	case s.json || isTerminal(s.stdout):
		err = fail(badUsage, "a backup cannot go to standard output if that is a terminal, or with --json")
	default:
		path, announce, err = "standard output", s.note, download(s.stdout)
	}
	if err == nil {
		s.report.Snapshot = r
		announce("Saved %s of service %s to %s.", byteCount(r.Bytes), service, path)
	}
	return err
}

// download checks a backup while it copies it.
func (s *session) download(ctx context.Context, service string, r *snapshotReport, w io.Writer) error {
	file, err := component.OpenBackup(ctx, service)
	if err != nil {
		return suggestServices(ctx, err)
	}
	defer func() { _ = file.Close() }()
	bar := s.newProgress(ctx, "Saving", file, file.Estimate)
	defer bar.clear()
	return r.read(io.TeeReader(bar, w))
}

func (s *session) restoreSnapshot(ctx context.Context, args []string) error {
	service := args[0]
	return s.withSnapshotFile(ctx, "Reading", args[1], func(r *snapshotReport, file *progress) error {
		snapshot, err := r.open(file)
		if err != nil {
			return fmt.Errorf("%s: %w", r.File, err)
		}
		if r.Kind == kindBackup && r.Service != service && !s.force {
			return fail(api.NeedsForce, "%s is a backup of service %q; use --force to load it into %q", r.File, r.Service, service)
		}
		header := r.Header
		header.Service, file.afterwards = service, "Restoring on all nodes..."
		result, err := component.RestoreBackup(ctx, service, backup.Encode(header, snapshot))
		if file.clear(); err == nil {
			r.RestoredToken = result.Token
			s.say("Restored service %s from %s.", service, r.File)
		}
		if result.Kept != "" {
			s.report.Kept = []string{result.Kept}
			s.say("The previous state is kept in %s", result.Kept)
		}
		return restoreError(service, suggestServices(ctx, err))
	})
}

func restoreError(service string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, component.ErrUncertain):
		return fail(api.Uncertain, "%v\nAll nodes will have either the previous state or the backup. The command can be repeated.", err)
	case errors.Is(err, component.ErrWaiting):
		return fmt.Errorf("%w\nTo restore nevertheless, first run: corosync-cfgtool --force-primary %s", err, service)
	}
	return fmt.Errorf("%w\nNothing was restored", err)
}

func suggestServices(ctx context.Context, err error) error {
	if !errors.Is(err, component.ErrNotRunning) {
		return err
	}
	return fmt.Errorf("%w\nServices on this node: %s", err, cmp.Or(strings.Join(serviceNames(ctx), ", "), "none"))
}

// serviceNames lists the components of this node.
func serviceNames(ctx context.Context) (names []string) {
	const prefix = "runtime.components."
	keys, err := cmap.Dial(ctx, cmap.Options{})
	if err != nil {
		return nil
	}
	defer func() { _ = keys.Close() }()
	for e, err := range keys.All(ctx, prefix) {
		if name, ok := strings.CutSuffix(strings.TrimPrefix(e.Key, prefix), ".state"); err == nil && ok {
			names = append(names, name)
		}
	}
	return names
}
