package call

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"syscall"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Error is what the service packages return: what was attempted, and why it failed. errors.Is finds the result code in it
// whether the daemon, the library or the system refused, and [conn.ErrNotRunning].
type Error struct {
	attempt string
	reasons Reasons
	cause   error
}

// Reasons are texts for result codes where a call knows more than the code says. NotRunning stands for a missing daemon.
type Reasons map[cserr.Error]string

// NotRunning is the key of [Reasons] for [conn.ErrNotRunning]. No result code has this number.
const NotRunning cserr.Error = 0

// usual are the reasons of all calls.
var usual = Reasons{
	NotRunning:         conn.ErrNotRunning.Error(),
	cserr.TryAgain:     "temporarily unavailable; try again",
	cserr.InvalidParam: "invalid argument",
	cserr.BadHandle:    "already closed",
	cserr.Busy:         "the daemon is busy with another request",
	cserr.Access:       "permission denied",
	cserr.NotExist:     "does not exist",
	cserr.NameTooLong:  "the name is too long",
	cserr.Exist:        "already exists",
	cserr.NoSections:   "no more entries",
	cserr.NotSupported: "not supported by the daemon",
	cserr.TooBig:       "too long",
}

// connecting are the reasons of a connection that fails, with those of the service.
func connecting(service Reasons) Reasons {
	all := Reasons{
		cserr.TryAgain:    "the daemon is starting, try again",
		cserr.Access:      "permission denied: see uidgid in corosync.conf",
		cserr.NoResources: "the daemon has reached a connection limit; its log names the limit and its value",
	}
	maps.Copy(all, service)
	return all
}

// Dispatching are the reasons of a dispatch that fails.
var Dispatching = Reasons{
	cserr.TryAgain: "no events pending",
	cserr.Busy:     "a callback is running",
}

// Failed names the attempt, such as `cpg: join "group"`, in an error. It leaves nil alone. A nil map of reasons is allowed.
func Failed(err error, reasons Reasons, attempt string, args ...any) error {
	if err == nil {
		return nil
	}
	return &Error{attempt: fmt.Sprintf(attempt, args...), reasons: reasons, cause: err}
}

func (e *Error) Error() string { return e.attempt + ": " + e.reason() }

func (e *Error) reason() string {
	if errors.Is(e.cause, context.Canceled) || errors.Is(e.cause, context.DeadlineExceeded) {
		return e.cause.Error()
	}
	if text := ownFileLimit(e.cause); text != "" {
		return text
	}
	if dial, ok := errors.AsType[*Error](e.cause); ok && errors.Is(dial, syscall.EMFILE) {
		return dial.reason() // the call needed another connection
	}
	code := cserr.From(e.cause)
	if conn.NotRunning(e.cause) {
		code = NotRunning
	} else if errors.Is(e.cause, syscall.EMFILE) {
		code = cserr.NoResources // for the text only: the result code stays that of the C library
	}
	if s := e.reasons[code]; s != "" {
		return s
	}
	if s := usual[code]; s != "" {
		return s
	}
	return e.cause.Error()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.cause }

// Is finds a result code that stands in the chain as an errno.
func (e *Error) Is(target error) bool {
	if target == conn.ErrNotRunning {
		return conn.NotRunning(e.cause)
	}
	code, ok := target.(cserr.Error)
	return ok && cserr.From(e.cause) == code
}
