package clustertest

import (
	"fmt"
	"strings"
	"sync"
	"time"
)

const maxLogLines = 500

// logBuffer keeps the latest messages of all nodes, and the faults between them.
type logBuffer struct {
	mu    sync.Mutex
	lines []string
}

func (l *logBuffer) printf(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
	l.lines = l.lines[max(len(l.lines)-maxLogLines, 0):]
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.lines, "\n")
}
