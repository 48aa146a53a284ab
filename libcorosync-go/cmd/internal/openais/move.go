package openais

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/handover"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/internal/sock"
)

// When the service is replaced, its clients go on with the next process:
//
//	this process                                          the next one, which has the state already
//	   | reads no more requests
//	   | a change that says: my clients are free -- ring -->  | the same change, at the same place of the order
//	   | saves what each client has                           | connects, and waits for that
//	   | connections, descriptors ------------- socket -----> | restores the clients, and tells all nodes that it has them
//	   | <------------------------------------- done -------- |
//	  ends                                                    | serves them
//
// Both are at the same place of the order. So no event is missing, and none comes twice.

// mover is a service whose clients can go on with another process.
type mover interface {
	// hand saves what a client has, or restores it.
	hand(c *client, st *handover.State)
	// resume goes on for a client, once all are there.
	resume(c *client)
}

// movePatience is how long one process waits for the other.
const movePatience = 10 * time.Second

// move is one side of it.
type move struct {
	state *handover.State // what the next process gets
	saved chan struct{}   // closed when state is there
	// conn is never closed. So the next process sees when this one has ended, with all its threads.
	conn *net.UnixConn
}

// moveMark begins a change that no state knows.
const moveMark = "\xff\xffmove"

func parseMove(change []byte) (process int, ok bool) {
	if len(change) != len(moveMark)+4 || string(change[:len(moveMark)]) != moveMark {
		return 0, false
	}
	return int(binary.LittleEndian.Uint32(change[len(moveMark):])), true
}

