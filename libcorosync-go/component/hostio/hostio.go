package hostio

import (
	"context"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/internal/lease"
	"github.com/corosync-go/corosync/libcorosync-go/internal/notify"
	"github.com/corosync-go/corosync/libcorosync-go/internal/outbox"
	"github.com/corosync-go/corosync/libcorosync-go/internal/printable"
)

// WhileStarting retries attempt as long as it fails with cserr.TryAgain, until ctx ends. It returns the last error.
func WhileStarting(ctx context.Context, attempt func() error) error {
	return call.WhileStarting(ctx, attempt)
}

// Printable replaces the characters that a terminal would interpret.
func Printable(text string) string { return printable.Text(text) }

// ReportError tells the supervising daemon why this process exits or has lost clients. A nil error is not reported.
func ReportError(err error) { notify.Error(err) }

// ReportAbort tells the supervising daemon that this process keeps serving after SIGTERM, because its successor did not
// take the clients.
func ReportAbort(err error) { notify.Abort(err) }

// Log writes to the log of the supervising daemon. It never blocks, and drops messages while 256 are pending.
type Log struct{ queue *notify.Queue }

// NewLog returns the log of a service.
func NewLog(service string) Log { return Log{notify.NewQueue(service)} }

// Warning writes a message at that level.
func (l Log) Warning(text string) { l.queue.Warning(text) }

// Warningf formats a warning, and writes it to standard error too, which may block.
func (l Log) Warningf(format string, args ...any) { l.queue.Warningf(format, args...) }

// Status publishes the current problem of the service, or "" for none.
func (l Log) Status(problem string) { l.queue.Status(problem) }

// Notice writes a message at that level.
func (l Log) Notice(text string) { l.queue.Noticef("%s", text) }

// Close sends the pending messages, for at most a second.
func (l Log) Close() { l.queue.Close() }

// Queue passes messages from code that must not block to a goroutine that sends them.
type Queue = outbox.Queue

// NewQueue returns an empty queue.
func NewQueue() *Queue { return outbox.New() }

// Layout of the response to a client's lease poll.
const (
	LeaseRemainingAt  = lease.RemainingAt
	LeaseLimitedAt    = lease.LimitedAt
	LeaseResponseSize = lease.ResponseSize
)

// LeaseUnlimited is the deadline with a service that has no leases.
const LeaseUnlimited = lease.Unlimited

// LeaseNow reads the clock of lease deadlines, CLOCK_BOOTTIME.
func LeaseNow() time.Duration { return lease.Now() }

// LeaseNext returns the deadline that follows from the result of component.Server.Lease. asked is a time before that call.
func LeaseNext(previous, asked, remaining time.Duration, limited bool) time.Duration {
	return lease.Next(previous, asked, remaining, limited)
}
