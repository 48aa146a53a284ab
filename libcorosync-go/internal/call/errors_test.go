package call

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestFailed(t *testing.T) {
	reasons := Reasons{cserr.Exist: "already joined"}
	refused := os.NewSyscallError("connect", syscall.ECONNREFUSED)
	for _, test := range []struct {
		cause error
		is    error
		text  string
	}{
		{refused, conn.ErrNotRunning, "the daemon is not running"},
		{refused, cserr.Library, "the daemon is not running"},
		{syscall.ENOTCONN, conn.ErrNotRunning, "the daemon is not running"},
		{syscall.EAGAIN, cserr.TryAgain, "temporarily unavailable; try again"},
		{cserr.TryAgain, cserr.TryAgain, "temporarily unavailable; try again"},
		{cserr.Exist, cserr.Exist, "already joined"},
		{cserr.NoMemory, cserr.NoMemory, "CS_ERR_NO_MEMORY"},
		{Malformed(errors.New("short")), cserr.Library, "CS_ERR_LIBRARY: malformed message: short"},
		{context.Canceled, context.Canceled, "context canceled"},
	} {
		err := Failed(test.cause, reasons, "cpg: join %q", "group")
		if want := `cpg: join "group": ` + test.text; err.Error() != want {
			t.Errorf("%v:\n got %v\nwant %s", test.cause, err, want)
		}
		err = fmt.Errorf("starting: %w", err)
		if !errors.Is(err, test.is) || !errors.Is(err, test.cause) || errors.Is(err, cserr.Interrupt) != (test.cause == context.Canceled) {
			t.Errorf("%v is not %v", err, test.is)
		}
		if errors.Is(err, conn.ErrNotRunning) != (test.is == conn.ErrNotRunning || test.cause == refused) {
			t.Errorf("%v: is the daemon running?", err)
		}
		if cserr.From(err) != cserr.From(test.cause) {
			t.Errorf("%v has another code than its cause", err)
		}
	}
	if Failed(nil, reasons, "x") != nil {
		t.Error("no error became one")
	}
}
