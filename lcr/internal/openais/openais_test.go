package openais

import (
	"context"
	"math"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/lcr/internal/saf/msg"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestMain(m *testing.M) { onenode.Main(m.Run) }

const patience = 10 * time.Second

// line stands for the connections of the programs.
type line struct {
	t       *testing.T
	host    *Host
	mu      sync.Mutex
	replies map[uint64]chan message
	events  map[uint64]chan message
	last    uint64
}

func (l *line) Reply(client uint64, msg []byte) { l.to(l.replies, client) <- msg }
func (l *line) Event(client uint64, msg []byte) { l.to(l.events, client) <- msg }
func (l *line) Drop(client uint64)              { go l.host.Disconnect(client) }
func (l *line) Hold(time.Time) error            { return nil }
func (l *line) Release()                        {}
func (l *line) Freeze(transfer func() bool)     { transfer() }
func (l *line) Hand(uint64, *handover.State)    {}
func (l *line) Resume()                         {}

func (l *line) to(m map[uint64]chan message, client uint64) chan message {
	l.mu.Lock()
	defer l.mu.Unlock()
	if m[client] == nil {
		m[client] = make(chan message, 100)
	}
	return m[client]
}

// serve runs a service on the node of the tests.
func serve(t *testing.T, name string) *line {
	t.Helper()
	if ok, why := netns.Supported(); !ok {
		t.Skip(why)
	}
	l := &line{t: t, replies: make(map[uint64]chan message), events: make(map[uint64]chan message)}
	l.host = New(name, l)
	ctx, cancel := context.WithCancel(context.Background())
	open, ended := make(chan struct{}), make(chan error, 1)
	go func() { ended <- l.host.Run(ctx, func() { close(open) }) }()
	select {
	case <-open:
	case err := <-ended:
		t.Fatal(err)
	case <-time.After(patience):
		t.Fatal("the service is not ready")
	}
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l
}

// program is a connection.
type program struct {
	*line
	id uint64
}

func (l *line) connect(uid uint32) program {
	l.last++
	l.host.Connect(l.last, uid, os.Getpid())
	return program{l, l.last}
}

// fields are the values of a request by their offsets.
type fields map[int]any

func request(id uint32, size int, f fields, tail ...byte) message {
	b := make(response, size, size+len(tail))
	b.u32(0, uint32(size+len(tail))).u32(8, id)
	for at, v := range f {
		switch v := v.(type) {
		case int:
			b.u64(at, uint64(v))
		case uint64:
			b.u64(at, v)
		case string:
			b.u32(at, uint32(len(v)))
			copy(b[at+8:], v)
		}
	}
	return message(append(b, tail...))
}

func (p program) take(c chan message, what string) message {
	p.t.Helper()
	select {
	case m := <-c:
		return m
	case <-time.After(patience):
		p.t.Fatalf("client %d gets no %s", p.id, what)
		return nil
	}
}

func (p program) answer(want cserr.Error, size int) message {
	p.t.Helper()
	m := p.take(p.to(p.replies, p.id), "answer")
	if cserr.Error(m.u32(16)) != want || len(m) != size || m.u32(0) != uint32(size) {
		p.t.Fatalf("answer %d: %v and %d bytes, want %v and %d", m.id(), cserr.Error(m.u32(16)), len(m), want, size)
	}
	return m
}

func (p program) event(id uint32, want cserr.Error) message {
	p.t.Helper()
	m := p.take(p.to(p.events, p.id), "event")
	if m.id() != id || cserr.Error(m.u32(16)) != want {
		p.t.Fatalf("event %d with %v, want %d with %v", m.id(), cserr.Error(m.u32(16)), id, want)
	}
	return m
}

func (p program) ask(m message, want cserr.Error, size int) message {
	p.t.Helper()
	p.host.Request(p.id, m)
	return p.answer(want, size)
}

// The library waits for a lock over a second connection. In 1.1.4 the end of a client with open resources ended the daemon.
func TestLocks(t *testing.T) {
	l := serve(t, "openais_lck")
	a, b := l.connect(0), l.connect(0)
	open := func(p program, handle int) uint64 {
		t.Helper()
		return p.ask(request(lckOpen, 296, fields{16: "res", 280: 1, 288: handle}), cserr.OK, 32).u64(24)
	}
	lock := func(resource uint64, id, mode, flags int, timeout int64) message {
		return request(lckLock, 336, fields{16: resource, 24: "res", 288: id, 296: mode, 304: flags, 312: 55, 328: uint64(timeout)})
	}
	unlock := func(id int) message { return request(lckUnlock, 296, fields{16: "res", 288: id}) }
	ra, rb := open(a, 11), open(b, 12)

	thread := l.connect(0)
	if m := thread.ask(lock(ra, 1, 2, 0, math.MaxInt64), cserr.OK, 32); m.u32(24) != 1 {
		t.Errorf("status %d", m.u32(24))
	}
	l.host.Disconnect(thread.id) // does not release the lock

	second := l.connect(0)
	second.ask(lock(rb, 2, 1, 0, int64(10*time.Millisecond)), cserr.Timeout, 32)
	if m := a.event(lckWaiter, cserr.OK); m.u64(24) != 11 || m.u64(32) != 55 || m.u64(40) != 1 || m.u32(48) != 2 || m.u32(56) != 1 {
		t.Errorf("% x", m)
	}
	if m := second.ask(lock(rb, 3, 1, 1, math.MaxInt64), cserr.OK, 32); m.u32(24) != 3 {
		t.Errorf("status %d", m.u32(24))
	}
	b.ask(unlock(3), cserr.OK, 24) // was not granted, but the library has it
	b.ask(unlock(3), cserr.NotExist, 24)
	stranger := l.connect(1000)
	stranger.ask(lock(ra, 9, 1, 0, math.MaxInt64), cserr.NotExist, 32)

	l.host.Request(second.id, lock(rb, 4, 2, 0, math.MaxInt64))
	a.event(lckWaiter, cserr.OK)
	l.host.Disconnect(a.id)
	if m := second.answer(cserr.OK, 32); m.u32(24) != 1 {
		t.Errorf("status %d", m.u32(24))
	}

	c := l.connect(0)
	rc := open(c, 13)
	c.ask(request(lckLockAsync, 336, fields{16: rc, 24: "res", 288: 5, 296: 1, 320: 13, 328: 99}), cserr.OK, 24)
	b.event(lckWaiter, cserr.OK)
	b.ask(request(lckUnlockAsync, 304, fields{16: "res", 280: 12, 288: 4, 296: 98}), cserr.OK, 24)
	if m := b.event(lckUnlocked, cserr.OK); m.u64(24) != 12 || m.u64(32) != 98 || m.u64(40) != 4 {
		t.Errorf("% x", m)
	}
	if m := c.event(lckGranted, cserr.OK); m.u64(24) != 13 || m.u64(32) != 99 || m.u32(40) != 1 || m.u64(48) != 5 {
		t.Errorf("% x", m)
	}
	c.ask(request(lckPurge, 288, fields{16: "res", 280: 13}), cserr.OK, 24)
	c.ask(request(lckClose, 296, fields{16: rc, 288: 13}), cserr.OK, 24)
	c.ask(request(lckClose, 296, fields{16: rc, 288: 13}), cserr.NotExist, 24)
	b.ask(request(lckOpenAsync, 304, fields{16: "unknown", 280: 0, 288: 14, 296: 97}), cserr.OK, 32)
	b.event(lckOpened, cserr.NotExist)
}

// In 1.1.4 an iteration over an unlinked checkpoint ended the daemon.
func TestCheckpoints(t *testing.T) {
	l := serve(t, "openais_ckpt")
	a, b := l.connect(0), l.connect(0)
	open := func(p program) int {
		t.Helper()
		m := p.ask(request(ckptOpen, 384, fields{16: "c", 280: 1, 288: 100, 296: int(time.Hour), 304: 4, 312: 100, 320: 9, 328: 1, 336: 7}), cserr.OK, 32)
		return int(m.u32(24))
	}
	id := open(a)
	if open(b) != id {
		t.Error("one name has two checkpoints")
	}
	create := func(section string, expires int64) message {
		return request(ckptCreate, 312, fields{280: len(section), 288: uint64(expires), 296: 3, 304: id}, []byte(section+"old")...)
	}
	a.ask(create("s1", math.MaxInt64), cserr.OK, 24)
	a.ask(create("s2", math.MaxInt64), cserr.OK, 24)
	a.ask(create("s2", math.MaxInt64), cserr.Exist, 24)
	a.ask(request(ckptWrite, 312, fields{280: id, 288: 2, 296: 2, 304: 4}, []byte("s1next")...), cserr.OK, 24)
	read := func(section string, offset, size int) message {
		return request(ckptRead, 312, fields{280: id, 288: len(section), 296: offset, 304: size}, []byte(section)...)
	}
	if m := b.ask(read("s1", 1, 100), cserr.OK, 37); string(m[32:]) != "lnext" || m.u64(24) != 5 {
		t.Errorf("%q", m[32:])
	}
	b.ask(read("s3", 0, 100), cserr.NotExist, 32)
	b.ask(read("s1", 7, 100), cserr.InvalidParam, 32)
	b.ask(request(ckptWrite, 312, fields{280: id, 288: 2, 304: 400}, []byte("s1next")...), cserr.InvalidParam, 24) // is not that long

	iterate := b.ask(request(ckptIterate, 304, fields{280: id, 288: sectionsAny}), cserr.OK, 40).u64(24)
	next := request(ckptNext, 24, fields{16: iterate})
	if m := b.ask(next, cserr.OK, 74); string(m[72:]) != "s1" || m.u64(48) != 6 {
		t.Errorf("%q", m[72:])
	}
	a.ask(request(ckptDelete, 296, fields{280: id, 288: 2}, []byte("s2")...), cserr.OK, 24)
	b.ask(next, cserr.NoSections, 72)
	if m := b.ask(request(ckptStatus, 288, fields{280: id}), cserr.OK, 96); m.u32(72) != 1 || m.u32(80) != 6 {
		t.Errorf("%d sections, %d bytes", m.u32(72), m.u32(80))
	}
	a.ask(create("s4", time.Now().Add(50*time.Millisecond).UnixNano()), cserr.OK, 24)
	for end := time.Now().Add(patience); ; {
		l.host.Request(a.id, read("s4", 0, 1))
		if m := a.take(l.to(l.replies, a.id), "answer"); cserr.Error(m.u32(16)) == cserr.NotExist {
			break
		}
		if time.Now().After(end) {
			t.Fatal("a section does not expire")
		}
	}
	b.ask(request(ckptUnlink, 280, fields{16: "c"}), cserr.OK, 24)
	b.ask(request(ckptClose, 288, fields{280: id}), cserr.OK, 24)
	b.ask(next, cserr.NotExist, 72)
	b.ask(read("s1", 0, 9), cserr.NotExist, 32)
	b.ask(request(ckptSync, 288, fields{280: id}), cserr.NotExist, 24)
	a.ask(read("s1", 0, 0), cserr.OK, 38)

	b.ask(request(ckptOpen, 384, fields{16: "none", 344: 5, 352: 1, 360: 77, 368: 1}), cserr.OK, 48)
	if m := b.event(ckptOpened, cserr.NotExist); m.u64(24) != 5 || m.u64(32) != 77 {
		t.Errorf("% x", m)
	}
}

// In 1.1.4 a question for an unknown node had the answer OK, and nonsense in it.
func TestMembers(t *testing.T) {
	l := serve(t, "openais_clm")
	a := l.connect(0)
	if m := a.ask(request(clmNodeGet, 32, fields{24: localNode}), cserr.OK, 416); m.u32(32) != 1 || string(m.name(120)) != "127.0.0.1" || m.u32(384) != 1 {
		t.Errorf("node %d %q", m.u32(32), m.name(120))
	}
	a.ask(request(clmNodeGet, 32, fields{24: 77}), cserr.NotExist, 416)
	a.ask(request(clmNodeGetAsync, 32, fields{16: 5, 24: 77}), cserr.OK, 24)
	if m := a.event(clmNode, cserr.InvalidParam); m.u64(24) != 5 {
		t.Errorf("% x", m)
	}
	const full = clmHead + clmItems*clmItem
	a.ask(request(clmTrackStop, 16, nil), cserr.NotExist, 24)
	a.ask(request(clmTrack, 32, nil), cserr.BadFlags, full)
	if m := a.ask(request(clmTrack, 32, fields{16: trackCurrent | trackChanges, 24: 1}), cserr.OK, full); m.u32(32) != 1 || m.u32(clmHead) != 1 {
		t.Errorf("%d nodes", m.u32(32))
	}
	if m := a.event(clmTracked, cserr.OK); len(m) != clmHead+clmItem || m.u64(24) == 0 {
		t.Errorf("%d bytes, view %d", len(m), m.u64(24))
	}
	a.ask(request(clmTrackStop, 16, nil), cserr.OK, 24)
	if m := a.ask(request(clmTrack, 32, fields{16: trackCurrent | trackLocal}), cserr.OK, full); m.u32(32) != 1 || m.u32(clmHead) != 1 {
		t.Errorf("%d nodes are this one", m.u32(32))
	}
}

// A program of B.02 cannot use a collocated checkpoint before it has an active replica. One of B.01 can, as with 1.1.4.
func TestActiveReplica(t *testing.T) {
	l := serve(t, "openais_ckpt")
	old, strict := l.connect(0), l.connect(0)
	open := func(p program, flags int) int {
		t.Helper()
		m := p.ask(request(ckptOpen, 384, fields{16: "c", 280: 10, 288: 100, 304: 4, 312: 100, 320: 9, 328: 1, 336: 7 | flags}), cserr.OK, 32)
		return int(m.u32(24))
	}
	id := open(old, 0)
	open(strict, 1<<16)
	create := func(section string) message {
		return request(ckptCreate, 312, fields{280: len(section), 288: uint64(math.MaxInt64), 296: 1, 304: id}, []byte(section+"x")...)
	}
	read := request(ckptRead, 312, fields{280: id, 288: 2, 304: 101}, []byte("s1")...)
	old.ask(create("s1"), cserr.OK, 24)
	strict.ask(create("s2"), cserr.NotExist, 24)
	strict.ask(request(ckptStatus, 288, fields{280: id}), cserr.NotExist, 96)
	strict.ask(read, cserr.NotExist, 32)
	strict.ask(request(ckptActiveReplica, 288, fields{280: id}), cserr.OK, 24)
	strict.ask(create("s2"), cserr.OK, 24)
	strict.ask(read, cserr.InvalidParam, 32) // no section is that large
	old.ask(read, cserr.OK, 33)
}

// In 1.1.4 each client could cancel the timers of all.
func TestTimersAreTheirClients(t *testing.T) {
	l := serve(t, "openais_tmr")
	a, b := l.connect(0), l.connect(0)
	id := a.ask(request(tmrStart, 48, fields{16: 2, 24: int(time.Millisecond), 32: int(time.Hour), 40: 7}), cserr.OK, 40).u64(24)
	if m := a.event(tmrExpired, cserr.OK); m.u64(24) != id || m.u64(32) != 1 || m.u64(40) != 7 {
		t.Errorf("% x", m)
	}
	b.ask(request(tmrCancel, 24, fields{16: id}), cserr.NotExist, 32)
	if m := a.ask(request(tmrRemaining, 24, fields{16: id}), cserr.OK, 32); time.Duration(m.u64(24)) > time.Hour || m.u64(24) == 0 {
		t.Errorf("%d ns remain", m.u64(24))
	}
	if m := a.ask(request(tmrCancel, 24, fields{16: id}), cserr.OK, 32); m.u64(24) != 7 {
		t.Errorf("data %d", m.u64(24))
	}
}

// publication is an event as the library sends it.
func publication(channel uint32, pattern, data string) message {
	body := make(response, evtPattern, evtPattern+len(pattern)+len(data))
	body.u64(0, uint64(len(pattern))).u64(8, uint64(len(pattern))).u64(16, evtPattern)
	body = append(append(body, pattern...), data...)
	return request(evtPublish, evtHead, fields{40: int(channel), 360: "me", 640: 1, 648: evtPattern + len(pattern), 656: len(data), 664: 1}, body...)
}

// In 1.1.4 a program hung when its event had been dropped before it fetched it.
func TestEvents(t *testing.T) {
	l := serve(t, "openais_evt")
	a, b := l.connect(0), l.connect(0)
	open := func(p program) uint32 {
		t.Helper()
		return p.ask(request(evtOpen, 312, fields{16: 7, 24: "news", 288: 9}), cserr.OK, 32).u32(24)
	}
	ha, hb := open(a), open(b)
	filter := make(response, 16+evtFilter)
	filter.u64(0, 1).u64(8, 16).u32(16, 1).u64(32, 2).u64(40, 16+evtFilter)
	subscribe := request(evtSubscribe, evtSubHead, fields{16: int(hb), 24: 5, 32: len(filter) + 2, 40: 1}, append(filter, "sp"...)...)
	b.ask(subscribe, cserr.OK, 24)
	b.ask(subscribe, cserr.Exist, 24)
	a.ask(publication(ha, "politics", "no"), cserr.OK, 32)
	id := a.ask(publication(ha, "sports", "yes"), cserr.OK, 32).u64(24)
	b.event(evtAvailable, cserr.OK)
	m := b.ask(request(evtFetch, 16, nil), cserr.OK, evtHead+evtPattern+6+evtSpare+3)
	if m.u64(48) != 9 || m.u64(328) != id || m.u64(344) != 5 || string(m.name(360)) != "me" || string(m[len(m)-3:]) != "yes" ||
		string(m[evtHead+evtPattern:][:6]) != "sports" {
		t.Errorf("% x", m)
	}
	a.ask(publication(ha, "sport", "1"), cserr.OK, 32)
	a.ask(publication(ha, "space", ""), cserr.OK, 32)
	b.event(evtAvailable, cserr.OK)
	b.ask(request(evtFetch, 16, nil), cserr.OK, evtHead+evtPattern+5+evtSpare+1)
	if len(l.to(l.events, b.id)) != 1 { // with 1.1.4 a program that dispatched all events got one
		t.Error("the next event is announced after the answer")
	}
	b.event(evtAvailable, cserr.OK)
	b.ask(request(evtUnsubscribe, 32, fields{16: int(hb), 24: 5}), cserr.OK, 24)
	b.ask(request(evtFetch, 16, nil), cserr.NotExist, evtHead)
	b.ask(request(evtClose, 24, fields{16: int(hb)}), cserr.OK, 24)
	b.ask(request(evtClose, 24, fields{16: int(hb)}), cserr.BadHandle, 24)
	a.ask(request(evtUnlink, 280, fields{16: "news"}), cserr.OK, 24)
	a.ask(request(evtUnlink, 280, fields{16: "news"}), cserr.NotExist, 24)
	bad := publication(ha, "x", "y")
	ne.PutUint32(bad[648:], 1<<31)
	a.ask(bad, cserr.InvalidParam, 32)
}

// sending is a message as the library sends it.
func sending(id uint32, size, at int, to string, f fields, data string) message {
	all := fields{16: to, at: 77, at + 16: len(data), at + 24: "me", at + 288: 2}
	for k, v := range f {
		all[k] = v
	}
	return request(id, size, all, []byte(data)...)
}

// In 1.1.4 a message to a name that does not exist ended all daemons, and a reply had nothing but its data.
func TestMessages(t *testing.T) {
	l := serve(t, "openais_msg")
	a, b := l.connect(0), l.connect(0)
	a.ask(sending(msgSendAsync, 600, 288, "nobody", nil, "x"), cserr.NotExist, 24)
	attributes := fields{16: 9, 24: "q", 288: 1, 304: 100, 312: 100, 320: 100, 328: 100, 336: int(time.Hour), 344: 3}
	id := int(b.ask(request(msgOpen, 360, attributes), cserr.OK, 32).u32(24))
	a.ask(request(msgOpen, 360, attributes), cserr.Busy, 32)

	get := func(timeout int64) message {
		return request(msgGet, 296, fields{16: "q", 280: id, 288: uint64(timeout)})
	}
	thread := l.connect(0)
	thread.ask(get(int64(time.Millisecond)), cserr.Timeout, 344)
	b.ask(request(msgCancel, 296, fields{16: "q", 280: id}), cserr.NotExist, 24)
	l.host.Request(thread.id, get(math.MaxInt64))
	b.ask(request(msgCancel, 296, fields{16: "q", 280: id}), cserr.OK, 24)
	thread.answer(cserr.Interrupt, 344)

	l.host.Request(thread.id, get(math.MaxInt64))
	asker := l.connect(0)
	l.host.Request(asker.id, sending(msgSendReceive, 600, 296, "q", fields{280: uint64(math.MaxInt64)}, "question"))
	m := thread.answer(cserr.OK, 352)
	if string(m[344:]) != "question" || m.u32(40) != 77 || string(m.name(64)) != "me" || m.u32(328) != 2 {
		t.Errorf("% x", m)
	}
	b.event(msgReceived, cserr.OK)
	reply := sending(msgReply, 336, 16, "", fields{320: m.u64(32)}, "answer")
	b.ask(reply, cserr.OK, 24)
	if m := asker.answer(cserr.OK, 342); string(m[336:]) != "answer" || m.u32(32) != 77 {
		t.Errorf("% x", m)
	}
	b.ask(reply, cserr.NotExist, 24)

	group := func(id uint32, queue string, want cserr.Error) {
		t.Helper()
		a.ask(request(id, 544, fields{16: "g", 280: queue}), want, 24)
	}
	a.ask(request(msgGroupCreate, 288, fields{16: "g", 280: 4}), cserr.OK, 24)
	b.ask(request(msgTrack, 296, fields{16: "g", 280: trackChanges}), cserr.OK, msgTrackBy)
	group(msgGroupInsert, "q", cserr.OK)
	group(msgGroupInsert, "none", cserr.NotExist)
	if m := b.event(msgTracked, cserr.OK); m.u32(296) != 1 || string(m.name(msgTrackBy)) != "q" || m.u32(msgTrackBy+264) != 2 {
		t.Errorf("% x", m)
	}
	if m := a.ask(request(msgTrack, 296, fields{16: "g", 280: trackCurrent, 288: 1}), cserr.OK, msgTrackBy+msgItem); string(m.name(msgTrackBy)) != "q" {
		t.Errorf("% x", m)
	}
	a.ask(sending(msgSendAsync, 600, 288, "g", fields{280: 6, 592: 1, 304: msg.MaxMessage + 1}, ""), cserr.OK, 24)
	if m := a.event(msgDelivered, cserr.TooBig); m.u64(24) != 6 {
		t.Errorf("% x", m)
	}
	a.ask(sending(msgSendAsync, 600, 288, "g", fields{280: 5, 592: 1}, "to all"), cserr.OK, 24)
	if m := a.event(msgDelivered, cserr.OK); m.u64(24) != 5 {
		t.Errorf("% x", m)
	}
	if m := a.ask(request(msgStatus, 280, fields{16: "q"}), cserr.OK, 144); m.u64(96) != 100 || m.u64(104) != 6 || m.u32(112) != 1 {
		t.Errorf("% x", m)
	}
	thread.ask(get(0), cserr.OK, 350)
	a.ask(request(msgGroupDelete, 280, fields{16: "g"}), cserr.OK, 24)
	b.event(msgReceived, cserr.OK)
	b.event(msgTracked, cserr.NotExist)

	a.ask(sending(msgSend, 592, 288, "q", nil, "early"), cserr.OK, 24)
	b.event(msgReceived, cserr.OK)
	b.ask(request(msgClose, 288, fields{16: "q", 280: id}), cserr.OK, 24)
	thread.ask(get(0), cserr.BadHandle, 344)
	a.ask(request(msgOpen, 360, attributes), cserr.OK, 32)
	a.event(msgReceived, cserr.OK) // of a message that was there before
}
