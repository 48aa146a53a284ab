package notify

import (
	"fmt"
	"os"
	"strings"
	"time"

	sd "github.com/coreos/go-systemd/v22/daemon"
)

// Queue sends notices without waiting, because the supervisor's socket fills up while the daemon is paused.
type Queue struct {
	name    string
	notices chan string
	done    chan struct{}
	log     func(service, text string) // see Redirect
}

// NewQueue returns the queue of a service.
func NewQueue(name string) *Queue {
	const capacity = 256
	q := &Queue{name: name, notices: make(chan string, capacity), done: make(chan struct{})}
	go func() {
		defer close(q.done)
		for notice := range q.notices {
			if notice == "" {
				return
			}
			_, _ = sd.SdNotify(false, notice)
		}
	}()
	return q
}

// Close sends what is queued, for at most a second.
func (q *Queue) Close() {
	timeout := time.After(time.Second)
	select {
	case q.notices <- "":
	case <-timeout:
		return
	}
	select {
	case <-q.done:
	case <-timeout:
	}
}

// Redirect passes warnings and notices to log, and drops all else. Call it before the queue is used.
func (q *Queue) Redirect(log func(service, text string)) { q.log = log }

func (q *Queue) put(key, text string) {
	if q.log != nil {
		if key == "X_WARNING" || key == "X_NOTICE" {
			q.log(q.name, text)
		}
		return
	}
	text = strings.ReplaceAll(text, "\n", "; ")
	select {
	case q.notices <- key + "=" + text[:min(len(text), maxReason)]:
	default:
	}
}

// Warningf writes to the daemon's log, and to standard error for a service without a supervisor.
func (q *Queue) Warningf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	q.Warning(text)
	if q.log == nil && os.Getenv("COROSYNC_COMPONENT") == "" {
		fmt.Fprintf(os.Stderr, "%s: %s\n", q.name, text)
	}
}

// Warning writes only to the daemon's log.
func (q *Queue) Warning(text string) { q.put("X_WARNING", text) }

// Noticef writes to the daemon's log.
func (q *Queue) Noticef(format string, args ...any) { q.put("X_NOTICE", fmt.Sprintf(format, args...)) }

// Status publishes the present problem of the service, or "" for none.
func (q *Queue) Status(problem string) { q.put("X_STATUS", problem) }

// Watchdog asks the supervisor to restart the process unless it calls again within timeout.
func (q *Queue) Watchdog(timeout time.Duration) { q.periodic("X_WATCHDOG", timeout.Milliseconds()) }

// Extend asks for more time after SIGTERM.
func (q *Queue) Extend(by time.Duration) { q.periodic("X_EXTEND", by.Milliseconds()) }

// Stats publishes the statistics of the service.
func (q *Queue) Stats(values string) { q.periodic("X_STATS", values) }

// periodic leaves the room in the queue to the messages that are sent only once.
func (q *Queue) periodic(key string, value any) {
	if len(q.notices) < cap(q.notices)/8 {
		q.put(key, fmt.Sprint(value))
	}
}
