package pathmtu

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
)

// Settings of a link.
type Settings struct {
	IPv6 bool `handover:"IPv6"`
	// Interface is the MTU of the own interface; 0 if it is not known.
	Interface int `handover:"Interface"`
	// Fixed is the size that the configuration gives; 0 finds it out.
	Fixed int `handover:"Fixed"`
	// Interval is the time from one check to the next.
	Interval time.Duration `handover:"Interval"`
	Envelope Envelope      `handover:"Envelope"`
	// Watch, if it is longer than a second, is how often the size in use is checked.
	Watch time.Duration `handover:"Watch,optional"`
}

// Search is the path MTU of one link. All sizes in it are those of IP packets. The zero value has no settings; see Set.
type Search struct {
	set Settings `handover:"set"`

	good int `handover:"good"` // the largest that was answered, or the safe one
	bad  int `handover:"bad"`  // the smallest that was not; 0: none

	search  bool          `handover:"search"`  // a search is under way, or a check of good
	full    bool          `handover:"full"`    // it is a search from the top
	wanted  int           `handover:"wanted"`  // the size that it wants to know about; 0: it is at its end
	try     int           `handover:"try"`     // of wanted
	asked   int           `handover:"asked"`   // wanted as the probe in flight says it; 0: none is
	until   clock.Instant `handover:"until"`   // the answer is late then
	next    clock.Instant `handover:"next"`    // of the next search; 0: at once
	pause   time.Duration `handover:"pause"`   // before the next search
	checked clock.Instant `handover:"checked"` // the last check of good
	used    bool          `handover:"used"`    // a packet of full size has been sent since
}

// Settings returns the settings in use.
func (s *Search) Settings() Settings { return s.set }

// Set changes the settings. What is known of the path stays unless it cannot be true any more.
func (s *Search) Set(n Settings) {
	old := s.set
	s.set = n
	switch {
	case n == old:
	case n.IPv6 != old.IPv6 || n.Interface != old.Interface || n.Envelope != old.Envelope || n.Fixed != old.Fixed || s.good == 0:
		if e, h := old.Envelope, s.headers(); e != n.Envelope {
			// The probe that confirmed good was rounded down to whole cipher blocks, and only its own size is proven.
			s.good = e.Datagram(e.Payload(s.good-h)+largestHeader) + h
		}
		s.good = min(max(s.good, s.safe()), s.top())
		if old.Interface != n.Interface || old.IPv6 != n.IPv6 {
			s.good = s.safe()
		}
		s.Restart()
	}
}

func (s *Search) safe() int {
	if s.set.IPv6 {
		return SafeIPv6
	}
	return SafeIPv4
}

// top is the largest size that may be possible.
func (s *Search) top() int {
	if s.set.Interface <= 0 {
		return largest
	}
	return min(max(s.set.Interface, s.safe()), largest)
}

func (s *Search) headers() int {
	if s.set.IPv6 {
		return headersIPv6
	}
	return headersIPv4
}

// Size returns the size in use.
func (s *Search) Size() int {
	if s.set.Fixed > 0 {
		return s.set.Fixed
	}
	return s.good
}

// Payload returns the largest fragment, in bytes.
func (s *Search) Payload() int { return max(s.set.Envelope.Payload(s.Size()-s.headers()), least) }

// ProbeLength returns the length before encryption of a probe that has the size in use.
func (s *Search) ProbeLength() int { return s.Payload() + largestHeader }

// Restart looks for the size anew, at once. The present one holds until then.
func (s *Search) Restart() { s.search, s.asked, s.next, s.pause = false, 0, 0, tuning.MTUCheck }

// Forget is for a link that is down: the way of its packets may be another one when it comes back.
func (s *Search) Forget() {
	s.Restart()
	s.good, s.used = s.safe(), false
}

// Used says that a packet of the full size has been sent.
func (s *Search) Used() { s.used = true }

