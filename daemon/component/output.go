package component

import (
	"bytes"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// The standard error of a process is a file in memory, which the supervisor follows. A pipe would block or kill the
// writer while nobody reads it: when the daemon hangs or has crashed, or after a rollback to a release that ignores it.
const (
	outputInterval = time.Second
	// maxOutputBytes and maxOutputLines bound what is logged from the start of one interval's output, and from its end.
	maxOutputBytes, maxOutputLines = 16 << 10, 50
	// releaseUnit is the amount in which logged output is freed.
	releaseUnit = 64 << 10
)

// stdout is inherited by all processes. Go's example tests reassign os.Stdout while a supervisor runs in their process.
var stdout = os.Stdout

// openOutput creates the file, and returns a descriptor for the child.
func (p *process) openOutput() (*os.File, error) {
	fd, err := unix.MemfdCreate("corosync-stderr", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	p.output = fd
	if _, err = unix.FcntlInt(uintptr(fd), unix.F_SETFL, unix.O_APPEND); err == nil {
		fd, err = unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 3)
	}
	if err != nil {
		return nil, os.NewSyscallError("fcntl", err)
	}
	return os.NewFile(uintptr(fd), "stderr"), nil
}

// logOutput logs what a process has written since the last call. An incomplete line waits, unless the process has exited.
func (s *Supervisor) logOutput(c *component, p *process, exited bool) {
	var stat unix.Stat_t
	if unix.Fstat(p.output, &stat) != nil || stat.Size == p.Logged {
		return // a process that an earlier release has started has no such file
	}
	if stat.Size < p.Logged { // a shell has redirected to /dev/stderr, which truncates
		p.Logged = 0
	}
	before := p.Logged
	head, _ := p.readLines(p.Logged, stat.Size, exited)
	s.logLines(c, p, head[:min(len(head), maxOutputLines)])

	tail, end := p.readLines(max(p.Logged, stat.Size-maxOutputBytes), stat.Size, exited)
	tail = tail[max(len(tail)-maxOutputLines, 0):]
	if omitted := end - p.Logged - int64(len(bytes.Join(tail, nil))); omitted > 0 {
		s.cfg.Log.Warningf("service %s: omitting %d bytes of standard error", c.Name, omitted)
		p.Logged += omitted
	}
	s.logLines(c, p, tail)
	if before/releaseUnit != p.Logged/releaseUnit {
		s.releaseOutput(p)
	}
}

// readLines returns the lines in up to maxOutputBytes of the file, and the offset after them.
func (p *process) readLines(from, to int64, exited bool) (lines [][]byte, end int64) {
	buf := make([]byte, min(to-from, maxOutputBytes))
	n, _ := unix.Pread(p.output, buf, from) // after an error, the next call tries again
	for line := range bytes.Lines(buf[:max(n, 0)]) {
		if next := from + int64(len(line)); line[len(line)-1] == '\n' || len(line) == maxOutputBytes || exited && next == to {
			lines, from = append(lines, line), next
		}
	}
	return lines, from
}

func (s *Supervisor) logLines(c *component, p *process, lines [][]byte) {
	for _, line := range lines {
		p.Logged += int64(len(line))
		level, text := logsys.Notice, strings.TrimRight(string(line), "\r\n")
		if len(text) >= 3 && text[0] == '<' && text[1] >= '0' && text[1] <= '7' && text[2] == '>' { // see sd-daemon(3)
			level, text = max(logsys.Level(text[1]-'0'), logsys.Error), text[3:]
		}
		if text = strings.TrimPrefix(text, c.Name+": "); text != "" {
			s.cfg.Log.Log(level, "service %s: %s", c.Name, printable(ipcmsg.WithoutAgentOutput(strings.ReplaceAll(text, "\t", "    "))))
		}
	}
}

// releaseOutput frees the logged part of the file. That can wait for a writer, so it runs off the loop.
func (s *Supervisor) releaseOutput(p *process) {
	fd, err := unix.FcntlInt(uintptr(p.output), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return // the next call covers this part too
	}
	length := p.Logged
	s.cfg.Offload(func() {
		_ = unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 0, length)
		_ = unix.Close(fd)
	}, func() {})
}
