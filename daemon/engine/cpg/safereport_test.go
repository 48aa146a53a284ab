package cpg

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// manualRing lets a test choose when a token arrives and when it leaves.
type manualRing struct {
	service.API
	awaited []func()
	leaving func() bool
}

func (r *manualRing) AwaitSafe(fn func())                      { r.awaited = append(r.awaited, fn) }
func (r *manualRing) OnTokenSent(fn func() bool) service.Timer { r.leaving = fn; return r }
func (r *manualRing) Stop()                                    { r.leaving = nil }

type wakeCounter struct {
	service.Conn
	wakes int
}

func (c *wakeCounter) Event(...[]byte)      { c.wakes++ }
func (c *wakeCounter) EventLater(...[]byte) {}

func safeClient(flags uint32) (e *Engine, r *manualRing, cl *client, deliver func()) {
	r, cl = new(manualRing), &client{conn: new(wakeCounter), state: joinCompleted, flags: ipcmsg.CPGFlagTellSafe | flags}
	e = &Engine{api: r, clients: []*client{cl}}
	return e, r, cl, func() { e.deliver(&group{clients: e.clients}, nil) }
}

func TestSafeReportDoesNotWaitForLaterMessages(t *testing.T) {
	e, r, cl, deliver := safeClient(0)
	deliver()
	deliver()
	deliver()
	r.leaving()
	deliver()
	var told []uint64
	for _, confirm := range r.awaited {
		confirm()
		told = append(told, cl.told)
	}
	if !slices.Equal(told, []uint64{1, 3}) {
		t.Errorf("reported %v as safe, want 1 and 3", told)
	}
	if e.Confchg(&totem.Configuration{Type: totem.RegularConfiguration}); r.leaving != nil {
		t.Error("the next ring would confirm the last message")
	}
}

func TestDeliverEarly(t *testing.T) {
	for want, flags := range []uint32{0, ipcmsg.CPGFlagDeliverEarly} {
		_, _, cl, deliver := safeClient(flags)
		if deliver(); cl.conn.(*wakeCounter).wakes != want {
			t.Errorf("flags %#x: want %d wake-ups before the message is safe", flags, want)
		}
	}
}
