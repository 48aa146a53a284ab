package driver

import (
	"sync"

	"github.com/corosync-go/corosync/daemon/logsys"
)

// reserveBlock is the unit of a reservation: 256 rings. It is small because each crash skips a reservation, and versions of
// dlm_controld that truncate the sequence number to 32 bits stop fencing beyond that.
const reserveBlock = 1 << 10

// reservation returns a multiple of reserveBlock that is at least one block ahead of seq, or seq if that would overflow.
func reservation(seq uint64) uint64 { return max((seq/reserveBlock+2)*reserveBlock, seq) }

// ReservingStore is a [Store] that waits for its disk only in Load and Release.
//
// While the daemon runs, the disk holds a reservation, which is renewed in the background. A daemon that crashes
// continues after it. If the ring outruns the reservation of a hung disk, a crash has the effect of a lost write.
type ReservingStore struct {
	// Disk may block. If it has a method Sync() error, that follows each write.
	Disk Store
	// Offload runs work off the event loop, and afterwards the second function on it.
	Offload func(work, then func())
	Log     logsys.Logger
	// Inherited is set in the new process of a live upgrade, which gets the number from the old one. Load does nothing then.
	Inherited bool

	seq            uint64
	known          bool // seq is valid
	dirty, writing bool
	failing        bool
	waiters        []func()

	mu       sync.Mutex // serializes the use of Disk
	released bool
}

// Load reads the number and makes the first reservation.
func (s *ReservingStore) Load() (uint64, error) {
	if s.Inherited {
		return 0, nil
	}
	stored, err := s.Disk.Load()
	if err != nil {
		return 0, err
	}
	s.seq, s.known = stored, true
	return s.seq, s.write(reservation(s.seq), false)
}

// Store starts to renew the reservation. It cannot fail: a disk that refuses writes is no worse than one that hangs.
func (s *ReservingStore) Store(seq uint64) error {
	s.seq, s.known, s.dirty = seq, true, true
	s.flush()
	return nil
}

// Renew writes the reservation again, and calls done when the disk has responded.
func (s *ReservingStore) Renew(done func()) {
	s.waiters, s.dirty = append(s.waiters, done), s.dirty || !s.writing
	s.flush()
}

// Writing reports whether a write is in progress.
func (s *ReservingStore) Writing() bool { return s.writing }

// flush keeps at most one write in progress, because each occupies a thread for as long as the disk hangs.
func (s *ReservingStore) flush() {
	if s.writing || !s.dirty || !s.known {
		return
	}
	s.dirty, s.writing = false, true
	seq := s.seq
	var err error
	s.Offload(func() { err = s.write(reservation(seq), false) }, func() {
		if err != nil && !s.failing {
			s.Log.Errorf("Couldn't store new ring id %x to stable storage: %v", seq, err)
		}
		waiters := s.waiters
		s.writing, s.failing, s.waiters = false, err != nil, nil
		s.flush()
		for _, done := range waiters {
			done()
		}
	})
}

// Release replaces the reservation with the last number, so that the next start skips none. It is called after the loop has
// ended, unless another process has the node.
func (s *ReservingStore) Release() {
	if s.known {
		_ = s.write(s.seq, true) // the reservation remains valid
	}
}

func (s *ReservingStore) write(seq uint64, last bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.released {
		return nil
	}
	s.released = last
	err := s.Disk.Store(seq)
	if disk, ok := s.Disk.(interface{ Sync() error }); ok && err == nil {
		return disk.Sync()
	}
	return err
}
