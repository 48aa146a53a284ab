package ipcserver

import (
	"strings"

	"github.com/corosync-go/corosync/daemon/icmap"
)

// libccs, through which qdiskd reads cluster.conf, needs sibling objects with one name: the elements of the file below
// "cluster", and one "connection" per client below "libccs". In those two trees, confdb1x shows the keys that [icmap.NthName]
// makes as such siblings.

const (
	libccsObject  = "libccs."
	libccsCounter = libccsObject + "next_handle"
)

func allowsNamesakes(path string) bool {
	return strings.HasPrefix(path, "cluster.") || strings.HasPrefix(path, libccsObject)
}

// objectName is the name of an object as clients see it.
func objectName(path string) string {
	name := name1x(path)
	if allowsNamesakes(path) {
		name, _, _ = strings.Cut(name, ":")
	}
	return name
}

// find returns the path of the next object with a name, after the one that the search has found last.
func (d *confdb1x) find(parent, name string, last uint64) (string, bool) {
	first := parent + name + "."
	if first == libccsObject {
		d.server.provideLibccsCounter()
	}
	if last == 0 && d.server.hasObject(first) {
		return first, true
	}
	if !allowsNamesakes(parent) {
		return "", false
	}
	from := parent + name + ":"
	if n := d.node(last); last != 0 && n != nil {
		from = max(from, behind(n.path))
	}
	next, ok := d.childFrom(parent, from)
	return parent + next + ".", ok && strings.HasPrefix(next, name+":")
}

// newObject returns the path for an object that a client creates. Elsewhere than in libccs' tree, it may be that of an existing one.
func (s *Server) newObject(parent, name string) string {
	path := parent + name + "."
	for n := 2; parent == libccsObject && n <= maxEmpty && s.hasObject(path); n++ {
		path = parent + icmap.NthName(name, n) + "."
	}
	return path
}

// provideLibccsCounter creates the key from which libccs numbers its connections, if cluster.conf is published. It is no part of
// the configuration, because a reload must not reset it.
func (s *Server) provideLibccsCounter() {
	if db := s.cfg.DB; db.Has("cluster.config_version") && !db.Has(libccsCounter) {
		_ = db.SetUint32(libccsCounter, 0) // if the map is full, libccs reports the missing object
	}
}
