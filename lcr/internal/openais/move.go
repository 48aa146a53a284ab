package openais

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
)

// When the service is replaced, its clients go on with the next process, all of them or none:
//
//	this process                                          the next one, which has the state already
//	   | reads no more requests
//	   | a change that says: my clients are free -- ring -->  | the same change, at the same place of the order
//	   | saves what each client has                           | connects, and waits for that
//	   | connections, descriptors ------------- socket -----> | restores the clients
//	   | <--------------------- prepared, or refused -------- |
//	   | commit --------------------------------------------> | serves them, and tells all nodes that it has them
//	   | <---------------------------------- adopted -------- |
//	  ends
//
// Both are at the same place of the order. So no event is missing, and none comes twice. Neither touches a client before the
// commit, so this process can abort until then. Release 06049e7 has no such step; see transfer.go.

// mover is a service whose clients can go on with another process.
type mover interface {
	// hand saves what a client has, or restores it.
	hand(c *client, st *handover.State)
	// resume goes on for a client, once all are there.
	resume(c *client)
}

// indexer is a mover whose hand enters clients in an index of the service.
type indexer interface{ clearIndex() }

// The daemon kills this process 15 s after SIGTERM.
const (
	commitTimeout = 5 * time.Second
	adoptTimeout  = 8 * time.Second
)

// move is a transfer in the process that gives the clients away.
type move struct {
	listener *transferListener
	// successor is set by the commit, and never closed. So the next process sees when this one has ended, with all its threads.
	successor *transfer
	decided   chan error // nil after the commit
	postponed []func()
}

// onAbort postpones work that is the next process's unless the transfer fails.
func (m *move) onAbort(f func()) { m.postponed = append(m.postponed, f) }

// moveMark begins a change that no state knows.
const moveMark = "\xff\xffmove"

func parseMove(change []byte) (process int, ok bool) {
	if len(change) != len(moveMark)+4 || string(change[:len(moveMark)]) != moveMark {
		return 0, false
	}
	return int(binary.LittleEndian.Uint32(change[len(moveMark):])), true
}

// gate keeps new clients waiting while an earlier process has those that were there before: a program may have several connections.
func (h *Host) gate(open func()) func() {
	return func() {
		h.door = open
		h.admit()
	}
}

func (h *Host) admit() {
	if h.door != nil && !h.server.Beside() {
		h.door()
		h.door = nil
	}
}

// retire returns when this process may exit. After a failed transfer it serves until it is told to exit again.
func (h *Host) retire(ctx context.Context) {
	for ctx.Err() == nil {
		err := h.move()
		if err == nil {
			return
		}
		h.out.Release()
		again, release := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
		defer release()
		hostio.ReportAbort(fmt.Errorf("cannot transfer the clients: %w", err))
		<-again.Done()
	}
}

// move gives the clients to the next process of this node, if there is one. After an error this one still has them.
func (h *Host) move() error {
	_, needed := h.service.(mover)
	if h.server.Do(func() { needed = needed && h.server.Beside() }); !needed {
		return nil
	}
	deadline := time.Now().Add(commitTimeout)
	if err := h.out.Hold(deadline); err != nil {
		return err
	}
	if h.server.Do(func() { needed = len(h.clients) > 0 }); !needed {
		return nil
	}
	l, err := listenForTransfer(deadline)
	if err != nil {
		return err
	}
	defer l.close()
	m := &move{listener: l, decided: make(chan error, 1)}
	if err := h.propose(m, deadline); err != nil {
		return err
	}
	hostio.ReportError(m.successor.awaitAdoption())
	return nil
}

