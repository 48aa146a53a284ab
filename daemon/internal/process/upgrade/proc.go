package upgrade

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// clockTick is the unit of times in /proc (USER_HZ).
const clockTick = 10 * time.Millisecond

// process is an excerpt of /proc/PID/stat. IDs from outside the PID namespace are 0.
type process struct {
	pid, parent, session int
	name                 string
	started              time.Duration // since boot, rounded down to clockTick
}

func readProc(pid int, file string) string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
	return string(text)
}

// inspect returns the zero process if pid is not visible.
func inspect(pid int) process {
	stat := readProc(pid, "stat")
	open, end := strings.IndexByte(stat, '('), strings.LastIndexByte(stat, ')')
	fields := strings.Fields(stat[end+1:])
	if open < 0 || len(fields) < 20 {
		return process{}
	}
	p := process{pid: pid, name: stat[open+1 : end]}
	p.parent, _ = strconv.Atoi(fields[1])
	p.session, _ = strconv.Atoi(fields[3])
	ticks, _ := strconv.ParseInt(fields[19], 10, 64)
	p.started = time.Duration(ticks) * clockTick
	return p
}

// StartedWith reports whether the initial environment of a process has the variable.
func StartedWith(pid int, variable string) bool {
	return strings.Contains("\x00"+readProc(pid, "environ"), "\x00"+variable+"=")
}
