package openais

import (
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/lcr/handover"
)

// The old process sends the state. One-byte messages follow.
const (
	transferAdopted  = 1
	transferPrepared = 'P'
	transferRefused  = 'R' // and the reason, up to the end of the stream
	transferCommit   = 'C'
)

// transfer is the socket between the two processes of a replacement; see move.go.
type transfer struct {
	conn *handover.Socket
	// twoPhase is false if the peer is release 06049e7. Sending the state is then the commit.
	twoPhase bool
}

// transferAddress is where a process offers its clients. The address selects the protocol.
func transferAddress(process int, twoPhase bool) *net.UnixAddr {
	name := fmt.Sprintf("@corosync-plugin-%d", process)
	if twoPhase {
		name += "-v2"
	}
	return &net.UnixAddr{Net: "unix", Name: name}
}

// transferListener waits for the new process at both addresses.
type transferListener struct {
	deadline time.Time
	sockets  []*net.UnixListener
	accepted chan *transfer
	closed   chan struct{}
}

func listenForTransfer(deadline time.Time) (*transferListener, error) {
	l := &transferListener{deadline: deadline, accepted: make(chan *transfer), closed: make(chan struct{})}
	for _, twoPhase := range []bool{true, false} {
		socket, err := net.ListenUnix("unix", transferAddress(os.Getpid(), twoPhase))
		if err != nil {
			l.close()
			return nil, err
		}
		l.sockets = append(l.sockets, socket)
		go l.accept(socket, twoPhase)
	}
	return l, nil
}

func (l *transferListener) accept(socket *net.UnixListener, twoPhase bool) {
	for {
		conn, err := socket.AcceptUnix()
		if err != nil {
			return
		}
		t := newTransfer(conn, twoPhase, func(peer *unix.Ucred) bool { return int(peer.Uid) == os.Geteuid() })
		if t == nil {
			continue
		}
		select {
		case l.accepted <- t:
		case <-l.closed:
			t.conn.Close()
		}
		return
	}
}

func (l *transferListener) close() {
	close(l.closed)
	for _, socket := range l.sockets {
		_ = socket.Close()
	}
}

// commit gives the clients in st to the new process. After an error that process does not use them.
func (l *transferListener) commit(st *handover.State) (*transfer, error) {
	if err := st.Err(); err != nil {
		return nil, err
	}
	var t *transfer
	select {
	case t = <-l.accepted:
	case <-time.After(time.Until(l.deadline)):
		return nil, errors.New("the new process did not connect in time")
	}
	t.conn.SetDeadline(l.deadline)
	err := t.conn.SendState(st)
	if t.twoPhase && (err == nil || errors.Is(err, unix.EPIPE) || errors.Is(err, unix.ECONNRESET)) { // it may refuse early
		if err = t.expect(transferPrepared); err == nil {
			err = t.conn.Send(transferCommit, "")
		}
	}
	if err != nil {
		t.conn.Close()
		return nil, err
	}
	return t, nil
}

// awaitAdoption waits until the exit of this process no longer counts as the departure of its clients.
func (t *transfer) awaitAdoption() error {
	t.conn.SetDeadline(time.Now().Add(adoptTimeout))
	return t.expect(transferAdopted)
}

func dialTransfer(process int) (*transfer, error) {
	for _, twoPhase := range []bool{true, false} {
		conn, err := net.DialUnix("unix", nil, transferAddress(process, twoPhase))
		if err != nil {
			continue
		}
		if t := newTransfer(conn, twoPhase, func(peer *unix.Ucred) bool { return int(peer.Pid) == process }); t != nil {
			return t, nil
		}
	}
	return nil, fmt.Errorf("process %d no longer offers its clients", process)
}

// prepare restores the clients, and returns nil once they belong to this process. It has no timeout: only the old
// process decides, and the daemon kills that one if it hangs.
func (t *transfer) prepare(restore func(*handover.State)) error {
	var files []int
	st, err := t.conn.ReceiveState()
	if err == nil {
		restore(st)
		files, err = st.Files(), st.Finish()
	}
	for _, fd := range files {
		if fd >= 0 { // no connection has taken it
			_ = unix.Close(fd)
		}
	}
	if err == nil && t.twoPhase {
		if err = t.conn.Send(transferPrepared, ""); err == nil {
			err = t.expect(transferCommit)
		}
	}
	if err != nil {
		_ = t.conn.Send(transferRefused, err.Error())
		t.conn.Close()
	}
	return err
}

// adopted lets the old process exit, and waits for that.
func (t *transfer) adopted() {
	_ = t.conn.Send(transferAdopted, "")
	t.conn.ReceiveRest()
	t.conn.Close()
}

func (t *transfer) expect(want byte) error {
	switch kind, _, err := t.conn.Receive(); {
	case err != nil:
		return fmt.Errorf("the other process did not confirm the transfer: %w", err)
	case kind == transferRefused:
		return fmt.Errorf("the new process refused: %s", t.conn.ReceiveRest())
	case kind != want:
		return fmt.Errorf("unexpected transfer message %q, want %q", kind, want)
	}
	return nil
}

// newTransfer consumes conn. It returns nil unless the peer is the expected one.
func newTransfer(conn *net.UnixConn, twoPhase bool, expected func(*unix.Ucred) bool) (t *transfer) {
	defer func() { _ = conn.Close() }()
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil
	}
	_ = raw.Control(func(fd uintptr) {
		if peer, err := unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED); err != nil || !expected(peer) {
			return
		}
		if own, err := unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0); err == nil {
			t = &transfer{handover.StreamSocket(own), twoPhase}
		}
	})
	return t
}
