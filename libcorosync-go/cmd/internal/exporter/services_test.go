package exporter

import (
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmap"
)

func TestServiceMetrics(t *testing.T) {
	d := node2(t)
	d.Keys["stats.components.kv.state"], d.Keys["stats.components.kv.failure"] = cmap.Of("failed"), cmap.Of("keeps exiting")
	for _, name := range []string{"restarts", "commit_us", "lease_ms", "of_a_later_release"} {
		d.Keys["stats.components.kv."+name] = cmap.Of(uint64(1500))
	}
	_, scrape := serve(d.Services(), time.Minute)
	for _, want := range []string{
		`state{service="kv",state="failed"} 1`, `state{service="kv",state="running"} 0`, `restarts_total{service="kv"} 1500`,
		`commit_seconds{service="kv"} 0.0015`, `lease_seconds{service="kv"} 1.5`,
	} {
		if !strings.Contains(scrape(), "\ncorosync_service_"+want+"\n") {
			t.Errorf("no %s", want)
		}
	}
}
