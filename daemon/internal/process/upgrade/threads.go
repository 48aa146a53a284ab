package upgrade

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// DescribeThreads summarizes where the threads of a process wait, for example "1 disk sleep in
// folio_wait_bit, 4 sleeping in futex_wait". It returns "unknown" if the process is not visible.
func DescribeThreads(pid int) string {
	threads, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	counts := map[string]int{}
	for _, thread := range threads {
		dir := "task/" + thread.Name()
		_, rest, _ := strings.Cut(readProc(pid, dir+"/status"), "\nState:")
		_, rest, _ = strings.Cut(rest, "(")
		state, _, ok := strings.Cut(rest, ")")
		if !ok {
			continue // it has exited
		}
		if channel := readProc(pid, dir+"/wchan"); channel != "" && channel != "0" {
			state += " in " + channel
		}
		counts[state]++
	}
	if len(counts) == 0 {
		return "unknown"
	}
	var parts []string
	for _, state := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprint(counts[state], " ", state))
	}
	return strings.Join(parts, ", ")
}
