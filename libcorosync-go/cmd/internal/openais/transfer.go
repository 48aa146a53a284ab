package openais

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/handover"
	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
)

// The old process sends two lengths, then descriptors in batches of one byte each, then the state.
const (
	headSize  = 16
	batchSize = 200 // below SCM_MAX_FD
)

// One-byte messages follow.
const (
	transferAdopted  = 1
	transferPrepared = 'P'
	transferRefused  = 'R' // and the reason, up to the end of the stream
	transferCommit   = 'C'
)

// transfer is the socket between the two processes of a replacement; see move.go.
type transfer struct {
	conn *net.UnixConn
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
		if peer, err := sock.Peer(conn); err == nil && int(peer.Uid) == os.Geteuid() {
			select {
			case l.accepted <- &transfer{conn, twoPhase}:
				return
			case <-l.closed:
			}
		}
		_ = conn.Close()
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
	_ = t.conn.SetDeadline(l.deadline)
	err := t.sendState(st)
	if t.twoPhase && (err == nil || errors.Is(err, unix.EPIPE) || errors.Is(err, unix.ECONNRESET)) { // it may refuse early
		if err = t.expect(transferPrepared); err == nil {
			err = t.send(transferCommit, "")
		}
	}
	if err != nil {
		_ = t.conn.Close()
		return nil, err
	}
	return t, nil
}

// awaitAdoption waits until the exit of this process no longer counts as the departure of its clients.
func (t *transfer) awaitAdoption() error {
	_ = t.conn.SetDeadline(time.Now().Add(adoptTimeout))
	return t.expect(transferAdopted)
}

func dialTransfer(process int) (*transfer, error) {
	for _, twoPhase := range []bool{true, false} {
		conn, err := net.DialUnix("unix", nil, transferAddress(process, twoPhase))
		if err != nil {
			continue
		}
		if peer, err := sock.Peer(conn); err == nil && int(peer.Pid) == process {
			return &transfer{conn, twoPhase}, nil
		}
		_ = conn.Close()
	}
	return nil, fmt.Errorf("process %d no longer offers its clients", process)
}

// prepare restores the clients, and returns nil once they belong to this process. It has no timeout: only the old
// process decides, and the daemon kills that one if it hangs.
func (t *transfer) prepare(restore func(*handover.State)) error {
	data, files, err := t.receiveState()
	var st *handover.State
	if err == nil {
		st, err = handover.Open(data, files)
	}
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
		if err = t.send(transferPrepared, ""); err == nil {
			err = t.expect(transferCommit)
		}
	}
	if err != nil {
		_ = t.send(transferRefused, err.Error())
		_ = t.conn.Close()
	}
	return err
}

// adopted lets the old process exit, and waits for that.
func (t *transfer) adopted() {
	_ = t.send(transferAdopted, "")
	_, _ = io.Copy(io.Discard, t.conn)
	_ = t.conn.Close()
}

func (t *transfer) send(kind byte, text string) error {
	_, err := t.conn.Write(append([]byte{kind}, text...))
	return err
}

func (t *transfer) expect(want byte) error {
	var kind [1]byte
	switch _, err := io.ReadFull(t.conn, kind[:]); {
	case err != nil:
		return fmt.Errorf("the other process did not confirm the transfer: %w", err)
	case kind[0] == transferRefused:
		reason, _ := io.ReadAll(t.conn)
		return fmt.Errorf("the new process refused: %s", reason)
	case kind[0] != want:
		return fmt.Errorf("unexpected transfer message %q, want %q", kind[0], want)
	}
	return nil
}

func (t *transfer) sendState(st *handover.State) error {
	head := binary.LittleEndian.AppendUint64(nil, uint64(len(st.Bytes())))
	if _, err := t.conn.Write(binary.LittleEndian.AppendUint64(head, uint64(len(st.Files())))); err != nil {
		return err
	}
	for batch := range slices.Chunk(st.Files(), batchSize) {
		if _, _, err := t.conn.WriteMsgUnix([]byte{0}, unix.UnixRights(batch...), nil); err != nil {
			return err
		}
	}
	_, err := t.conn.Write(st.Bytes())
	return err
}

// receiveState returns the descriptors that have arrived even after an error.
func (t *transfer) receiveState() (data []byte, files []int, err error) {
	var head [headSize]byte
	if _, err := io.ReadFull(t.conn, head[:]); err != nil {
		return nil, nil, err
	}
	size, count := binary.LittleEndian.Uint64(head[:]), int(binary.LittleEndian.Uint64(head[8:]))
	oob := make([]byte, unix.CmsgSpace(4*batchSize))
	for len(files) < count {
		_, n, flags, _, err := t.conn.ReadMsgUnix(head[:1], oob)
		if err != nil {
			return nil, files, err
		}
		var batch []int
		if list, _ := unix.ParseSocketControlMessage(oob[:n]); len(list) == 1 {
			batch, _ = unix.ParseUnixRights(&list[0])
		}
		if files = append(files, batch...); flags&unix.MSG_CTRUNC != 0 {
			return nil, files, fmt.Errorf("received %d of %d descriptors: %w", len(files), count, unix.EMFILE)
		}
		if len(batch) == 0 {
			return nil, files, io.ErrUnexpectedEOF
		}
	}
	data = make([]byte, size)
	_, err = io.ReadFull(t.conn, data)
	return data, files, err
}
