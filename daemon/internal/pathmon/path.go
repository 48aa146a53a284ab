package pathmon

import (
	"fmt"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Path is the record of the way to a peer and back: over one link, or as the ring's frames travel.
type Path struct {
	RTT RTT
	History

	sentAt      [Slots]clock.Instant
	restartedAt clock.Instant
}

// SentAt returns the time of the slot of some probes ago, or 0.
func (p *Path) SentAt(ago int) clock.Instant { return p.sentAt[ago] }

// Since returns the slots from an instant on.
func (p *Path) Since(at clock.Instant) Bits {
	n := 0
	for n < Slots && p.sentAt[n] >= max(at, 1) {
		n++
	}
	return Latest(n)
}

// Sending starts a slot, for a probe whose response will echo the time.
func (p *Path) Sending(now clock.Instant) {
	copy(p.sentAt[1:], p.sentAt[:])
	p.sentAt[0], p.History = now, p.each(func(b Bits) Bits { return b << 1 })
	p.Sent |= 1
}

// slot returns that of the probe that was sent at an instant, or none.
func (p *Path) slot(sent clock.Instant) Bits {
	if slots := p.Since(sent); slots != 0 && p.sentAt[slots.Span()-1] == sent {
		return slots &^ (slots >> 1)
	}
	return 0
}

// Responded takes the response to the probe of the instant sent. Only the probes of the slots in timely count as answered, and it
// reports whether this is one.
func (p *Path) Responded(now, sent clock.Instant, timely Bits) bool {
	slot := p.slot(sent) & p.Sent
	if p.Alive |= 1; slot&p.Arrived != 0 {
		return false
	}
	p.Arrived |= slot
	p.RTT.add(now, now.Sub(sent))
	if slot&timely == 0 {
		p.Late |= 1
		return false
	}
	p.Answered |= slot
	if p.RTT.Latest > p.RTT.Min+tuning.QueueDelay {
		p.Queued |= slot
	}
	return true
}

// Lost returns the probes that were overdue at an instant, and whose response has not arrived since.
func (p *Path) Lost(at clock.Instant) Bits {
	return p.Sent &^ p.Arrived &^ p.Since(at.Add(-2*p.RTT.Timeout()))
}

// Loss returns the percentage of the probes before the last response that were lost, so a current outage does not count.
// It is 0 for up to two, which any path loses now and then.
func (p *Path) Loss() int {
	lost := p.Lost(p.RTT.sampledAt).Count()
	if lost <= 2 {
		return 0
	}
	return 100 * lost / (lost + p.Arrived.Count())
}

// Silence returns the time from the first probe after an instant until now, or 0 while none of those has a response.
func (p *Path) Silence(from, now clock.Instant) time.Duration {
	if slots := p.Since(from); p.Arrived&slots != 0 {
		return max(now.Sub(p.sentAt[slots.Span()-1]), 1)
	}
	return 0
}

// Describe sums up the probes since the estimate of the round trip began.
func (p *Path) Describe(now clock.Instant) string {
	slots := p.Since(p.restartedAt)
	lost, arrived := (p.Lost(now) & slots).Count(), (p.Arrived & slots).Count()
	if arrived == 0 {
		return fmt.Sprintf("all %d probes lost", lost)
	}
	return fmt.Sprintf("%d of %d probes lost, round trip %.1f ms", lost, lost+arrived, p.RTT.Smoothed.Seconds()*1000)
}

// Down forgets the probes since the last response. They belong to an outage, and say nothing about the path's quality.
func (p *Path) Down() { p.Sent &^= Latest((^p.Arrived).Run()) }

// Restart begins a new estimate with the latest slot, because the path may have changed.
func (p *Path) Restart() { p.RTT.sampledAt, p.restartedAt = 0, p.sentAt[0] }
