package openais

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// suspendLease makes a service see no lease until the result is called.
func (l *line) suspendLease(leased *func() bool, renewed func()) (resume func()) {
	l.host.server.Do(func() { *leased = func() bool { return false } })
	return func() {
		l.host.server.Do(func() {
			*leased = l.host.leased
			renewed()
		})
	}
}

func (p program) noEvent() {
	p.t.Helper()
	select {
	case m := <-p.to(p.events, p.id):
		p.t.Fatalf("client %d gets event %d without a lease", p.id, m.id())
	case <-time.After(50 * time.Millisecond):
	}
}

func (p program) connected() (found bool) {
	p.host.server.Do(func() { found = p.host.clients[p.id] != nil })
	return found
}

func TestGrantsNeedALease(t *testing.T) {
	l := serve(t, "openais_lck")
	s := l.host.service.(*locks)
	a, b, idle := l.connect(0), l.connect(0), l.connect(0)
	open := func(p program) uint64 {
		return p.ask(request(lckOpen, 296, fields{16: "leased", 280: 1, 288: 1}), cserr.OK, 32).u64(24)
	}
	lock := func(id uint32, resource uint64, library int, timeout int64) message {
		return request(id, 344, fields{16: resource, 288: library, 296: 2, 328: uint64(timeout), lckWithToken: 1})
	}
	unlock := func(library int) message { return request(lckUnlock, 296, fields{288: library}) }
	ra, rb := open(a), open(b)
	open(idle)
	first := a.ask(lock(lckLock, ra, 1, math.MaxInt64), cserr.OK, 40).u64(32)
	poll := a.ask(request(lckLimit, 24, fields{16: lckLimitLease}), cserr.OK, hostio.LeaseResponseSize)
	if first == 0 || poll.u64(hostio.LeaseRemainingAt) == 0 || poll.u32(hostio.LeaseLimitedAt) != 1 {
		t.Fatalf("token %d, lease % x", first, poll)
	}
	b.ask(lock(lckLockAsync, rb, 2, 0), cserr.OK, 24)
	a.event(lckWaiter, cserr.OK)

	resume := l.suspendLease(&s.leased, s.renewed)
	a.ask(unlock(1), cserr.OK, 24)
	b.noEvent()
	b.ask(unlock(2), cserr.OK, 24)
	b.event(lckGranted, cserr.NotExist)
	a.ask(lock(lckLock, ra, 3, int64(10*time.Millisecond)), cserr.Timeout, 40)
	b.ask(lock(lckLockAsync, rb, 4, 0), cserr.OK, 24)
	b.noEvent()
	resume()
	if m := b.event(lckGranted, cserr.OK); m.u32(40) != 1 || m.u64(48) != 4 || m.u64(56) <= first {
		t.Errorf("the grant after token %d is % x", first, m)
	}

	a.ask(lock(lckLockAsync, ra, 5, 0), cserr.OK, 24)
	revoked := time.Now()
	l.host.server.Do(s.revoked)
	a.event(lckGranted, cserr.OK)
	if waited := time.Since(revoked); waited < component.LeaseGrace {
		t.Errorf("the next grant came %v after the revocation", waited)
	}
	if b.connected() || !idle.connected() {
		t.Errorf("connected after a revocation: holder %v, idle client %v", b.connected(), idle.connected())
	}
}

func TestAssignmentsNeedALease(t *testing.T) {
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "amf.conf")
	if err := os.WriteFile(file, fmt.Appendf(nil, testModel, host), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv(amfFileEnv, file)
	l := serve(t, "openais_amf")
	m := l.host.service.(*manager)
	const name, part = "safComp=A,safSu=U,safSg=G,safApp=X", "safCsi=P,safSi=I,safApp=X"
	p, body := l.body()
	token := request(amfToken, 544, fields{16: name, 280: part})
	p.ask(token, cserr.NotExist, 32)

	// The lease lapses between the registration and the assignment that it causes.
	l.host.server.Do(func() { m.leased = func() bool { return m.plan.Role(name, part) == 0 && l.host.leased() } })
	for result := cserr.TryAgain; result == cserr.TryAgain; {
		l.host.Request(p.id, request(amfRegister, 544, fields{16: name}))
		result = cserr.Error(p.take(l.to(l.replies, p.id), "answer").u32(16))
	}
	resume := l.suspendLease(&m.leased, m.renewed)
	p.noEvent()
	resume()
	p.event(amfSet, cserr.OK)
	if p.ask(token, cserr.OK, 32).u64(24) == 0 {
		t.Error("the assignment has no token")
	}
	l.host.server.Do(m.revoked)
	if err := body.Wait(); err == nil {
		t.Error("the component was not killed")
	}
}
