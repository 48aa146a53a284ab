package plugin

import (
	"fmt"
	"os"
)

// The syslog priorities of a plug-in's messages.
const (
	logError = 3 + iota
	logWarning
	logNotice
	logInfo
)

// logged takes a message of the plug-in. Standard error alone is not enough, because earlier daemons do not log it.
func (s *server) logged(priority uint32, text string) {
	switch {
	case priority <= logWarning:
		s.log.Warning(text)
	case priority == logNotice:
		s.log.Notice(text)
	}
	if priority == logInfo || priority < logInfo && os.Getenv("COROSYNC_COMPONENT") == "" {
		fmt.Fprintf(os.Stderr, "<%d>%s: %s\n", priority, s.set.Name, text) // as journald reads it
	}
}
