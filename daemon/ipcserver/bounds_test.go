//go:build system

package ipcserver

import (
	"bytes"
	"context"
	"encoding/binary"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// TestThousandsOfConnections: an admitted user opens as many connections as he can. Each takes memory mappings, of which the
// kernel gives a process 65530, and a Go program ends when there are none left.
func TestThousandsOfConnections(t *testing.T) {
	needRoot(t)
	const many = 10000
	var files unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &files); err != nil || files.Cur < 2*many {
		t.Skipf("skip: needs %d open files, and may have %d", 2*many, files.Cur)
	}
	// The rest of the daemon has mappings as well.
	for range reservedMappings - 500 {
		mem, err := unix.Mmap(-1, 0, 4096, unix.PROT_READ, unix.MAP_SHARED|unix.MAP_ANONYMOUS)
		if err != nil {
			t.Fatal(err)
		}
		defer unix.Munmap(mem)
	}
	w := newWorld(t, Config{})
	w.do(func() { _ = w.server.cfg.DB.SetUint8("uidgid.uid.12346", 1) })
	as(t, guest, func() {
		// A table of descriptors of its own, as another process has. It goes with the thread.
		if err := unix.Unshare(unix.CLONE_FILES); err != nil {
			t.Error(err)
			return
		}
		hello, answer := greeting(), make([]byte, 12328)
		binary.NativeEndian.PutUint32(hello[16:], 100)
		refused, n := 0, 0
		for ; n < many && refused == 0; n++ {
			fd := knock(t, w.svc.Short)
			unix.Write(fd, hello)
			got, err := read(fd, answer)
			if got < 20 {
				t.Errorf("connection %d: %d bytes, %v", n, got, err)
				return
			}
			refused = int(int32(binary.NativeEndian.Uint32(answer[16:])))
		}
		if refused != -int(unix.EMFILE) {
			t.Errorf("connection %d: answer %d", n, refused)
		}
		maps, _ := os.ReadFile("/proc/self/maps")
		t.Logf("%d connections, %d mappings", n, bytes.Count(maps, []byte("\n")))
		// Root still gets in, to see who that is.
		done := make(chan struct{})
		go func() {
			defer close(done)
			if v := call(t, w.dial(), 0, 7); v != 7 {
				t.Error(v)
			}
		}()
		<-done
	})
	w.eventually("they are gone", func() bool { return len(w.server.conns) <= 1 })
}

// TestStoppedClientsTogether: one user's clients do not read. Their sum has a bound, and others do not pay for it.
func TestStoppedClientsTogether(t *testing.T) {
	needRoot(t)
	w := newWorld(t, Config{MaxTotalBytes: 8 << 20})
	w.do(func() { _ = w.server.cfg.DB.SetUint8("uidgid.uid.12346", 1) })
	const clients, events = 10, 1500
	pad := make([]byte, 1000)
	one := w.dial()
	if err := one.Send(1, [][]byte{message(1, events), pad}); err != nil {
		t.Fatal(err)
	}
	as(t, guest, func() {
		for range clients {
			c, err := qbipc.Dial(context.Background(), w.svc.Short, maxMessage)
			if err != nil {
				t.Error(err)
				return
			}
			defer c.Close()
			_ = c.Send(1, [][]byte{message(1, events), pad})
			w.do(func() {
				if sum := w.server.queuedBytes(); sum > 10<<20 {
					t.Errorf("%d bytes wait", sum)
				}
			})
		}
	})
	w.eventually("some are out", func() bool { return w.server.Totals().Overrun > 0 })
	for i := range uint32(events) {
		b, err := one.Event(context.Background(), testWait)
		if err != nil || binary.NativeEndian.Uint32(b[4:]) != i {
			t.Fatalf("event %d of another user: %v", i, err)
		}
		one.ReleaseEvent()
	}
}

// TestUnfinishedMessages: processes begin long messages and never finish them. What a client of 1.x keeps of them has a bound,
// and messages that do end still arrive.
func TestUnfinishedMessages(t *testing.T) {
	d, s := newDialect(t, coroipc.ServiceCPG)
	payload := make([]byte, 500<<10)
	piece := func(pid uint32, kind uint32) []byte {
		return d.event(ipcmsg.CPGPartialDeliverEvent{
			Group: []byte("g"), TotalLen: maxWhole, NodeID: 1, PID: pid, Type: kind, Payload: payload,
		}.Append(nil))
	}
	for pid := range uint32(1000) {
		piece(pid, ipcmsg.CPGPartialFirst)
		if pid%10 == 0 {
			if piece(pid, ipcmsg.CPGPartialLast) == nil {
				t.Fatalf("the message of process %d is lost", pid)
			}
			d.sent()
		}
	}
	kept := 0
	for _, u := range d.(*cpg1x).parts {
		kept += cap(u.have)
	}
	if kept > 17<<20 || s.blocks.used < kept {
		t.Errorf("%d bytes are kept, %d counted", kept, s.blocks.used)
	}
	d.clear()
	if s.blocks.used != 0 {
		t.Errorf("%d bytes left", s.blocks.used)
	}
}
