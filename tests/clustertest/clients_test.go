package clustertest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cfg"
	"github.com/corosync-go/corosync/libcorosync-go/clm"
	"github.com/corosync-go/corosync/libcorosync-go/cpg"
	"github.com/corosync-go/corosync/libcorosync-go/kv"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
	"github.com/corosync-go/corosync/libcorosync-go/msg"
	"github.com/corosync-go/corosync/libcorosync-go/quorum"
	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/clustertest"
)

func quorate(n *clustertest.Node) (bool, error) {
	client, err := quorum.Dial(n.Context(), quorum.Options{})
	if err != nil {
		return false, err
	}
	defer func() { _ = client.Close() }()
	return client.Quorate(n.Context())
}

func TestMulticast(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Options{Nodes: 5})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var sender uint32
	var size int
	join := func(id int) *cpg.Client {
		client, err := cpg.Dial(c.Node(id).Context(), cpg.Options{Callbacks: cpg.Callbacks{
			Deliver: func(_ []byte, node, _ uint32, message []byte) { sender, size = node, len(message); cancel() },
		}})
		expect(t, err, nil)
		t.Cleanup(func() { _ = client.Close(ctx) })
		expect(t, client.Join(ctx, []byte("group")), nil)
		return client
	}
	receiver := join(1)
	await.Eventually(t, time.Minute, await.True("the receiver has joined", func() bool {
		members, _ := receiver.Members(ctx, []byte("group"))
		return len(members) == 1
	}))
	expect(t, join(5).Send(ctx, make([]byte, 2<<20)), nil)
	if err := receiver.Run(ctx); sender != 5 || size != 2<<20 {
		t.Errorf("%d bytes from node %d, %v", size, sender, err)
	}
}

func TestKeyValueService(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Options{Services: []string{kv.Name}})
	dial := func(id int) *kv.Client {
		client, err := kv.Dial(c.Node(id).Context())
		expect(t, err, nil)
		t.Cleanup(func() { _ = client.Close() })
		return client
	}
	ctx := c.Node(1).Context()
	_, err := dial(1).Put(ctx, "colour", []byte("blue"))
	expect(t, err, nil)
	c.Node(1).Crash()
	c.Node(2).Crash()
	c.Node(3).Restart()
	c.Node(2).Restart()
	c.Wait()
	client := dial(2)
	if entry, err := client.Get(ctx, "colour"); err != nil || string(entry.Value) != "blue" {
		t.Errorf("%+v, %v", entry, err)
	}
	session, err := client.NewSession(ctx) // connects to node 2, although ctx is that of node 1
	expect(t, err, nil)
	expect(t, session.Close(), nil)
}

func TestLoss(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Options{})
	c.Degrade(1, 0)
	await.Eventually(t, time.Minute, await.True("quorum is lost", func() bool {
		ok, err := quorate(c.Node(1))
		return !ok && err == nil
	}))
	c.Heal()
	c.Wait()
	if ok, err := quorate(c.Node(1)); !ok {
		t.Errorf("no quorum after Heal: %v", err)
	}
}

func TestReloadAndKillByAClient(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, serving(newJournal))
	ctx := c.Node(1).Context()
	admin, err := cfg.Dial(ctx, cfg.Options{})
	expect(t, err, nil)
	defer func() { _ = admin.Close() }()
	expect(t, errors.Join(admin.Reload(ctx), admin.KillNode(ctx, 3, "test")), nil)
	await.Eventually(t, time.Minute, await.True("node 3 is down", func() bool {
		_, err := quorate(c.Node(3))
		return errors.Is(err, quorum.ErrNotRunning)
	}))
	c.Node(3).Restart()
	c.Wait()
	extend(t, c.Node(3), "a")
}

// The context of a node that is down shows whether a later connection follows it instead of the client's node.
func TestClientsStayWithTheirNode(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, clustertest.Options{
		Services: []string{"openais_lck", "openais_msg", "openais_clm", "openais_ckpt", "openais_evt", "openais_tmr"},
	})
	here, down := c.Node(1).Context(), c.Node(3).Context()
	locks := lck.New()
	defer func() { _ = locks.Close() }()
	lock := func(ctx context.Context) (l *lck.Lock) {
		await.Eventually(t, time.Minute, func() (err error) {
			l, err = locks.TryLock(ctx, "job", lck.Exclusive)
			return err
		})
		return l
	}
	first := lock(here)
	if c.Node(1).Restart(); first.Valid() {
		t.Error("a lock has survived the crash of its node")
	}
	c.Wait()
	c.Node(3).Crash()
	c.Wait()
	if second := lock(down); second.Token() <= first.Token() {
		t.Errorf("token %d follows %d", second.Token(), first.Token())
	}

	queues, err := msg.Dial(here)
	expect(t, err, nil)
	defer func() { _ = queues.Close() }()
	queue, err := queues.Create(down, "jobs", msg.Attributes{})
	expect(t, err, nil)
	short, cancel := context.WithTimeout(down, 100*time.Millisecond)
	defer cancel()
	_, err = queue.Receive(short) // waits on a second connection
	expect(t, err, context.DeadlineExceeded)

	members, err := clm.Dial(here)
	expect(t, err, nil)
	defer func() { _ = members.Close() }()
	if node, err := members.Node(here, 2); err != nil || node.Name != "192.0.2.2" {
		t.Errorf("%+v, %v", node, err)
	}
}
