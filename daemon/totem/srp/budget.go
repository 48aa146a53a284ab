package srp

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// budget limits the bytes of new messages in one visit, so that the token and the messages of other nodes meet only short queues.
//
// Frames are too coarse for that: 17 of knet's occupy a link of 100 Mbit/s for 90 ms per receiver. The budget follows what the path
// carries in the target time, and at most doubles, as in FAST TCP (Wei et al., IEEE/ACM ToN 14(6), 2006).
// It shrinks only if the best of the recent delays exceeds the target, as in CoDel (RFC 8289), so a lost token changes nothing.
//
// Smaller bursts do not cure jitter or a busy host, and would only starve the senders. So the target is at least twice the noise,
// which is the delay that light traffic has too.
type budget struct {
	limit int // 0 is none
	least int // for this visit, by tuning.LeastRate

	// A token that goes first waits behind a burst only in the next rotation, so a burst is judged by two.
	sent, sentBefore int           // in the last visit, and the one before
	rotation         time.Duration // between these

	slow    int // bursts in a row that exceeded the target
	carried int // the most that one of those would have carried within it

	received int // since the last visit
	load     int // the largest burst of any node, which fades by half per visit

	noise  time.Duration
	recent [3]time.Duration // the delays of the last visits, or 0 for one that was not light
}

func (b *budget) left() int {
	if b.limit == 0 {
		return math.MaxInt
	}
	return max(b.limit, b.least) - b.sent
}

// frames returns how many of a size a visit may send.
func (b budget) frames(size int) int { return max(cmp.Or(b.limit, math.MaxInt)/max(size, 1), 1) }

// spent is true if the rest is not worth a frame.
func (b *budget) spent() bool { return b.left() < usualFrame }

// light reports whether no node has recently sent more than it always may.
func (b *budget) light() bool { return b.load <= tuning.LeastBurst+usualFrame }

// retransmitting counts as a load. Retransmissions are not charged to the budget, and their delay must not pass for noise.
func (b *budget) retransmitting() { b.load = max(b.load, tuning.HeavyBurst) }

// visit begins a visit after a rotation, which is 0 if it was not measured. quick says that another node sends only a few messages.
func (b *budget) visit(c *Config, rotation time.Duration, estimate *pathmon.Rotation, senders int, quick bool) {
	if b.limit == 0 {
		b.limit = tuning.HeavyBurst
	}
	others := b.received / max(senders, 1)
	if rotation > 0 {
		delay := max(rotation, b.rotation)
		b.measureNoise(delay)
		burst := max(b.sentBefore, others) // all senders judge the same one, and so get equal shares
		carries := func(target, delay time.Duration) int {
			return int(float64(burst) * min(float64(target)/float64(delay), 2))
		}
		// The larger a burst, the less delay it may cause. Those of upstream's windows are the yardstick.
		frames := min(startVisit, max(startWindow/(senders+1), 1))
		carried := min(carries(max(estimate.Target(tuning.QueueTarget), 2*b.noise), delay),
			max(carries(max(estimate.Target(tuning.Granularity), 2*b.noise), delay), frames*c.NetMTU))
		if quick { // its messages suffer the mean delay, whatever the cause
			carried = min(carried, max(carries(estimate.Target(tuning.QuickSlack), max(delay, estimate.Smoothed)), frames*usualFrame, c.NetMTU))
		}
		b.judge(burst, max(carried, tuning.LeastBurst))
	}
	if c.buggify("least budget") {
		b.limit = tuning.LeastBurst
	}
	// Other nodes may ignore the delay, as the C daemon does. With half of their bursts, the budgets of equal nodes can still fall.
	burst := max(b.sent, others)
	if burst <= atLeastRate(max(rotation, b.rotation))+usualFrame {
		burst = min(burst, tuning.LeastBurst)
	}
	b.limit, b.least, b.load = max(b.limit, others/2), atLeastRate(rotation), max(burst, b.load/2)
	b.sent, b.sentBefore, b.rotation, b.received = 0, b.sent, rotation, 0
}

func atLeastRate(d time.Duration) (bytes int) {
	return int(min(d, time.Minute).Seconds() * float64(tuning.LeastRate))
}

// measureNoise takes the least of some delays in a row, so that one late token does not count.
func (b *budget) measureNoise(delay time.Duration) {
	copy(b.recent[1:], b.recent[:])
	if b.recent[0] = delay; !b.light() {
		b.recent[0] = 0
	}
	if least := slices.Min(b.recent[:]); least > 0 {
		b.noise = least
	} else {
		b.noise -= b.noise / time.Duration(tuning.NoiseDecay)
	}
}

// judge adapts the limit to a burst, of which the path would have carried some bytes within the target.
func (b *budget) judge(burst, carried int) {
	if carried >= burst {
		if b.limit = max(b.limit, carried); burst >= b.carried {
			b.slow, b.carried = 0, 0
		}
		return
	}
	b.carried = max(b.carried, carried)
	if b.slow++; b.slow >= tuning.StandingBursts {
		b.limit, b.slow, b.carried = min(b.limit, b.carried), 0, 0
	}
}
