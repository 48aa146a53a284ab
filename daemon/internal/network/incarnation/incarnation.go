package incarnation

import (
	"math"
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
)

// ID identifies one start of a daemon. It is 0 for a daemon without the extension. Otherwise its low byte is not 0,
// which distinguishes it from the version number that libknet may send in place of the high byte.
type ID = uint16

// New derives an ID from the time of the start. The clocks of cloned machines differ in their nanoseconds, even if their
// random seeds are equal.
func New(wall time.Time, now clock.Instant) ID {
	const golden = 0x9e3779b97f4a7c15
	mixed := (uint64(wall.UnixNano())*golden + uint64(now)) * golden
	return ID(mixed>>56)<<8 | ID(mixed>>24%math.MaxUint8+1)
}

const (
	challengeInterval = 40 * time.Millisecond
	// refutedInterval applies once the current incarnation has responded in a rival's place.
	refutedInterval = 250 * time.Millisecond
	// takeover is how long the current incarnation may leave challenges without a response.
	takeover = time.Second
	// abandoned is the silence after which a known duplicate may replace it. A quarantined node sends nothing unasked.
	abandoned = 2 * time.Minute
	// overlap is how long two incarnations must both send to count as duplicates rather than as delayed packets.
	overlap = 3 * time.Second
	// quiet is the silence after which a duplicate counts as gone.
	quiet       = 15 * time.Second
	logInterval = time.Minute
	maxRivals   = 8
)

// run is what is known of one incarnation.
type run struct {
	id       ID            `handover:"id"`
	first    clock.Instant `handover:"first,optional"` // its first packet
	last     clock.Instant `handover:"last,optional"`
	proved   clock.Instant `handover:"proved,optional"`   // when the last challenge that it responded to was sent
	leading  clock.Instant `handover:"leading,optional"`  // since when it responds and the current one does not
	rejected clock.Instant `handover:"rejected,optional"` // since when its packets are dropped
	offered  clock.Instant `handover:"offered,optional"`  // its last packet that was checked, unlike one from a wrong address
	steady   clock.Instant `handover:"-"`                 // since when those have arrived without a gap
}

// Peer tracks the incarnations of one node. The zero value accepts the first that it sees.
type Peer struct {
	// Vetting, if not 0, is how long all other incarnations must have been silent before a new one is accepted.
	Vetting time.Duration `handover:"-"`

	current     run           `handover:"current"`
	rivals      []run         `handover:"rivals,optional"`
	challenged  clock.Instant `handover:"-"`
	duplicate   netip.Addr    `handover:"-"`
	duplicateAt clock.Instant `handover:"-"`
	logged      clock.Instant `handover:"-"`
}

// Accepts takes a packet, and reports whether it belongs to the node. If not, the caller calls [Peer.Reject].
// A packet without an ID always does, because a live rollback must not lose any.
func (p *Peer) Accepts(now clock.Instant, id ID) bool {
	switch {
	case id == p.current.id:
	case id == 0 || p.unchecked():
		p.current, p.rivals = run{id: id, first: now}, nil
	default:
		r := p.rival(now, id)
		if r.steady == 0 || now.Sub(r.offered) >= max(p.Vetting, takeover) {
			r.steady = now
		}
		if r.offered = now; p.current.last >= r.first || now.Sub(r.first) < takeover || !p.vetted(now, r) {
			return false
		}
		p.promote(r) // the node has restarted, and does not receive the challenges
	}
	p.current.last = now
	return true
}

// unchecked reports whether the next incarnation is accepted at once. After packets without one, it comes from a live upgrade.
func (p *Peer) unchecked() bool { return p.current.id == 0 && (p.Vetting == 0 || p.current.last != 0) }

