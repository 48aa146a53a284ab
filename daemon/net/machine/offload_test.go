package machine

import (
	"bytes"
	"encoding/binary"
	"runtime"
	"slices"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/net"
)

// refuseUDPOptions makes the options of level SOL_UDP fail for the calling goroutine, as UDP_SEGMENT and UDP_GRO do on old kernels.
func refuseUDPOptions(t *testing.T) {
	if runtime.GOARCH == "386" || runtime.GOARCH == "s390x" {
		t.Skip("seccomp cannot see the arguments of socketcall")
	}
	runtime.LockOSThread() // the thread and its filter end with the test
	level := uint32(24)    // offset of the low half of seccomp_data.args[1]
	if binary.NativeEndian.Uint16([]byte{0, 1}) == 1 {
		level += 4
	}
	const load, equal = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K
	filter := []unix.SockFilter{
		{Code: load},
		{Code: equal, K: unix.SYS_GETSOCKOPT, Jt: 1},
		{Code: equal, K: unix.SYS_SETSOCKOPT, Jf: 3},
		{Code: load, K: level},
		{Code: equal, K: unix.SOL_UDP, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOPROTOOPT)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		t.Skipf("no_new_privs: %v", err)
	}
	if _, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program))); errno != 0 {
		t.Skipf("seccomp: %v", errno)
	}
}

// transfer sends five frames and returns in how many messages they arrive. On loopback a segmented send reaches a socket with
// UDP_GRO as one message.
func (x *fixture) transfer(tx, rx *Socket, to *net.Addr, b net.Batch) int {
	x.t.Helper()
	frames := [][]byte{frame(200, 1), frame(200, 2), frame(200, 3), frame(200, 4), frame(50, 5)}
	for _, f := range frames {
		b.Frame(f)
	}
	b.To(to)
	tx.Send(&b)
	in := net.NewInbox(len(frames))
	x.until("the frames", func() bool {
		rx.Receive(in)
		return len(in.Frames()) >= len(frames)
	})
	if !slices.EqualFunc(in.Frames(), frames, bytes.Equal) {
		x.t.Errorf("received %x", in.Frames())
	}
	return len(frames) - in.Free()
}

func TestOffloadFallbacks(t *testing.T) {
	x := newFixture(t)
	modern, toModern := x.listen("127.0.0.1", net.Options{})
	if err := unix.SetsockoptInt(modern.fd, unix.SOL_UDP, unix.UDP_GRO, 1); err != nil {
		t.Skipf("the kernel has no UDP_GRO: %v", err)
	}
	check := func(name string, got, want int) {
		if got != want {
			t.Errorf("%s: %d messages, want %d", name, got, want)
		}
	}
	check("both offloads", x.transfer(modern, modern, toModern, net.Batch{}), 1)
	check("unsegmented batch", x.transfer(modern, modern, toModern, net.Batch{Unsegmented: true}), 5)

	refuseUDPOptions(t)
	old, toOld := x.listen("127.0.0.1", net.Options{})
	check("receiver without UDP_GRO", x.transfer(modern, old, toOld, net.Batch{}), 5)
	check("sender without UDP_SEGMENT", x.transfer(old, modern, toModern, net.Batch{}), 5)
	x.net.changes++
	check("the same after an interface change", x.transfer(old, modern, toModern, net.Batch{}), 5)
}
