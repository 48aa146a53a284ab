package keeper

import (
	"bytes"
	"fmt"
	"iter"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// searchDelay is how long the lists of children get to end a tree, before all processes are searched.
	searchDelay = 50 * time.Millisecond
	// survivorDelay is how long a process may take to exit after SIGKILL before it is reported.
	survivorDelay = time.Second
	// maxSuspects bounds the descriptors of processes that await that report. Further ones are left to the next search.
	maxSuspects = 256
	// searchPause is the ratio of the pause after a search to its duration.
	searchPause = 10
	// pidLimit is the kernel's PID_MAX_LIMIT.
	pidLimit = 1 << 22
)

// parent returns -1 if the process has been reaped, or if the kernel does not disclose its parent.
//
// With hidepid, /proc hides even the caller's own children once they have executed a file with capabilities or a set-ID bit.
func (p process) parent() int {
	if parent := parentInProc(p.pid); parent >= 0 {
		return parent
	}
	var info unix.PidfdInfo
	if unix.IoctlPidfdInfo(p.pidfd, &info) == nil { // Linux 6.13
		return int(info.Ppid)
	}
	var status unix.Siginfo
	if unix.Waitid(unix.P_PID, p.pid, &status, unix.WEXITED|unix.WNOHANG|unix.WNOWAIT|unix.WALL, nil) == nil {
		return os.Getpid()
	}
	return -1
}

func (p process) exited() bool {
	ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(p.pidfd), Events: unix.POLLIN}}, 0) // EINTR implies that it is not ready
	return ready > 0
}

// descendsFrom follows the chain of parents. Each is opened before it is confirmed as the parent, because IDs are reused.
func (p process) descendsFrom(root int) bool {
	pid := p.parent()
	if pid <= 1 || pid == root {
		return pid == root && !p.exited()
	}
	pidfd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return false
	}
	parent := process{pid, pidfd}
	defer parent.close()
	return p.parent() == pid && !p.exited() && parent.descendsFrom(root)
}

// eachDescendant searches all processes, so it also finds those below a hidden one. The caller closes each.
func eachDescendant(root int) iter.Seq[process] {
	return func(yield func(process) bool) {
		for pid := range candidates(root) {
			pidfd, err := unix.PidfdOpen(pid, 0)
			if err != nil {
				continue
			}
			if p := (process{pid, pidfd}); pid == os.Getpid() || !p.descendsFrom(root) {
				p.close()
			} else if !yield(p) {
				return
			}
		}
	}
}

func descendants(root int) (list []process) {
	for p := range eachDescendant(root) {
		list = append(list, p)
	}
	return list
}

// parentsFirst sorts processes for a signal. A shell whose child gets it first goes on to its next command, or exits
// without running its trap.
func parentsFirst(list []process) []process {
	parents, depths := map[int]int{}, map[int]int{}
	for _, p := range list {
		parents[p.pid] = p.parent()
	}
	for pid, above := range parents {
		for ; parents[above] != 0 && depths[pid] < len(list); above = parents[above] { // reused IDs could form a cycle
			depths[pid]++
		}
	}
	slices.SortStableFunc(list, func(a, b process) int { return depths[a.pid] - depths[b.pid] })
	return list
}

// candidates lists /proc if that is complete. Otherwise it tries all IDs, beginning where the descendants of root are likely to be.
func candidates(root int) iter.Seq[int] {
	return func(yield func(int) bool) {
		if mounts, err := os.ReadFile("/proc/self/mounts"); err == nil && !bytes.Contains(mounts, []byte("hidepid=")) {
			entries, _ := os.ReadDir("/proc")
			for _, entry := range entries {
				if pid, err := strconv.Atoi(entry.Name()); err == nil && !yield(pid) {
					return
				}
			}
			return
		}
		text, _ := os.ReadFile("/proc/sys/kernel/pid_max")
		limit, err := strconv.Atoi(string(bytes.TrimSpace(text)))
		if err != nil {
			limit = pidLimit
		}
		for i := range limit {
			if pid := (root + i) % limit; pid > 1 && unix.Kill(pid, 0) != unix.ESRCH && !yield(pid) {
				return
			}
		}
	}
}

// sweep kills the descendants that the lists of children miss, until done is closed. It reports each survivor once, on
// another goroutine, and without waiting for the end of a search: trying all IDs takes seconds.
func sweep(done <-chan struct{}, report func(pid int)) {
	var suspects sync.Map // by ID; a survivor stays
	var survivors atomic.Bool
	slots := make(chan struct{}, maxSuspects)
	for pause := searchDelay; ; {
		select {
		case <-done:
			return
		case <-time.After(pause):
		}
		start := time.Now()
		for p := range eachDescendant(os.Getpid()) {
			if _, known := suspects.Load(p.pid); p.signal(unix.SIGKILL) == unix.ESRCH || known || len(slots) == cap(slots) {
				p.close()
				continue
			}
			slots <- struct{}{}
			suspects.Store(p.pid, nil)
			time.AfterFunc(survivorDelay, func() {
				if p.exited() {
					suspects.Delete(p.pid)
				} else {
					survivors.Store(true)
					report(p.pid)
				}
				p.close()
				<-slots
			})
		}
		if pause = survivorDelay; survivors.Load() {
			pause = max(pause, searchPause*time.Since(start))
		}
	}
}

// Describe says which process has outlived SIGKILL, and why.
func Describe(pid int) string {
	name, cause := "", "it has not exited after SIGKILL, and may be in uninterruptible sleep"
	if comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil {
		name = fmt.Sprintf(" (%q)", strings.TrimSuffix(string(comm), "\n"))
	}
	if unix.Kill(pid, 0) == unix.EPERM {
		cause = "this user may not signal it"
	}
	return fmt.Sprintf("cannot end process %d%s: %s", pid, name, cause)
}