// propose sends the change at which the clients move, and waits for the commit or the abort.
func (h *Host) propose(m *move, deadline time.Time) error {
	voice := &component.Local{Answer: func(uint64, []byte) {}, Event: func([]byte) {}}
	h.server.Do(func() {
		h.moving = m
		h.server.Enter(voice)
		voice.Send(binary.LittleEndian.AppendUint32([]byte(moveMark), uint32(os.Getpid())))
		voice.Leave()
	})
	defer time.AfterFunc(time.Until(deadline), func() {
		h.server.Do(func() {
			if h.moving == m && m.successor == nil {
				h.abort(errors.New("the cluster has no quorum or is forming a ring"))
			}
		})
	}).Stop()
	return <-m.decided
}

func (h *Host) abort(err error) {
	m := h.moving
	h.moving = nil
	h.sendUnsent()
	for _, f := range m.postponed {
		f()
	}
	m.decided <- err
}

func (h *Host) sendUnsent() {
	for _, c := range h.clients {
		for _, change := range c.unsent {
			c.local.Send(change)
		}
		c.unsent = nil
	}
}

// moved is called on all nodes when a process says that its clients are free.
func (h *Host) moved(node uint32, process int) {
	if node != h.server.Cluster().Self {
		return
	}
	if process == os.Getpid() && h.moving != nil && h.moving.successor == nil {
		h.giveAway(h.moving)
	} else if process != os.Getpid() && h.door != nil {
		hostio.ReportError(h.takeOver(process))
	}
}

// giveAway commits or aborts the transfer. No change is applied to the state until it returns.
func (h *Host) giveAway(m *move) {
	var err error
	h.out.Freeze(func() bool {
		st := handover.Save()
		h.hand(st)
		m.successor, err = m.listener.commit(st)
		return err != nil
	})
	if err != nil {
		h.abort(err)
		return
	}
	for _, c := range h.clients {
		c.local.Part()
	}
	h.forgetClients()
	m.decided <- nil
}

func (h *Host) forgetClients() {
	clear(h.clients)
	if s, ok := h.service.(indexer); ok {
		s.clearIndex()
	}
}

// hand saves all clients, or restores them. It returns their numbers in the replicated state.
func (h *Host) hand(st *handover.State) map[*client]uint64 {
	var ids []uint64
	for id := range h.clients {
		ids = append(ids, id)
	}
	st.Value("clients", &ids)
	numbers := make(map[*client]uint64, len(ids))
	for _, id := range ids {
		st.In(fmt.Sprint(id), func(st *handover.State) {
			c, number := h.clients[id], uint64(0)
			if st.Saving() {
				number = c.local.Client().Number
			} else {
				c = h.enter(id, 0)
			}
			st.Value("user", &c.uid)
			st.Value("number", &number)
			st.Value("changes", &c.unsent)
			h.service.(mover).hand(c, st)
			h.out.Hand(id, st)
			numbers[c] = number
		})
	}
	return numbers
}

// takeOver gets the clients of another process. The state stands still meanwhile.
func (h *Host) takeOver(process int) error {
	from, err := dialTransfer(process)
	if err != nil {
		return err
	}
	var numbers map[*client]uint64
	h.out.Freeze(func() bool {
		err = from.prepare(func(st *handover.State) { numbers = h.hand(st) })
		return err == nil
	})
	if err != nil {
		h.forgetClients()
		return err
	}
	for c, number := range numbers {
		h.server.Adopt(c.local, number)
	}
	h.afterAdoptions(func() {
		from.adopted()
		h.out.Resume() // the other process may have taken announcements of requests
	})
	h.sendUnsent()
	for _, c := range h.clients {
		h.service.(mover).resume(c)
	}
	h.door()
	h.door = nil
	go h.out.Resume()
	return nil
}

// afterAdoptions runs f on a new goroutine once all nodes know of the adoptions so far. It adopts a client of its own,
// because a real one may disconnect before its answer.
func (h *Host) afterAdoptions(f func()) {
	last := &component.Local{Event: func([]byte) {}}
	last.Lost = func() {
		last.Part()
		go f()
	}
	last.Answer = func(uint64, []byte) { last.Lost() }
	h.server.Enter(last)
	h.server.Adopt(last, last.Client().Number)
}
