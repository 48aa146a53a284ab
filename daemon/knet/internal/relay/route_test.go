package relay

import (
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// path is a route whose relay 7 answers while alive is set.
type path struct {
	Route
	now   clock.Instant
	alive bool
}

// runUntil keeps the direct path in a condition until the route has the wanted relay, and returns how long that took.
func (p *path) runUntil(direct Direct, via uint16) time.Duration {
	begin := p.now
	for ; p.now.Sub(begin) < time.Minute; p.now = p.now.Add(10 * time.Millisecond) {
		p.Update(p.now, direct)
		if due := p.Due(p.now, Searches{}); p.alive && (due.Keepalive || due.Candidates > 0) {
			p.Reply(p.now, 7)
		}
		if p.Via() == via {
			break
		}
	}
	return p.now.Sub(begin)
}

func TestHoldTimeGrowsWhileThePathFlaps(t *testing.T) {
	p := &path{now: clock.Instant(time.Hour), alive: true}
	for _, seconds := range []float64{0.5, 1, 2, 4, 8, 16, 30, 30} {
		p.runUntil(Failed, 7)
		if got := p.runUntil(Working, 0); got.Seconds() != seconds {
			t.Errorf("returned after %v, want %v s", got, seconds)
		}
	}
	p.now = p.now.Add(tuning.LongestHoldDown)
	if p.runUntil(Failed, 7); p.runUntil(Working, 0) != tuning.FirstHoldDown {
		t.Error("the hold time is not reset after a stable period")
	}
}

func TestSilentRelay(t *testing.T) {
	for direct, want := range map[Direct]time.Duration{Working: staleAfter(), Failed: tuning.RelayTimeout} {
		p := &path{now: clock.Instant(time.Hour), alive: true}
		p.runUntil(Failed, 7)
		p.alive = false
		if got := p.runUntil(direct, 0); got != want {
			t.Errorf("direct path %d: the relay is given up after %v, want %v", direct, got, want)
		}
	}
}

func TestOnlyASearchAcceptsARelay(t *testing.T) {
	p := &path{now: clock.Instant(time.Hour), alive: true}
	if p.runUntil(Uncertain, 7); p.Via() != 0 {
		t.Error("relayed although the direct path has not failed")
	}
	p.runUntil(Failed, 7)
	if p.Reply(p.now, 8); p.Via() != 7 {
		t.Error("a working relay was exchanged")
	}
	p.now = p.now.Add(staleAfter())
	p.Update(p.now, Failed)
	if p.Reply(p.now, 8); p.Via() != 8 {
		t.Error("an unreachable relay was kept")
	}
}

func TestSearchesShareABudget(t *testing.T) {
	for _, hosts := range []int{1, 5, 500} {
		routes, probes := make([]Route, hosts), 0
		const seconds = 600
		for now := clock.Instant(time.Hour); now < clock.Instant(time.Hour+seconds*time.Second); now = now.Add(tuning.UrgentPing) {
			var all Searches
			for i := range routes {
				routes[i].Update(now, Failed)
				all.Add(now, &routes[i])
			}
			for i := range routes {
				probes += routes[i].Due(now, all).Candidates
			}
		}
		if rate := probes / seconds; rate < tuning.RelaySearch || rate > 2*tuning.RelaySearch {
			t.Errorf("%d unreachable hosts: %d probes per second", hosts, rate)
		}
	}
}
