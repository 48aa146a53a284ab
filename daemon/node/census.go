package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/corosync-go/corosync/daemon/totem"
)

// LegacyMembers serves the view service.
func (h host) LegacyMembers() []totem.NodeID { return h.sync.WithoutView() }

// StoredServices serves the view service.
func (h host) StoredServices(done func(names []string, err error)) {
	dir := filepath.Join(h.config.System.StateDir, "services")
	var names []string
	var err error
	h.env.Offload(func() { names, err = storedServices(dir) }, func() { done(names, err) })
}

// storedServices returns each NAME for which dir may have a file NAME.NODEID/state-*, whatever the node ID.
func storedServices(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	isState := func(f fs.DirEntry) bool { return strings.HasPrefix(f.Name(), "state-") }
	for _, entry := range entries {
		files, err := os.ReadDir(filepath.Join(dir, entry.Name()))
		if slices.ContainsFunc(files, isState) || err != nil && !errors.Is(err, syscall.ENOTDIR) {
			names = append(names, strings.TrimSuffix(entry.Name(), filepath.Ext(entry.Name())))
		}
	}
	return names, err
}
