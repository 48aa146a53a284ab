package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// Adopt gives a renumbered node the directory that it had before. path ends in NAME.NODEID. If it has no files, and one
// other NAME.NUMBER has, that one is renamed. Its record names the old number, so it has no vote. Call [Open] next.
func Adopt(path string, warn func(format string, args ...any)) error {
	if hasFiles(path) {
		return nil
	}
	candidates := siblings(path)
	for _, candidate := range candidates {
		lock, err := lockDir(candidate, syscall.LOCK_EX|syscall.LOCK_NB)
		if errors.Is(err, syscall.EWOULDBLOCK) { // several nodes share the state directory
			return nil
		}
		if err != nil {
			return err
		}
		defer func() { _ = lock.Close() }()
	}
	switch len(candidates) {
	case 0:
		return nil
	case 1:
		return (&Dir{path: candidates[0], warn: warn}).moveTo(path)
	}
	return fmt.Errorf("%s has no state, but there are states of several other node IDs: %s. Move away all that are not this node's",
		path, strings.Join(candidates, ", "))
}

func (d *Dir) moveTo(path string) error {
	record, err := d.ReadRecord()
	if err != nil {
		return err
	}
	_, record.Node = splitNode(d.path)
	if err := d.WriteRecord(record); err != nil {
		return err
	}
	if err := syscall.Rename(d.path, path); err != nil { // os.Rename does not replace an empty directory
		return &fs.PathError{Op: "rename", Path: d.path, Err: err}
	}
	d.warn("the node ID was %d before: %s is renamed to %s", record.Node, d.path, filepath.Base(path))
	return syncDir(filepath.Dir(path))
}

// splitNode returns the parts of a path that ends in NAME.NODEID. The node is 0 for any other path.
func splitNode(path string) (name string, node uint32) {
	extension := filepath.Ext(path)
	number, err := strconv.ParseUint(strings.TrimPrefix(extension, "."), 10, 32)
	if err != nil {
		return "", 0
	}
	return strings.TrimSuffix(filepath.Base(path), extension), uint32(number)
}

// siblings returns the directories with files that the same service has under other node IDs.
func siblings(path string) (found []string) {
	service, self := splitNode(path)
	entries, _ := os.ReadDir(filepath.Dir(path)) // Open reports an unusable directory
	for _, entry := range entries {
		other := filepath.Join(filepath.Dir(path), entry.Name())
		if name, node := splitNode(other); name == service && node != 0 && node != self && hasFiles(other) {
			found = append(found, other)
		}
	}
	return found
}

func hasFiles(path string) bool {
	entries, _ := os.ReadDir(path) // Open reports an unusable directory
	return len(entries) > 0
}
