package ipcserver

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

func TestReadOnlyRequestsWaitForTheirQuota(t *testing.T) {
	w := newCoroWorld(t, Config{})
	w.do(func() { _ = w.server.cfg.DB.SetUint8(fmt.Sprintf("uidgid.read_only.uid.%d", guest), 1) })
	var qb *qbipc.Client
	var coro *coroipc.Client
	var err error
	as(t, guest, func() {
		if qb, err = qbipc.Dial(t.Context(), w.svc.Short, maxMessage); err == nil {
			coro, err = coroipc.DialAt(t.Context(), w.svc.Short+"-1x", cpg3x, maxMessage)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = qb.Close(), coro.Close() }()
	q := &w.server.quota
	w.do(func() { q.time.Charge(preciseNow(), time.Hour) })
	if qb.Send(1, [][]byte{message(2, 1)}) != nil || coro.Send(1, [][]byte{message(2, 2)}) != nil {
		t.Fatal("cannot send")
	}
	w.eventually("both requests wait", func() bool { return len(q.delayed) == 2 && len(w.got) == 0 })
	if v := call(t, w.dial(), 0, 7); v != 7 {
		t.Errorf("root got %d", v)
	}
	w.do(func() {
		q.time.Charge(preciseNow(), 2*delayDebt-q.debt())
		q.resume()
	})
	w.eventually("both requests are served", func() bool { return len(w.got) == 2 })
}
