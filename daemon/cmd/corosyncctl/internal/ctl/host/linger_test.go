package host

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

const clientArgument = "send-and-shut-down"

// The test executable is also a client that sends a request and disconnects. Only init is sure to run on the main thread.
func init() {
	if len(os.Args) != 3 || os.Args[1] != clientArgument {
		return
	}
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM, 0)
	err = errors.Join(err, unix.Connect(fd, &unix.SockaddrUnix{Name: os.Args[2]}),
		unix.Send(fd, []byte("x"), 0), unix.Shutdown(fd, unix.SHUT_RDWR))
	if err != nil {
		panic(err)
	}
	_, _ = os.Stdout.WriteString("sent\n")
	unix.Exit(0)
}

func listen(t *testing.T) (listener net.Listener, client []string) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "s")
	if listener, err = new(net.ListenConfig).Listen(t.Context(), "unix", path); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener, []string{self, clientArgument, path}
}

func needPtrace(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cmd := command(t.Context(), []string{"true"})
	cmd.SysProcAttr.Ptrace = true
	if err := cmd.Start(); err != nil {
		t.Skip("needs ptrace: ", err)
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
}

func TestLingeringKeepsTheConnection(t *testing.T) {
	needPtrace(t)
	listener, client := listen(t)
	lingered := 0
	out, err := runLingering(t.Context(), func() {
		lingered++
		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
		if _, err := conn.Read(make([]byte, 1)); err != nil {
			t.Error("the request:", err)
		}
		_ = conn.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Error("the connection is not open:", err)
		}
	}, client...)
	if out != "sent" || err != nil || lingered != 1 {
		t.Errorf("got %q, %v after lingering %d times", out, err, lingered)
	}
}

func TestLingeringReportsAFailure(t *testing.T) {
	_, err := runLingering(t.Context(), func() { t.Error("lingered") }, "sh", "-c", "echo refused; exit 3")
	if err == nil || !strings.HasSuffix(err.Error(), "exit status 3\nrefused") {
		t.Errorf("got %v", err)
	}
}

func TestLingeringWithoutPtrace(t *testing.T) {
	_, client := listen(t)
	runtime.LockOSThread() // never unlocked, so the thread and its filter end with the test
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_PTRACE, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_ = unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(program))); errno != 0 {
		t.Skip("needs seccomp: ", errno)
	}
	if out, err := runLingering(t.Context(), func() { t.Error("lingered") }, client...); out != "sent" || err != nil {
		t.Errorf("got %q, %v", out, err)
	}
}
