package exporter

import (
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
)

func TestUpgradePending(t *testing.T) {
	for _, tc := range []struct {
		keys map[string]string
		want string
	}{
		{map[string]string{"pending": "corosync kv"}, "1"},
		{map[string]string{"pending": "", "status": "failed: no such file"}, "0"},
		{map[string]string{"status": "failed: no such file"}, "1"}, // release 06049e7
		{map[string]string{"status": "done: process 7"}, "0"},
	} {
		d := node2(t)
		for key, value := range tc.keys {
			d.Keys["runtime.replace."+key] = cmap.Of(value)
		}
		_, scrape := serve(d.Services(), time.Minute)
		if !strings.Contains(scrape(), "\ncorosync_upgrade_pending "+tc.want+"\n") {
			t.Errorf("%v: the metric is not %s", tc.keys, tc.want)
		}
	}
}
