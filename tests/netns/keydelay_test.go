//go:build system

package netns

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/history"
)

// Our node needs the token to confirm its large messages. The C nodes change the key before they pass that token on.
func TestKeyChangeBehindUnconfirmedMessages(t *testing.T) {
	t.Parallel()
	// TestKnetKeyChange explains the short interval.
	const pings = "interface {\nlinknumber: 0\nknet_ping_interval: 100\nknet_ping_timeout: 3000\n}\n"
	c := New(t, Options{
		Nodes: 3, Transport: Knet, TokenMS: 5000, Daemons: ringOf(t, "gcc"), Totem: encrypt("aes256", "sha256", oldKey), TotemText: pings,
	})
	c.Shape(1, fault.Fault{Kind: fault.Delay, Delay: 10 * time.Millisecond})
	ring := c.UpAndFormed(patience)
	recs := c.RecordAll(Load{Size: "2000:3000", Rate: 40})
	for _, key := range []string{newKey, oldKey} {
		recs[0].WaitDelivered(100, patience)
		c.rewrite(func(o *Options) { o.Totem = encrypt("aes256", "sha256", key) })
	}
	if now := c.WaitRing(patience); now != ring {
		t.Errorf("ring %s, was %s", now, ring)
	}
	c.Settle(patience)
	c.Judge(history.Options{})
}
