//go:build cluster

package access

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
	"github.com/corosync-go/corosync/libcorosync-go/view"
	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestLimits(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	keys := dial(u, u.connectCmap)
	connect := func(size int) error {
		_, err := tryDial(u, func() (*qbipc.Client, error) { return qbipc.Dial(ctx, "cmap", size) })
		return err
	}
	if connect(3<<20) == nil {
		t.Error("a connection got more shared memory than the libraries ask for")
	}
	for name, limit := range map[string]struct {
		most int
		take func() error
	}{
		"iterators":           {4, func() error { _, err := keys.Iterate(ctx, ""); return err }},
		"trackers":            {8, func() error { _, err := keys.Track(ctx, "abc", cmap.Added, func(cmap.Notification) {}); return err }},
		"further connections": {31, func() error { return connect(1 << 14) }},
	} {
		for range limit.most {
			await.Eventually(t, time.Minute, limit.take)
		}
		if limit.take() == nil {
			t.Errorf("more than %d %s", limit.most, name)
		}
	}
	other := newUser(t)
	dial(other, other.connectCmap)
}

func TestQueriesAreRateLimited(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	nodes := dial(u, func() (*view.Client, error) { return view.Dial(ctx, nil) })
	start := time.Now()
	for range 16 {
		_, err := nodes.Ask(ctx, "totem.*")
		harness.Must(t, err)
	}
	if took := time.Since(start); took < 200*time.Millisecond {
		t.Errorf("16 queries took %v", took)
	}
}

func TestClientThatDoesNotReadIsDisconnected(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	keys := dial(u, u.connectCmap)
	_, err := keys.Track(ctx, "totem.cluster_uuid", cmap.Modified, func(cmap.Notification) {})
	harness.Must(t, err)
	for i := range 400 {
		harness.Must(t, cmap.Set(ctx, u.root, "totem.cluster_uuid", fmt.Sprintf("%15000d", i)))
	}
	awaitDisconnect(t, keys)
}

func awaitDisconnect(t *testing.T, keys *cmap.Client) {
	t.Helper()
	await.Eventually(t, 30*time.Second, await.True("the client is disconnected", func() bool {
		_, err := keys.Get(t.Context(), "totem.version")
		return errors.Is(err, conn.ErrNotRunning)
	}))
}

func TestChangeOfAccessDisconnects(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	full := fmt.Sprint("uidgid.gid.", u.uid)
	harness.Must(t, cmap.Set(ctx, u.root, full, uint8(1)))
	keys := dial(u, u.connectCmap)
	harness.Must(t, cmap.Set(ctx, keys, counterKey, uint8(1))) // full access wins

	harness.Must(t, u.root.Delete(ctx, full))
	awaitDisconnect(t, keys)
	keys = dial(u, u.connectCmap)
	onenode.Want(t, cmap.Set(ctx, keys, full, uint8(1)), cserr.Access)

	harness.Must(t, u.root.Delete(ctx, fmt.Sprint("uidgid.read_only.uid.", u.uid)))
	awaitDisconnect(t, keys)
	_, err := tryDial(u, u.connectCmap)
	onenode.Want(t, err, cserr.Access)
}
