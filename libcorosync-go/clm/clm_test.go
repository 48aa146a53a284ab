package clm_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/clm"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/tests/netns"
)

func Test(t *testing.T) {
	if ok, why := netns.Supported(); !ok {
		t.Skip(why)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	c, err := clm.Dial(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	v, err := c.View(ctx)
	if err != nil || v.Number == 0 || len(v.Members) != 1 || len(v.Left) != 0 {
		t.Fatalf("%+v %v", v, err)
	}
	n, err := c.Node(ctx, 1)
	if err != nil || n != v.Members[0] || n.Name != "127.0.0.1" || n.Since == 0 || n.Since > v.Number || time.Since(n.Boot) < 0 {
		t.Errorf("%+v %v, want %+v", n, err, v.Members[0])
	}
	if _, err := c.Node(ctx, 7); !errors.Is(err, cserr.NotExist) || err.Error() != "clm: get node 7: not a cluster member" {
		t.Error(err)
	}
}
