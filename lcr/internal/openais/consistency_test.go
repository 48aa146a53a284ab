package openais

import (
	"math"
	"testing"

	"github.com/corosync-go/corosync/lcr/internal/saf/evt"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// A snapshot may be older than the state that it replaces. The changes that follow it deliver no event twice.
func TestEventsAreNotReplayed(t *testing.T) {
	l := serve(t, "openais_evt")
	p := l.connect(0)
	handle := p.ask(request(evtOpen, 312, fields{16: 7, 24: "news"}), cserr.OK, 32).u32(24)
	p.ask(request(evtSubscribe, evtSubHead, fields{16: int(handle), 24: 5}), cserr.OK, 24)
	l.host.server.Do(func() {
		c, state := l.host.clients[p.id], l.host.server.Service
		own, by := c.own.(*evtClient), component.Client{Node: 2, Number: 1}
		channel := parseEvt(state.Change(by, evt.Request{Op: evt.Open, Name: []byte("news")}.Append())).ID
		publish := func(data string, retention int64) {
			state.Change(by, evt.Request{Op: evt.Publish, ID: channel, Event: &evt.Event{Data: []byte(data), Retention: retention}}.Append())
		}
		older, err := state.Save()
		publish("a", 0)
		publish("b", math.MaxInt64)
		if err != nil || state.Load(older) != nil {
			t.Error("cannot restore the state", err)
		}
		publish("a", 0)
		publish("b", math.MaxInt64)
		publish("c", 0)
		own.box.Renew()
		got := ""
		for d, ok := own.box.Take(); ok; d, ok = own.box.Take() {
			got += string(d.Event.Data) + ","
		}
		if want := "a,b,,c,"; got != want { // the notice of the gap has no data
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// A message that is taken for a receiver who has gone, or that a receiver gives back, returns to the head of its queue.
func TestMessageInFlightIsNotLost(t *testing.T) {
	l := serve(t, "openais_msg")
	owner := l.connect(0)
	id := int(owner.ask(request(msgOpen, 360, fields{24: "q", 288: 1, 320: 100, 344: 1}), cserr.OK, 32).u32(24))
	about := func(number uint32) message {
		return request(number, 296, fields{16: "q", 280: id, 288: uint64(math.MaxInt64)})
	}
	for _, data := range []string{"1", "2"} {
		owner.ask(sending(msgSend, 592, 288, "q", nil, data), cserr.OK, 24)
	}
	gone, peeker, getter := l.connect(0), l.connect(0), l.connect(0)
	serve := func(p program, r message) { l.host.service.request(l.host.clients[p.id], r) }
	expect := func(p program, want string) {
		t.Helper()
		if got := string(p.answer(cserr.OK, 345)[344:]); got != want {
			t.Errorf("got message %q, want %q", got, want)
		}
	}
	l.host.server.Do(func() { // no change is applied meanwhile
		serve(gone, about(msgGet))
		l.host.service.gone(l.host.clients[gone.id])
		serve(peeker, about(msgPeek))
		serve(getter, about(msgGet))
	})
	expect(peeker, "1")
	expect(getter, "1")
	owner.ask(about(msgReturn), cserr.OK, 24)
	owner.ask(about(msgReturn), cserr.NotExist, 24)

	l.host.server.Do(func() {
		serve(getter, about(msgGet))
		serve(owner, about(msgClose))
	})
	expect(getter, "1")
	owner.answer(cserr.OK, 24)
}
