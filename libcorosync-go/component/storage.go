package component

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/internal/store"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// storage is the disk as the machine sees it. It implements replica.Env and replica.Log.
type storage struct {
	*store.Log // nil unless the state is durable

	server *Server
	dir    *store.Dir     // nil if there is none
	record replica.Record // takes its place then
}

// open creates the machine, and recovers a durable state. It runs before the member joins.
func (s *Server) open(ctx context.Context, c *settings) error {
	dir, err := c.stateDir(ctx, s.StateDir, s.Name, s.self.Node)
	if err != nil {
		return err
	}
	ephemeral, durable := s.Ephemeral || s.Leases, s.durable
	s.storage = &storage{server: s}
	if !ephemeral || s.Leases {
		s.storage.dir, err = store.Open(dir, s.notices.Warningf)
		if err != nil && (durable || !ephemeral && !errors.Is(err, fs.ErrPermission) && !errors.Is(err, syscall.EROFS)) {
			return err
		}
		if err != nil {
			s.storage.dir = nil
			s.notices.Warningf("%v. Without a voting record, restarts of several nodes can lose data; set STATE_DIRECTORY", err)
		}
	}
	options := replica.Options{Env: s.storage, Ephemeral: ephemeral}
	if s.Leases {
		options.Leases = &s.lease
		s.lease.init(s)
	}
	if durable {
		options.Log = s.storage
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.machine = replica.NewWith(s.self, s.Service, host{s}, options)
	s.machine.Freeze()
	if !durable {
		return nil
	}
	if s.storage.Log, err = s.storage.dir.OpenLog(s.machine); err == nil {
		s.machine.Recovered()
	}
	return err
}

// runLog writes a durable state until ctx ends.
func (s *Server) runLog(ctx context.Context) error {
	log := s.storage.Log
	return log.Run(ctx, func(calls uint64) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.machine.Stored(calls)
		if log.NeedsCompaction() {
			image, err := s.machine.Image()
			if err != nil {
				s.failure = err
			} else {
				log.Compact(image)
			}
		}
		s.settle()
	})
}

// group lets the records that f appends share one commit.
func (st *storage) group(f func()) {
	if st.Log == nil {
		f()
		return
	}
	st.Group(f)
}

func (st *storage) ReadRecord() (replica.Record, error) {
	if st.dir == nil {
		return st.record, nil
	}
	record, err := st.dir.ReadRecord()
	if st.optional(err) {
		return st.record, nil
	}
	return record, err
}

func (st *storage) WriteRecord(r replica.Record) error {
	if st.record = r; st.dir == nil {
		return nil
	}
	if err := st.dir.WriteRecord(r); !st.optional(err) {
		return err
	}
	return nil
}

// optional reports an error that an ephemeral state can live with.
func (st *storage) optional(err error) bool {
	if err == nil || !st.server.Leases {
		return false
	}
	st.server.notices.Warningf("%v. After a restart of all nodes, fencing tokens depend on the clocks", err)
	return true
}

func (st *storage) SetAside(snapshot io.Reader) error {
	dir := st.dir
	if dir == nil {
		path, err := os.MkdirTemp("", "corosync-diverged-")
		if err == nil {
			dir, err = store.Open(path, st.server.notices.Warningf)
		}
		if err != nil {
			return err
		}
	}
	path, err := dir.SetAside(snapshot)
	if err == nil {
		st.server.diverged = path
		st.server.notices.Warningf("this node has acknowledged changes that the primary lacks. Its diverged state is saved in %s", path)
	}
	return err
}

func (st *storage) Now() time.Time { return time.Now() }

func (st *storage) Established(o replica.Outcome) {
	s := st.server
	const lost = "no copy of the latest state has survived"
	switch {
	case o.Forced:
		s.notices.Warningf("an administrator has forced this partition to be the primary")
	case o.Lost && !o.Empty:
		s.notices.Warningf("%s; continuing with an older one", lost)
	case o.Lost && st.Log != nil:
		s.notices.Warningf("%s; starting empty", lost)
	case o.Lost:
		s.notices.Noticef("%s; starting empty, because the service is not durable", lost)
	}
	s.lease.established(o)
}

func (st *storage) describe() string {
	if st.Log != nil {
		return "durable yes\n"
	}
	return "durable no\n"
}
