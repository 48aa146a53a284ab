package view

import (
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// No time passes here, so each response could be the previous one.
func TestResponseFollowsMutes(t *testing.T) {
	const key = ipcmsg.MutePrefix + "late"
	c := newCluster(t)
	db := c.Node(1).DB
	for _, step := range []struct {
		change func() error
		want   string
	}{
		{func() error { return nil }, ""},
		{func() error { return db.SetUint64(key, 5) }, "5"},
		{func() error { return db.SetUint64(key, 0) }, "0"},
		{func() error { return db.Delete(key) }, ""},
	} {
		if err := step.change(); err != nil {
			t.Fatal(err)
		}
		views, res := ask(t, c, 1, ipcmsg.MutePrefix+"*", true)
		if len(views) != 3 || views[0].Keys[key] != step.want {
			t.Errorf("want %q, got %+v: %v", step.want, views, res)
		}
	}
}