func moveAddress(process int) *net.UnixAddr {
	return &net.UnixAddr{Net: "unix", Name: fmt.Sprintf("@corosync-plugin-%d", process)}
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

// move gives the clients to the next process of this node, if there is one.
func (h *Host) move() {
	some := false
	h.server.Do(func() { some = len(h.clients) > 0 && h.server.Beside() })
	if _, ok := h.service.(mover); !ok || !some {
		return
	}
	l, err := net.ListenUnix("unix", moveAddress(os.Getpid()))
	if err != nil {
		return
	}
	defer l.Close()
	end := time.Now().Add(movePatience)
	_ = l.SetDeadline(end)
	h.out.Hold()
	m := &move{saved: make(chan struct{})}
	h.server.Do(func() {
		h.moving = m
		voice := &component.Local{Answer: func(uint64, []byte) {}, Event: func([]byte) {}}
		h.server.Enter(voice)
		voice.Send(binary.LittleEndian.AppendUint32([]byte(moveMark), uint32(os.Getpid())))
	})
	conn, err := l.AcceptUnix()
	if err != nil {
		return
	}
	m.conn = conn
	_ = conn.SetDeadline(end)
	select {
	case <-m.saved:
	case <-time.After(movePatience):
		return
	}
	if peer, err := sock.Peer(conn); err != nil || int(peer.Uid) != os.Geteuid() || give(conn, m.state) != nil {
		return
	}
	_, _ = conn.Read(make([]byte, 1)) // or the end of the other process
}

// moved is called on all nodes when a process says that its clients are free.
func (h *Host) moved(node uint32, process int) {
	if node != h.server.Cluster().Self {
		return
	}
	if process == os.Getpid() && h.moving != nil {
		h.moving.state = handover.Save()
		h.hand(h.moving.state)
		close(h.moving.saved)
	} else if process != os.Getpid() && h.door != nil {
		h.takeOver(process)
	}
}

// hand saves all clients, or restores them.
func (h *Host) hand(st *handover.State) {
	var ids []uint64
	for id := range h.clients {
		ids = append(ids, id)
	}
	st.Value("clients", &ids)
	for _, id := range ids {
		st.In(fmt.Sprint(id), func(st *handover.State) {
			c, number := h.clients[id], uint64(0)
			if st.Saving() {
				number = c.local.Part()
			} else {
				c = h.enter(id, 0)
			}
			for name, p := range map[string]any{"user": &c.uid, "number": &number, "changes": &c.unsent} {
				st.Value(name, p)
			}
			h.service.(mover).hand(c, st)
			if h.out.Hand(id, st); !st.Saving() {
				h.server.Adopt(c.local, number)
			}
		})
	}
	if st.Saving() {
		clear(h.clients)
	}
}

// takeOver gets the clients of another process. The state stands still meanwhile.
func (h *Host) takeOver(process int) {
	conn, err := net.DialUnix("unix", nil, moveAddress(process))
	if err != nil {
		return // it has given up. Its clients have to connect again
	}
	_ = conn.SetDeadline(time.Now().Add(movePatience))
	var st *handover.State
	peer, err := sock.Peer(conn)
	if err == nil && int(peer.Pid) == process {
		st, err = receive(conn)
	}
	if err != nil || st == nil {
		conn.Close()
		return
	}
	h.hand(st)
	if st.Err() != nil {
		fmt.Fprintf(os.Stderr, "the clients of process %d: %v\n", process, st.Err())
	}
	left := len(h.clients)
	done := func() {
		if left--; left <= 0 {
			_, _ = conn.Write([]byte{1})
			go h.settle(conn)
		}
	}
	for _, c := range h.clients {
		answered := c.local.Answer
		c.local.Answer = func(number uint64, answer []byte) {
			if number == 0 {
				done()
				return
			}
			answered(number, answer)
		}
		for _, change := range c.unsent {
			c.local.Send(change)
		}
		c.unsent = nil
	}
	for _, c := range h.clients {
		h.service.(mover).resume(c)
	}
	h.door()
	h.door = nil
	go h.out.Resume()
}

// settle looks again for requests once the other process has ended: it may have taken their announcements.
func (h *Host) settle(conn *net.UnixConn) {
	defer conn.Close()
	_, _ = io.Copy(io.Discard, conn)
	h.out.Resume()
}

// Between the processes: two lengths, descriptors with a byte for some of them each, the state.
const (
	headSize = 16
	// someFiles is how many the kernel takes at once, at least.
	someFiles = 200
)

func give(conn *net.UnixConn, st *handover.State) error {
	if st.Err() != nil {
		return st.Err()
	}
	files := st.Files()
	head := binary.LittleEndian.AppendUint64(nil, uint64(len(st.Bytes())))
	if _, err := conn.Write(binary.LittleEndian.AppendUint64(head, uint64(len(files)))); err != nil {
		return err
	}
	for len(files) > 0 {
		n := min(len(files), someFiles)
		if _, _, err := conn.WriteMsgUnix([]byte{0}, unix.UnixRights(files[:n]...), nil); err != nil {
			return err
		}
		files = files[n:]
	}
	_, err := conn.Write(st.Bytes())
	return err
}

func receive(conn *net.UnixConn) (*handover.State, error) {
	var head [headSize]byte
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return nil, err
	}
	size, count := binary.LittleEndian.Uint64(head[:]), int(binary.LittleEndian.Uint64(head[8:]))
	var files []int
	oob := make([]byte, unix.CmsgSpace(4*someFiles))
	for len(files) < count {
		_, n, _, _, err := conn.ReadMsgUnix(head[:1], oob)
		if err != nil {
			return nil, err
		}
		list, err := unix.ParseSocketControlMessage(oob[:n])
		if err != nil || len(list) != 1 {
			return nil, errors.Join(err, io.ErrUnexpectedEOF)
		}
		some, err := unix.ParseUnixRights(&list[0])
		if err != nil || len(some) == 0 {
			return nil, errors.Join(err, io.ErrUnexpectedEOF)
		}
		files = append(files, some...)
	}
	data := make([]byte, size)
	if _, err := io.ReadFull(conn, data); err != nil {
		return nil, err
	}
	return handover.Open(data, files)
}
