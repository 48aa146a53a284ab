package egress

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem"
)

// bulkLoad keeps the send queues of some members long, on links of limited speed.
type bulkLoad struct {
	transport   string
	nodes, mbit int
	size        int
	senders     []int
	// window, unless 0, is the number of messages that a sender has under way.
	window int
}

// run returns the median time of a request from the first member and its response from the second, and the share of a link that
// the slowest sender has used.
func (l bulkLoad) run(t *testing.T) (roundTrip time.Duration, share float64) {
	link := simnet.Bottleneck{Rate: l.mbit * megabit, Limit: l.mbit * megabit / 50}
	r := newRing(t, ringOptions{transport: l.transport, nodes: l.nodes, prepare: func(h *simnet.Host) { h.SetBottlenecks(link, link) }})
	send := func(from int, flow totem.Flow, msg []byte) error {
		return r.members[from].MulticastFlow(flow, "a", totem.Agreed, [][]byte{msg})
	}
	small := func(from int, text string) {
		if err := send(from, totem.Flow{Group: "small", PID: 1}, []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	var sent, received [8]int
	var trips []time.Duration
	asked, bulk := r.world.Now(), make([]byte, l.size)
	r.members[1].onDeliver = func(from totem.NodeID, msg []byte) {
		if string(msg) == "request" {
			small(1, "response")
		} else if len(msg) == l.size {
			received[from-1]++
		}
	}
	r.members[0].onDeliver = func(_ totem.NodeID, msg []byte) {
		if string(msg) == "response" {
			trips = append(trips, r.world.Now().Sub(asked))
		}
	}
	flood := func(d time.Duration) {
		for end := r.world.Now().Add(d); r.world.Now() < end; r.world.RunFor(500 * time.Microsecond) {
			for _, i := range l.senders {
				for r.members[i].Usage() < 60 && (l.window == 0 || sent[i]-received[i] < l.window) && send(i, totem.Flow{Group: "bulk", PID: 2}, bulk) == nil {
					sent[i]++
				}
			}
		}
	}
	const requests, interval = 15, 97 * time.Millisecond
	flood(2 * time.Second)
	before := received
	for range requests {
		asked = r.world.Now()
		small(0, "request")
		flood(interval)
	}
	if len(trips) < requests {
		t.Fatalf("%d of %d requests had a response within %v", len(trips), requests, interval)
	}
	share = 1
	for _, i := range l.senders {
		bytes := (received[i] - before[i]) * l.size * (len(r.members) - 1)
		share = min(share, float64(bytes)/(requests*interval).Seconds()/float64(link.Rate))
	}
	slices.Sort(trips)
	return trips[requests/2], share
}

func TestBulkDoesNotDelaySmallMessages(t *testing.T) {
	for _, c := range []struct {
		bulkLoad
		share float64
	}{
		{bulkLoad{"knet", 3, 100, 100_000, []int{0}, 0}, 0.8},
		{bulkLoad{"knet", 3, 100, 100_000, []int{2}, 0}, 0.8},
		{bulkLoad{"knet", 3, 100, 200, []int{1}, 0}, 0.8},
		{bulkLoad{"knet", 3, 100, 1 << 20, []int{0}, 0}, 0.8},
		{bulkLoad{"knet", 3, 100, 300_000, []int{0}, 1}, 0.7},
		{bulkLoad{"knet", 3, 100, 100_000, []int{0, 1, 2}, 0}, 0.33},
		{bulkLoad{"knet", 5, 100, 100_000, []int{0}, 0}, 0.8},
		{bulkLoad{"knet", 5, 100, 3000, []int{0}, 0}, 0.8},
		{bulkLoad{"knet", 5, 100, 1 << 20, []int{2}, 0}, 0.8},
		{bulkLoad{"udpu", 3, 100, 1 << 20, []int{0}, 0}, 0.7},
	} {
		t.Run(fmt.Sprint(c.bulkLoad), func(t *testing.T) {
			t.Parallel()
			roundTrip, share := c.run(t)
			t.Logf("round trip %v, %.0f %% of the link", roundTrip, 100*share)
			if roundTrip >= 30*time.Millisecond || share < c.share {
				t.Errorf("want less than 30 ms, and %.0f %% of the link", 100*c.share)
			}
		})
	}
}
