package sim

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// Beside C nodes only the token confirms a large message, so under steady load one always waits for that.
func TestAdministrationWhileMessagesAwaitReceipts(t *testing.T) {
	t.Parallel()
	p := Plan{
		Nodes: 3, Transport: "knet", Key: 1, ColdStart: true, CRules: []int{1, 3},
		Calm: simnet.Conditions{Delay: 20 * time.Millisecond}, TokenMs: []int{1000},
	}
	r := rotation{New(1, p, Options{LogLevel: -1}), t}
	r.Start()
	r.expectKey(1)
	r.startTraffic(faults.Traffic{Size: 2000, Interval: 30 * time.Millisecond})
	r.run(time.Second)

	rings, h := r.configurations, r.hosts[1]
	old := h.proc
	if old.replace(2 * replacePatience); !r.runUntil(3*time.Second, func() bool { return h.proc != old }) {
		t.Error("the node refuses a live upgrade")
	}
	r.files.Key = 2
	r.write()
	r.reloadFrom(h)
	if r.expectKey(2); r.configurations != rings {
		t.Error("the membership changed")
	}
	r.Heal()
	r.Settle()
	for _, v := range r.Judge().Violations {
		t.Error(v)
	}
}
