//go:build cluster

package access

import (
	"fmt"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/view"
	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestSecretsAreHidden(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	keys := dial(u, u.connectCmap)
	var tracked string
	_, err := keys.Track(ctx, "", cmap.Added|cmap.Modified|cmap.Prefix, func(n cmap.Notification) { tracked += n.Key + string(n.New.Data) })
	harness.Must(t, err)
	for _, key := range []string{
		"totem.Key", "totem.interface.0.key", "service.password", "quorum.device.heuristics.exec_db", "app.token", "config.reload_error_message",
	} {
		harness.Must(t, cmap.Set(ctx, u.root, key, "MARKER"))
		_, err := keys.Get(ctx, key)
		onenode.Want(t, err, cserr.Access)
	}
	harness.Must(t, cmap.Set(ctx, u.root, "totem.cluster_uuid", fmt.Sprint("PUBLIC", u.uid)))
	for !strings.Contains(tracked, "PUBLIC") {
		harness.Must(t, keys.Dispatch(ctx, conn.One))
	}
	nodes := dial(u, func() (*view.Client, error) { return view.Dial(ctx, nil) })
	views, err := nodes.Ask(ctx, "totem.*", "quorum.*")
	harness.Must(t, err)
	for way, text := range map[string]string{"tracking": tracked, "iteration": fmt.Sprint(dump(t, keys)), "view": fmt.Sprint(views)} {
		if strings.Contains(text, "MARKER") || !strings.Contains(text, "PUBLIC") {
			t.Errorf("%s shows %s", way, text)
		}
	}
	for _, pattern := range []string{"*", "service.*", "census"} {
		_, err := nodes.Ask(ctx, pattern)
		onenode.Want(t, err, cserr.Access)
	}
}

func TestServiceShowsOnlyItsSummary(t *testing.T) {
	u, ctx := newUser(t), onenode.Context(t)
	c := dial(u, func() (*component.Conn, error) { return component.Dial(ctx, "openais_ckpt", component.Options{}) })
	_, err := c.Change(ctx, make([]byte, 1<<20))
	onenode.Want(t, err, component.ErrAccess)
	_, err = c.Ask(ctx, []byte("question"))
	onenode.Want(t, err, component.ErrAccess)
	onenode.Want(t, c.Force(ctx), component.ErrAccess)
	_, err = c.Ask(ctx, nil)
	harness.Must(t, err)
	if status, err := c.Status(ctx); !strings.Contains(status, "changes 0\n") {
		t.Errorf("status %q, %v", status, err)
	}
}
