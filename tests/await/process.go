package await

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Stopped returns a check that no thread of the processes runs. After SIGSTOP, all keep running until the thread that
// received the signal is scheduled. A process that has exited counts as stopped.
func Stopped(pids ...int) func() error {
	return func() error {
		if i := slices.IndexFunc(pids, hasActiveThread); i >= 0 {
			return fmt.Errorf("process %d is still running", pids[i])
		}
		return nil
	}
}

func hasActiveThread(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid)) // the pattern is valid
	return slices.ContainsFunc(threads, func(path string) bool {
		stat, _ := os.ReadFile(path) // the thread may have exited
		_, state, found := bytes.CutLast(stat, []byte(") "))
		return found && !bytes.ContainsAny(state[:1], "TtZX")
	})
}
