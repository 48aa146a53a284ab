package openais

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

const testModel = `safAmfCluster = C {
	safAmfNode = N {
		saAmfNodeClmNode = %s
	}
	safApp = X {
		safSg = G {
			safSu = U {
				saAmfSUHostedByNode = N
				safComp = A {
					saAmfCompCsTypes {
						a
					}
					safHealthcheckKey = k {
						saAmfHealthcheckPeriod = 10
					}
					safHealthcheckKey = own {
						saAmfHealthcheckPeriod = 100
					}
				}
			}
		}
		safSi = I {
			safCsi = P {
				saAmfCSTypeName = a
				safCSIAttr = where {
					here
					there
				}
			}
		}
		safCSType = a {
		}
	}
}
`

// body is a program that the service may kill.
func (l *line) body() (program, *exec.Cmd) {
	l.t.Helper()
	cmd := exec.Command("sleep", "1000")
	if err := cmd.Start(); err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(func() { _ = cmd.Process.Kill() })
	l.last++
	l.host.Connect(l.last, 0, cmd.Process.Pid)
	return program{l, l.last}, cmd
}

// In 1.1.4 nobody answered these requests.
func TestComponents(t *testing.T) {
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
	const name, part = "safComp=A,safSu=U,safSg=G,safApp=X", "safCsi=P,safSi=I,safApp=X"
	a, body := l.body()
	watcher := l.connect(0)
	register := func(p program, name string, want cserr.Error) {
		t.Helper()
		for {
			l.host.Request(p.id, request(amfRegister, 544, fields{16: name}))
			m := p.take(l.to(l.replies, p.id), "answer")
			if got := cserr.Error(m.u32(16)); got != cserr.TryAgain {
				if got != want {
					t.Fatalf("%s is registered: %v, want %v", name, got, want)
				}
				return
			}
		}
	}
	respond := func(p program, call uint64, want cserr.Error) {
		t.Helper()
		p.ask(request(amfRespond, 32, fields{16: call, 24: 1}), want, 24)
	}
	check := func(id uint32, key string, value, recovery int) message {
		return request(id, 336, fields{16: name, 280: key, 320: value, 328: recovery})
	}
	register(a, "xyz", cserr.InvalidParam)
	a.ask(check(amfCheckStart, "k", 1, 2), cserr.OK, 24)
	a.ask(check(amfCheckStart, "k", 1, 2), cserr.Exist, 24)
	a.ask(check(amfCheckStart, "none", 1, 2), cserr.NotExist, 24)
	a.ask(check(amfCheckStart, "own", 3, 2), cserr.InvalidParam, 24)
	a.ask(check(amfCheckConfirm, "own", 1, 0), cserr.FailedOperation, 24)
	for range 2 {
		m := a.event(amfCheck, cserr.OK)
		if string(m.name(32)) != name || string(m.name(296)) != "k" {
			t.Errorf("% x", m)
		}
		respond(a, m.u64(24), cserr.OK)
	}
	a.ask(check(amfCheckConfirm, "k", 1, 0), cserr.InvalidParam, 24)
	a.ask(check(amfCheckStop, "k", 0, 0), cserr.OK, 24)
	a.ask(check(amfCheckStop, "k", 0, 0), cserr.NotExist, 24)
	respond(a, 1<<63|1, cserr.InvalidParam)

	watcher.ask(request(amfTrack, 296, fields{16: "none", 280: trackCurrent}), cserr.NotExist, trackHead)
	watcher.ask(request(amfTrack, 296, fields{16: part, 280: trackCurrent | trackChanges}), cserr.OK, trackHead)
	role := request(amfRole, 544, fields{16: name, 280: part})
	a.ask(role, cserr.NotExist, 32)
	register(a, name, cserr.OK)
	set := func(p program) {
		t.Helper()
		m := p.event(amfSet, cserr.OK)
		if string(m.name(32)) != name || m.u32(296) != 1 || m.u32(304) != addOne || string(m.name(312)) != part || m.u32(576) != newAssign ||
			len(m.name(584)) != 0 || m.u32(848) != 2 || string(m[856:]) != "where\x00here\x00where\x00there\x00" {
			t.Errorf("% x", m)
		}
		respond(p, m.u64(24), cserr.OK)
		respond(p, m.u64(24), cserr.InvalidParam)
	}
	set(a)
	register(watcher, name, cserr.Exist)
	if m := a.ask(role, cserr.OK, 32); m.u32(24) != 1 {
		t.Errorf("role %d", m.u32(24))
	}
	members := func(n int, change uint32) {
		t.Helper()
		m := watcher.event(amfTracked, cserr.OK)
		if len(m) != trackHead+trackItem || m.u32(24) != 1 || string(m.name(32)) != part || int(m.u32(296)) != n ||
			string(m.name(trackHead)) != name || m.u32(trackHead+264) != 1 || m.u32(trackHead+268) != change {
			t.Errorf("% x", m)
		}
	}
	members(1, memberAdded)

	t.Log("the program does not confirm its health: it is killed, and another one has the work")
	a.ask(check(amfCheckStart, "own", 2, 2), cserr.OK, 24)
	a.ask(check(amfCheckConfirm, "own", 1, 0), cserr.OK, 24)
	if err := body.Wait(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("it ends with %v", err)
	}
	l.host.Disconnect(a.id)
	members(0, memberRemoved)
	b, body := l.body()
	register(b, name, cserr.OK)
	set(b)
	members(1, memberAdded)

	t.Log("it has a process that dies")
	process := exec.Command("sleep", "1000")
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	watch := request(amfWatch, 312, fields{16: name, 280: process.Process.Pid, 296: 7, 304: 2})
	b.ask(watch, cserr.OK, 24)
	b.ask(request(amfUnwatch, 304, fields{16: name, 280: 1, 288: process.Process.Pid}), cserr.OK, 24)
	b.ask(request(amfUnwatch, 304, fields{16: name, 280: 1, 288: process.Process.Pid}), cserr.NotExist, 24)
	b.ask(watch, cserr.OK, 24)
	_ = process.Process.Kill()
	_ = process.Wait()
	if err := body.Wait(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("it ends with %v", err)
	}
	members(0, memberRemoved)
	watcher.ask(request(amfTrackStop, 544, fields{16: part}), cserr.OK, 24)
	watcher.ask(request(amfTrackStop, 544, fields{16: part}), cserr.NotExist, 24)

	t.Log("the service ends: it asks the program to end first")
	c, body := l.body()
	register(c, name, cserr.OK)
	set(c)
	done := make(chan struct{})
	go func() {
		defer close(done)
		l.host.service.(*manager).leave()
	}()
	respond(c, c.event(amfTerminate, cserr.OK).u64(24), cserr.OK)
	_ = body.Process.Kill()
	_ = body.Wait()
	l.host.Disconnect(c.id)
	<-done
}
