//go:build cluster

package contracts

import (
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/msg"
	"github.com/corosync-go/corosync/tests/netns"
	"github.com/corosync-go/corosync/tests/release"
)

// A C client catches up with its callbacks after a partition. Then its node fails with a message unacknowledged.
func TestQueuesInC(t *testing.T) {
	if role() == "" {
		program := compile(t, "testdata/queues.c", "SaMsg")
		c := newCluster(t, 3, "msg")
		client := c.start(c.Node(1).Command(program...))
		var other *actor
		client.at("partition", func() {
			c.isolate()
			other = c.act(2, "majority")
			other.reach("take over")
			c.heal()
		})
		client.reach("fail")
		c.Node(1).PowerOff()
		_ = client.in.Close()
		_ = client.cmd.Wait() // it has failed with its node
		other.resume()
		other.succeeds()
		return
	}
	ctx := testContext(t)
	queues := must(msg.Dial(ctx))
	eventually(t, "open", func() error { return failure(queues.Open(ctx, "taken")) })
	check(t, queues.Remove(ctx, "group", "taken"))
	check(t, queues.Insert(ctx, "group", "jobs"))
	for _, data := range []string{"second", "third"} {
		check(t, queues.Send(ctx, "jobs", msg.Message{Data: []byte(data)}))
	}
	step(t, "take over")
	var jobs *msg.Queue
	eventually(t, "take over", func() (err error) {
		jobs, err = queues.Open(ctx, "jobs")
		return err
	})
	for _, want := range []string{"second", "third"} {
		m := must(jobs.Peek(ctx))
		if check(t, jobs.Acknowledge(ctx, m)); string(m.Data) != want {
			t.Errorf("got %q, want %q", m.Data, want)
		}
	}
}

// Acknowledged receive is refused on all nodes while one runs the last release, and works once that is replaced.
func TestAcknowledgeBesideRelease(t *testing.T) {
	if role() == "" {
		old := release.Program(t, release.Second, runner)
		c := newCluster(t, 2)
		c.Node(1).Exec(c.cfgtool, "--load", "openais_msg", old)
		c.Node(2).Exec(c.cfgtool, "--load", "openais_msg", netns.BuildGo(t, runner))
		clients := []*actor{c.act(1, "old"), c.act(2, "new")}
		for _, client := range clients {
			client.reach("upgrade")
		}
		c.Node(1).Exec(c.cfgtool, "--replace", "openais_msg", netns.BuildGo(t, runner))
		for _, client := range clients {
			client.resume()
			client.succeeds()
		}
		return
	}
	ctx := testContext(t)
	queues := must(msg.Dial(ctx))
	q := must(queues.Create(ctx, role(), msg.Attributes{}))
	check(t, queues.Send(ctx, role(), msg.Message{Data: []byte("job")}))
	wantError(t, failure(q.Peek(ctx)), cserr.NotSupported)
	wantError(t, q.Acknowledge(ctx, msg.Message{}), cserr.InvalidParam)
	step(t, "upgrade")
	var m msg.Message
	eventually(t, "peek", func() (err error) {
		m, err = q.Peek(ctx)
		return err
	})
	check(t, q.Acknowledge(ctx, m))
	if s := must(queues.Status(ctx, role())); string(m.Data) != "job" || s.Messages != 0 {
		t.Errorf("got %q, and %d messages are left", m.Data, s.Messages)
	}
}

// A message that waits in a queue is announced to a dispatching thread only once the open call has stored the handle.
func TestReceiveCallbackFollowsOpen(t *testing.T) {
	program := compile(t, "testdata/reopen.c", "SaMsg")
	newCluster(t, 1, "msg").Node(1).Exec(program...)
}
