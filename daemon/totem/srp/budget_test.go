package srp

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// path carries the bursts of a node whose token goes first.
type path struct {
	budget
	base   time.Duration
	rate   int // bytes per millisecond
	others int // bytes of another node in each rotation
}

// rotate runs visits that send all they may. extra delays each rotation.
func (p *path) rotate(visits int, extra time.Duration) (rotation time.Duration) {
	for range visits {
		rotation = p.base + extra + time.Duration(p.sentBefore+p.others)*time.Millisecond/time.Duration(p.rate)
		p.received = p.others
		p.visit(&Config{NetMTU: 65446}, rotation, &pathmon.Rotation{Min: p.base}, 1, false)
		p.sent = min(p.left(), 4<<20)
	}
	return rotation
}

func TestBudget(t *testing.T) {
	const ms = time.Millisecond
	t.Run("follows the speed of the link", func(t *testing.T) {
		p := path{base: ms / 4}
		for _, p.rate = range []int{6000, 60_000, 6000} {
			if got := p.rotate(50, 0); got < 4*ms || got > 7*ms {
				t.Errorf("at %d kB/s a rotation takes %v", p.rate, got)
			}
		}
	})
	t.Run("fills a long path", func(t *testing.T) {
		p := path{base: 40 * ms, rate: 60_000}
		if p.rotate(16, 0); p.sent < 4<<20 {
			t.Errorf("a visit sends %d bytes", p.sent)
		}
	})
	t.Run("ignores single stalls", func(t *testing.T) {
		p := path{base: ms / 4, rate: 1_000_000}
		p.rotate(50, 0)
		steady := p.sent
		for range 10 {
			p.rotate(1, time.Second)
			if p.rotate(2, 0); p.sent < max(steady, 1<<20) {
				t.Fatalf("a visit sends %d bytes", p.sent)
			}
		}
	})
	t.Run("keeps a share beside a node without a budget", func(t *testing.T) {
		p := path{base: ms / 4, rate: 6000, others: 1 << 20}
		if p.rotate(50, 0); p.sent < p.others/2 || p.light() {
			t.Errorf("a visit sends %d bytes", p.sent)
		}
	})
	t.Run("is light when the path has become longer", func(t *testing.T) {
		p := path{base: ms / 4, rate: 60_000}
		if p.rotate(50, 0); p.light() {
			t.Error("a full link counts as unloaded")
		}
		for visits := 0; !p.light(); visits++ {
			if p.rotate(1, 60*ms); visits == 15 {
				t.Fatalf("a visit sends %d bytes, so the unloaded rotation cannot expire", p.sent)
			}
		}
	})
	t.Run("keeps the least rate when rotations vary widely", func(t *testing.T) {
		p := path{base: ms / 4, rate: 60_000}
		for i := range 100 {
			if rotation := p.rotate(1, time.Duration(i%4)*time.Second); p.sent < atLeastRate(rotation) {
				t.Fatalf("a visit sends %d bytes after %v", p.sent, rotation)
			}
		}
	})
	t.Run("does not starve under jitter", func(t *testing.T) {
		for _, jitter := range []time.Duration{10 * ms, 50 * ms, 600 * ms} {
			p, r, sum := path{base: ms / 4, rate: 60_000}, rand.New(rand.NewPCG(1, 1)), 0
			const visits = 1000
			for range visits {
				p.rotate(1, time.Duration(r.Int64N(int64(jitter))))
				sum += p.sent
			}
			if sum/visits < 10*tuning.LeastBurst {
				t.Errorf("with a jitter of %v, a visit sends %d bytes", jitter, sum/visits)
			}
			if got := p.rotate(visits, 0); got > 7*ms {
				t.Errorf("after a jitter of %v, a rotation takes %v", jitter, got)
			}
		}
	})
}
