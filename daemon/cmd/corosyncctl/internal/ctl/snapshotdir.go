package ctl

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/kv"
)

// readDirectory is download for the files of a stopped node. It replays their log, so it needs the service's state machine.
func (s *session) readDirectory(ctx context.Context, service, directory string, r *snapshotReport, w io.Writer) error {
	if service != kv.Name {
		return fail(badUsage, "--from can read only the files of %s", kv.Name)
	}
	directory, err := serviceDirectory(directory, service)
	if err != nil {
		return err
	}
	file, err := kv.NewServer().BackupOf(directory)
	if err != nil {
		return err
	}
	s.note("The backup lacks the changes that this node had not stored when it stopped.")
	bar := s.newProgress(ctx, "Saving", file, 0)
	defer bar.clear()
	return r.read(io.TeeReader(bar, w))
}

// serviceDirectory accepts the directory of a service, or a state directory that has one.
func serviceDirectory(directory, service string) (string, error) {
	if _, err := os.ReadDir(directory); err != nil {
		return "", err
	}
	found, _ := fs.Glob(os.DirFS(directory), "services/"+service+".*") // the pattern is valid
	switch len(found) {
	case 0:
		return directory, nil
	case 1:
		return filepath.Join(directory, found[0]), nil
	}
	return "", fmt.Errorf("%s has the files of several node IDs; name one of %s", directory, strings.Join(found, ", "))
}
