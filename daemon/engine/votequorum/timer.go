package votequorum

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/service"
)

// timer is a call to come that knows when.
type timer struct {
	due  clock.Instant `handover:"due"`
	call service.Timer // nil unless it runs
}

// start calls fn after d, and not what it was to call before.
func (t *timer) start(api service.API, d time.Duration, fn func()) {
	t.stop()
	t.due = api.Now().Add(d)
	t.call = api.After(d, func() {
		*t = timer{}
		fn()
	})
}

func (t *timer) stop() {
	if t.call != nil {
		t.call.Stop()
	}
	*t = timer{}
}

func (t *timer) running() bool { return t.call != nil }

// resume starts a timer that was restored.
func (t *timer) resume(api service.API, fn func()) {
	due := t.due
	if t.stop(); due != 0 {
		t.start(api, due.Sub(api.Now()), fn)
	}
}
