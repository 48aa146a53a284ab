//go:build cluster

package contracts

import (
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/clm"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/evt"
	"github.com/corosync-go/corosync/libcorosync-go/msg"
	"github.com/corosync-go/corosync/tests/netns"
)

// Clients on a node that was cut off learn what they have missed, and which of their handles are gone.
func TestPartition(t *testing.T) {
	switch role() {
	case "minority":
		minority(t)
	case "majority":
		majority(t)
	default:
		c := newCluster(t, 3, "clm", "evt", "msg")
		client := c.act(1, "minority")
		client.at("isolate", c.isolate)
		var other *actor
		client.at("heal", func() {
			other = c.act(2, "majority")
			other.reach("hold")
			c.heal()
		})
		client.at("replace", func() { c.Node(1).Exec(c.cfgtool, "--replace", "openais_evt", netns.BuildGo(t, runner)) })
		client.succeeds()
		other.resume()
		other.succeeds()
	}
}

func minority(t *testing.T) {
	ctx := testContext(t)
	subscribe := func(name string) (*evt.Channel, chan evt.Event, chan error) {
		client, events, ended := must(evt.Dial(ctx)), make(chan evt.Event, 10), make(chan error, 1)
		channel := must(client.Open(ctx, name))
		must(channel.Subscribe(ctx, func(e evt.Event) { events <- e }))
		go func() { ended <- client.Run(ctx) }()
		return channel, events, ended
	}
	news, events, _ := subscribe("news")
	_, _, removedEnded := subscribe("removed")
	publisher := must(must(evt.Dial(ctx)).Open(ctx, "removed"))
	expect := func(want string) {
		t.Helper()
		if e := next(t, want, events); string(e.Data) != want && (want != "gap" || e.ID != evt.Lost) {
			t.Fatalf("got %+v, want %q", e, want)
		}
	}
	must(news.Publish(ctx, evt.Event{Data: []byte("before"), Retention: time.Hour}))
	expect("before")

	members, views := must(clm.Dial(ctx)), make(chan clm.View, 100)
	check(t, members.Track(ctx, func(v clm.View) { views <- v }))
	go func() { _ = members.Run(ctx) }()

	queues := must(msg.Dial(ctx))
	create := func(name string, messages ...string) *msg.Queue {
		q := must(queues.Create(ctx, name, msg.Attributes{Persistent: true}))
		for _, data := range messages {
			check(t, queues.Send(ctx, name, msg.Message{Data: []byte(data), Priority: 3}))
		}
		return q
	}
	kept, failedOver, taken := create("kept", "job", "job"), create("failed over", "unfinished"), create("taken")
	job, unfinished := must(kept.Peek(ctx)), must(failedOver.Peek(ctx))
	waited := make(chan error, 1)
	go func() { waited <- failure(taken.Receive(ctx)) }()

	step(t, "isolate")
	eventually(t, "refusal", func() error { return failsWith(failure(members.View(ctx)), cserr.TryAgain) })
	step(t, "heal")

	expect("gap")
	expect("retained")
	wantError(t, next(t, "the end of Run", removedEnded), evt.ErrNotRunning)
	eventually(t, "removed channel", func() error { return failsWith(failure(publisher.Publish(ctx, evt.Event{})), cserr.BadHandle) })
	for self := func(n clm.Node) bool { return n.ID == 1 }; !slices.ContainsFunc(next(t, "a view without this node", views).Left, self); {
		t.Log("a view from before the partition")
	}

	wantError(t, next(t, "the end of Receive", waited), cserr.BadHandle)
	wantError(t, failedOver.Acknowledge(ctx, unfinished), cserr.BadHandle)
	for range 2 {
		check(t, kept.Acknowledge(ctx, job))
	}
	for _, want := range []string{"urgent", "job"} {
		if m := must(kept.Receive(ctx)); string(m.Data) != want || m.WantsReply() {
			t.Errorf("received %+v, want %q", m, want)
		}
	}

	step(t, "replace") // which is no gap
	must(news.Publish(ctx, evt.Event{Data: []byte("after")}))
	expect("after")
}

func majority(t *testing.T) {
	ctx := testContext(t)
	channels, queues := must(evt.Dial(ctx)), must(msg.Dial(ctx))
	eventually(t, "unlink", func() error { return channels.Unlink(ctx, "removed") })
	news := must(channels.Open(ctx, "news"))
	must(news.Publish(ctx, evt.Event{Data: []byte("missed")}))
	must(news.Publish(ctx, evt.Event{Data: []byte("retained"), Retention: time.Hour}))

	eventually(t, "open", func() error { return failure(queues.Open(ctx, "taken")) })
	check(t, queues.Send(ctx, "kept", msg.Message{Data: []byte("urgent")}))
	failedOver := must(queues.Open(ctx, "failed over"))
	m := must(failedOver.Peek(ctx))
	check(t, failedOver.Acknowledge(ctx, m))
	if s := must(queues.Status(ctx, "failed over")); string(m.Data) != "unfinished" || s.Messages != 0 {
		t.Errorf("got %q, and %d messages are left", m.Data, s.Messages)
	}
	step(t, "hold") // keeps the queues open
}
