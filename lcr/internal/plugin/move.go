package plugin

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
)

// These methods move the connections of a native service to the next process.

// holdInterval is how often Hold looks for work in progress.
const holdInterval = 100 * time.Microsecond

// Hold reads no more requests. It returns when the service has had all that were read, and all new clients.
func (s *clients) Hold(deadline time.Time) error {
	for ; time.Now().Before(deadline); time.Sleep(holdInterval) {
		s.mu.Lock()
		s.held = true
		waiting, err := unix.Poll(s.incoming, 0)
		idle := s.reading == 0 && waiting == 0 && err == nil
		s.mu.Unlock()
		if idle {
			return nil
		}
	}
	return errors.New("requests in progress did not complete in time")
}

// Release undoes Hold.
func (s *clients) Release() {
	s.mu.Lock()
	s.held = false
	s.mu.Unlock()
	s.Resume()
}

// Freeze calls transfer while nothing else uses the connections, and detaches all of them unless it returns true.
func (s *clients) Freeze(transfer func() (keep bool)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if transfer() {
		return
	}
	for _, c := range s.all {
		s.remove(c)
		c.conn.Detach()
	}
}

// Hand saves a connection, or restores it. Freeze holds the mutex.
func (s *clients) Hand(id uint64, st *handover.State) {
	var held coroipc.Held
	var fds []int
	var queue [][]byte
	if c := s.all[id]; st.Saving() && c != nil {
		held, fds = c.conn.Describe()
		queue = c.queue
	}
	n := len(fds)
	st.Value("descriptors", &n)
	if !st.Saving() {
		fds = make([]int, n)
	}
	for i := range fds {
		st.File(fmt.Sprint("descriptor ", i), &fds[i])
	}
	st.Value("connection", &held)
	if st.Value("events", &queue); st.Saving() || st.Err() != nil {
		return
	}
	for i, fd := range st.Files() {
		if slices.Contains(fds, fd) {
			st.Files()[i] = -1
		}
	}
	if err := s.restore(id, &held, fds, queue); err != nil {
		st.Fail(fmt.Errorf("restoring the connection of process %d: %w", held.Client.PID, err))
	}
}

func (s *clients) restore(id uint64, held *coroipc.Held, fds []int, queue [][]byte) error {
	s.last = max(s.last, id)
	if *held == (coroipc.Held{}) { // it disconnected just before the transfer
		go s.native.Disconnect(id)
		return nil
	}
	conn, err := s.l.Resume(held, fds)
	if err != nil {
		return err
	}
	c, err := s.add(id, conn)
	if err != nil {
		conn.Detach()
		return err
	}
	c.queue, c.moved = queue, true
	for _, event := range queue {
		c.queued += len(event)
	}
	return nil
}

// Resume serves the connections that were restored, or looks again for requests that nothing announces.
func (s *clients) Resume() {
	s.mu.Lock()
	var list []*client
	for _, c := range s.all {
		list = append(list, c)
		if c.moved {
			c.moved = false
			s.watch(c)
			s.drain(c)
		}
	}
	s.mu.Unlock()
	for _, c := range list {
		s.look(c)
	}
}