// Probe returns what is to be sent now: the size that the packet names, and its length before encryption. Size 0 means
// nothing. rtt is the recent round trip of the link.
func (s *Search) Probe(now clock.Instant, rtt time.Duration) (size, length int) {
	if s.set.Fixed > 0 {
		return 0, 0
	}
	if s.asked != 0 {
		if now < s.until {
			return 0, 0
		}
		s.asked = 0
		if s.try++; s.try >= tuning.MissedPings {
			s.tooLarge(s.wanted)
		}
	}
	switch {
	case s.search:
	case now >= s.next:
		s.search, s.full, s.bad = true, true, 0
		s.want(s.top())
	case now >= s.check():
		s.search, s.full = true, false
		s.want(s.good)
	default:
		return 0, 0
	}
	s.checked, s.used = now, false
	if s.wanted == 0 {
		s.end(now)
		return 0, 0
	}
	length = s.set.Envelope.Payload(s.wanted-s.headers()) + largestHeader
	s.asked = s.set.Envelope.Datagram(length) + s.headers()
	s.until = now.Add(max(tuning.UrgentPing, 4*rtt) << s.try)
	return s.asked, length
}

func (s *Search) end(now clock.Instant) {
	s.search = false
	if !s.full {
		return
	}
	d := s.set.Interval
	if s.good < s.top() {
		d = min(d, s.pause)
		s.pause = pathmon.Backoff{Longest: s.set.Interval}.Next(s.pause)
	}
	s.next = now.Add(d)
}

// check is when the size in use has to be checked.
func (s *Search) check() clock.Instant {
	if !s.used || s.good <= s.safe() {
		return clock.Never
	}
	return s.checked.Add(max(tuning.MTUCheck, s.set.Watch))
}

// Narrow reports whether the last search has found less than the interface sends, and how much that is.
func (s *Search) Narrow() (narrow bool, top int) {
	return s.set.Fixed == 0 && !s.search && s.next != 0 && s.good < s.top(), s.top()
}

// Searching reports whether a larger size may be found soon.
func (s *Search) Searching() bool { return s.set.Fixed == 0 && s.search && s.wanted != 0 }

func (s *Search) want(size int) { s.wanted, s.try = size, 0 }

// tooLarge says that nothing of this size comes through.
func (s *Search) tooLarge(size int) {
	if s.bad == 0 || size < s.bad {
		s.bad = size
	}
	if s.good >= s.bad {
		// What worked does not any more.
		s.good = s.safe()
	}
	s.narrow()
}

// narrow decides what to ask for next: nothing if the largest payload is known.
func (s *Search) narrow() {
	e, h := s.set.Envelope, s.headers()
	if s.bad == 0 && s.good >= s.top() || s.bad > 0 && e.Payload(s.good-h) >= e.Payload(s.bad-1-h) {
		s.want(0)
		return
	}
	above := s.bad
	if above == 0 {
		above = s.top() + 1
	}
	s.want((s.good + above) / 2)
}

// Reply takes the answer to a probe. It reports whether the payload has changed.
func (s *Search) Reply(size int) (changed bool) {
	if s.asked == 0 || size != s.asked {
		return false
	}
	before := s.Payload()
	s.asked = 0
	s.good = max(s.good, s.wanted)
	s.narrow()
	return s.Payload() != before
}

// Refused says that the kernel does not send packets of the present size: mtu is what it takes, or 0.
func (s *Search) Refused(mtu int) {
	if s.set.Fixed > 0 {
		return
	}
	switch {
	case mtu >= s.safe() && mtu < s.top():
		// Asked for before anything else.
		s.bad = mtu + 1
		s.good = min(s.good, mtu)
		s.search, s.full = true, true
		s.want(mtu)
	case s.asked != 0:
		s.tooLarge(s.wanted)
	default:
		s.Restart()
		s.good = s.safe()
	}
	s.asked = 0
}

// Next is when Probe may have something to send.
func (s *Search) Next() clock.Instant {
	switch {
	case s.set.Fixed > 0:
		return clock.Never
	case s.asked != 0:
		return s.until
	case s.search:
		return 0
	}
	return min(s.next, s.check())
}
