//go:build system

package packages

import (
	"os"
	"runtime"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// allowMemlock lets whoever is started from here believe that it may lock any amount of memory. Tests of crmsh and pcs ask for that to know
// a container in which corosync does not start. It does in ours.
func allowMemlock(t *testing.T) {
	t.Helper()
	const number, first, word = 0, 16, 8 // in struct seccomp_data
	load := func(at uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: at}
	}
	equal := func(k uint32, yes, no uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: k, Jt: yes, Jf: no}
	}
	end := func(k uint32) unix.SockFilter { return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: k} }
	filter := []unix.SockFilter{
		load(number),
		equal(unix.SYS_SETRLIMIT, 0, 2),
		load(first),
		equal(unix.RLIMIT_MEMLOCK, 5, 6),
		equal(unix.SYS_PRLIMIT64, 0, 5),
		load(first + word),
		equal(unix.RLIMIT_MEMLOCK, 0, 3),
		load(first + 2*word), // without a new limit it asks for the present one
		equal(0, 1, 0),
		end(unix.SECCOMP_RET_ERRNO), // 0: done
		end(unix.SECCOMP_RET_ALLOW),
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC, uintptr(unsafe.Pointer(&program)))
	runtime.KeepAlive(filter)
	if errno != 0 {
		t.Fatal(os.NewSyscallError("seccomp", errno))
	}
	all := unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}
	if err := unix.Setrlimit(unix.RLIMIT_MEMLOCK, &all); err != nil {
		t.Fatal(err)
	}
}
