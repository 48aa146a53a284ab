package nodestate

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// CIBDir holds Pacemaker's configuration.
const CIBDir = "/var/lib/pacemaker/cib"

// clusterFiles are the entries of a state directory that belong to one admission. The ring ID stays, because it must never
// go back.
var clusterFiles = []string{"services", "config", "ev_tracking", ipcmsg.IncidentFile, "mutes"}

// Node says where a node keeps its state.
type Node struct {
	StateDirs []string
	// Pacemaker says that the CIB belongs to this daemon's cluster.
	Pacemaker bool
}

// paths returns those that have content.
func (n Node) paths() (paths []string) {
	if entries, _ := os.ReadDir(CIBDir); n.Pacemaker && len(entries) > 0 {
		paths = append(paths, CIBDir)
	}
	for _, dir := range n.StateDirs {
		for _, name := range clusterFiles {
			if path := filepath.Join(dir, name); Exists(path) && !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

// Destinations returns where SetAside would put the state now.
func (n Node) Destinations() (kept []string) {
	for _, path := range n.paths() {
		kept = append(kept, freeName(path))
	}
	return kept
}

// SetAside leaves the node without a cluster's state. The daemon, its services and Pacemaker must have stopped.
// Restore also deletes the state that has appeared since.
func (b *Backup) SetAside(n Node) error {
	for _, path := range n.paths() {
		move := b.Move
		if path == CIBDir { // Pacemaker needs the directory, with its owner
			move = b.Empty
		}
		if err := move(path); err != nil {
			return err
		}
	}
	b.undo = append(b.undo, func() error {
		for _, path := range (Node{StateDirs: n.StateDirs}).paths() {
			if err := remove(path); err != nil {
				return err
			}
		}
		return nil
	})
	return nil
}

// CIBLists reports whether Pacemaker's stored configuration has a node.
func CIBLists(name string) bool {
	cib, _ := os.ReadFile(filepath.Join(CIBDir, "cib.xml"))
	return bytes.Contains(cib, []byte(` uname="`+name+`"`))
}

// PacemakerRunning reports whether Pacemaker has its socket in this network namespace.
func PacemakerRunning() bool {
	sockets, _ := os.ReadFile("/proc/net/unix")
	return bytes.Contains(sockets, []byte(" @pacemakerd"))
}