// vetted reports whether an incarnation has been the only one for long enough. A response does not show that: an original whose
// address a clone has taken receives no challenge, but still sends. The rival of a known duplicate may only be pausing.
func (p *Peer) vetted(now clock.Instant, r *run) bool {
	other, silence := p.lastBesides(r), p.Vetting
	if other.Sub(r.first) >= overlap {
		silence = abandoned
	}
	steady := r.steady != 0 && now.Sub(r.steady) >= takeover && now.Sub(r.offered) < max(p.Vetting, takeover)
	return p.Vetting == 0 || steady && (other == 0 || now.Sub(other) >= silence)
}

// lastBesides returns the last packet of the other incarnations that may be the node.
func (p *Peer) lastBesides(r *run) clock.Instant {
	last := p.current.last
	for i := range p.rivals {
		if p.Vetting != 0 && p.rivals[i].id != r.id {
			last = max(last, p.rivals[i].offered)
		}
	}
	return last
}

// Known reports whether the node's packets carry an incarnation.
func (p *Peer) Known() bool { return p.current.id != 0 }

// Responded takes the response to a challenge that was sent at a time.
func (p *Peer) Responded(now, sent clock.Instant, id ID) {
	current := &p.current
	if id == 0 || current.id == 0 || sent > now || sent < current.first {
		return
	}
	if id == current.id {
		current.proved = max(current.proved, sent)
		return
	}
	r := p.rival(now, id)
	r.proved = max(r.proved, sent)
	if r.leading <= current.proved {
		r.leading = sent
	}
	// Two daemons can both respond, on different links or in turn. The one that was seen first then stays as long as it
	// runs, because each change stalls the ring.
	senior := r.first < current.first
	restarted := current.proved < r.first && current.proved < sent
	if senior || (restarted || sent.Sub(r.leading) >= takeover && now.Sub(current.last) >= abandoned) && p.vetted(now, r) {
		p.promote(r)
	}
}

// Reject records a dropped packet. It reports whether to send a challenge, and whether to log [Warning].
func (p *Peer) Reject(now clock.Instant, id ID, from netip.Addr) (challenge, warn bool) {
	if id == 0 || p.unchecked() || id == p.current.id {
		return false, false
	}
	r := p.rival(now, id)
	fresh := r.rejected == 0 || now.Sub(r.last) >= quiet
	if fresh {
		r.rejected = now
	}
	r.last = now
	if other := p.lastBesides(r); other.Sub(r.rejected) >= overlap && now.Sub(other) < quiet {
		p.duplicate, p.duplicateAt = from, now
		if warn = p.logged == 0 || now.Sub(p.logged) >= logInterval; warn {
			p.logged = now
		}
	}
	interval := challengeInterval
	if p.current.proved >= r.first || now.Sub(r.first) >= takeover {
		interval = refutedInterval
	}
	if challenge = fresh || now.Sub(p.challenged) >= interval; challenge {
		p.challenged = now
	}
	return challenge, warn
}

// Warning is the format of the log line about a duplicate. Its arguments are the node ID and the address.
const Warning = "Two daemons are running as node %d. Ignoring one of them, which sends from %v. Look for a cloned machine."

// Duplicate returns the source address of a second daemon that is running now. It is invalid if there is none.
func (p *Peer) Duplicate(now clock.Instant) netip.Addr {
	if now.Sub(p.duplicateAt) >= quiet {
		return netip.Addr{}
	}
	return p.duplicate
}

func (p *Peer) promote(r *run) {
	p.current, *r = *r, p.current
	r.rejected, r.leading = 0, 0
}

// rival finds or adds an incarnation, if necessary in place of the one that has been silent longest.
func (p *Peer) rival(now clock.Instant, id ID) *run {
	slot := 0
	for i := range p.rivals {
		if p.rivals[i].id == id {
			return &p.rivals[i]
		}
		if p.rivals[i].last < p.rivals[slot].last {
			slot = i
		}
	}
	if len(p.rivals) < maxRivals {
		slot, p.rivals = len(p.rivals), append(p.rivals, run{})
	}
	p.rivals[slot] = run{id: id, first: now, last: now}
	return &p.rivals[slot]
}
