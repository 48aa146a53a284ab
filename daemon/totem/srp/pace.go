package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// The windows of the paper are fixed. Here they begin with the values of 3.1 and grow while somebody has more to send. Where frames are
// large, as over knet, a node may send fewer of them than it began with. What the ring bears shows in two things:
//
//	loss      The token asks for messages, or some come again. A few are the network's; more are a receiver's that is overrun.
//	rotation  A message of another node waits for the token. So a rotation may take a few times as long as one
//	          in which hardly anything is sent. Each ring begins with such ones.
const (
	startWindow = 50 // messages in one rotation
	startVisit  = 17 // messages in one visit

	// paceUnit is a pace of 1: the start values, which are meant for frames of usualFrame bytes.
	paceUnit   = 16
	usualFrame = 1500
	maxPace    = 24 * paceUnit
	// MaxWindow and MaxVisit are what they grow to without a setting.
	MaxWindow = startWindow * maxPace / paceUnit
	MaxVisit  = startVisit * maxPace / paceUnit
	// Up to lossyPace a network may lose some messages by itself. Beyond it that is taken for a receiver's want of room.
	lossyPace = 8 * paceUnit

	// Rotations may be rotationFactor times as long as those without messages, and rotationSlack longer; quickSlack if a node is
	// there that sends only a few messages at a time, for quickVisits since the last of them.
	rotationFactor = 3
	rotationSlack  = time.Millisecond
	quickSlack     = 30 * time.Microsecond
	quickVisits    = 1000
	few            = 4

	// A careful step comes after as many visits as carefulVisits.
	carefulVisits = 8
)

// Limit says what keeps the windows from being larger.
type Limit uint8

// The limits.
const (
	LimitDemand   Limit = iota // nobody has more to send
	LimitLoss                  // messages were lost
	LimitRotation              // the token would take too long
	LimitSetting               // the configuration
)

func (l Limit) String() string {
	return [...]string{"demand", "loss", "rotation", "setting"}[l]
}

// pace is how far the windows have grown.
type pace struct {
	grown   uint32 `handover:"grown"` // in units of 1/paceUnit; 0 is before the first visit
	limit   Limit  `handover:"limit"`
	careful bool   `handover:"careful"` // the ring has shown its bounds: steps are small
	wait    int    `handover:"wait"`    // visits since the last of these

	again   uint32       `handover:"again"`   // messages that came again since the last visit
	senders uint32       `handover:"senders"` // nodes that have sent since then
	sender  totem.NodeID `handover:"sender"`
	steady  int          `handover:"steady"` // visits in a row that sent all they could
	deaf    int          `handover:"deaf"`   // visits for which loss is no news: what was lost is still being asked for
	quick   int          `handover:"quick"`  // visits for which rotations are to be short

	took  time.Duration `handover:"took"`  // a rotation, smoothed
	least time.Duration `handover:"least"` // shortest rotation, 0 if there was none
	drift drift         `handover:"-"`

	// Unused, but earlier releases require them in a rollback.
	last   time.Duration `handover:"last"`
	period uint32        `handover:"period"`
	calm   bool          `handover:"calm"`
}

// windows returns how many messages may be sent in one visit and in one rotation.
func (p *pace) windows(c *Config) (visit, window uint32) {
	visit, window = uint32(c.MaxMessages), uint32(c.WindowSize)
	if !c.Adapt {
		return visit, window
	}
	grown := p.size()
	return min(visit, startVisit*grown/paceUnit), min(window, startWindow*max(grown, paceUnit)/paceUnit)
}

func (p *pace) size() uint32 {
	if p.grown == 0 {
		return paceUnit
	}
	return p.grown
}

// heard takes note of who sends.
func (p *pace) heard(from totem.NodeID) {
	if from != p.sender {
		p.sender = from
		p.senders++
	}
}

// visit takes note of a token that has arrived, a rotation after the last one.
func (p *pace) visit(c *Config, t *wire.Token, rotation time.Duration, backlog uint32, f *flowControl) {
	if !c.Adapt {
		return
	}
	lost := uint32(len(t.RTR)) + p.again
	senders := p.senders
	p.again, p.senders, p.sender = 0, 0, 0
	p.measure(rotation)
	p.deaf, p.quick = max(p.deaf-1, 0), max(p.quick-1, 0)
	visit, window := p.windows(c)
	grown := p.size()
	if senders > 0 && f.others(t) <= few*senders {
		p.quick = quickVisits
	}
	slack := rotationSlack
	if p.quick > 0 {
		slack = quickSlack
	}
	longest := rotationFactor*p.base() + slack
	noise := uint32(2)
	if grown <= lossyPace {
		noise += t.FCC / 16
	}
	if p.steady++; backlog <= visit {
		p.steady = 0
	}
	// What others send on average this node may send, too.
	behind := p.steady > 3 && f.trc > 0 && senders > 0 && f.others(t)/senders > f.trc+f.trc/8
	switch {
	case lost > noise:
		if p.deaf == 0 {
			grown -= max(1, grown/4)
			p.deaf = c.MissCountConst + 3
		}
		p.careful = true
		p.limit = LimitLoss
	case p.deaf > 0:
	case behind:
		grown = min(grown*(f.others(t)/senders)/f.trc, 2*grown)
	case p.took > longest:
		grown -= max(1, grown/16)
		p.careful = true
		p.limit = LimitRotation
	case backlog <= visit:
		p.limit = LimitDemand
	case visit == uint32(c.MaxMessages) && window == uint32(c.WindowSize):
		p.limit = LimitSetting
	case p.careful:
		if p.wait++; p.wait >= carefulVisits {
			p.wait = 0
			grown += max(1, grown/32)
		}
	default:
		grown += max(1, grown/8)
	}
	if c.buggify("windows fully grown") {
		grown = maxPace
	}
	least := uint32(paceUnit)
	// A fault, not the window, makes a rotation this slow. Retransmissions would then use up a small window at every visit.
	if p.quick > 0 && rotation < leastOverdue {
		least = min(max(paceUnit*usualFrame/uint32(max(c.NetMTU, 1)), 1), paceUnit)
	}
	p.grown = min(max(grown, least), maxPace)
}

// measure keeps the time of a rotation.
func (p *pace) measure(rotation time.Duration) {
	if rotation <= 0 {
		return
	}
	if p.least == 0 || rotation < p.least {
		p.least = rotation
	}
	// One that was held up counts as a slow one, and no more.
	rotation = min(rotation, 2*(rotationFactor*p.base()+rotationSlack))
	p.took += (rotation - p.took) / 8
}

// base is the time of a rotation without messages.
func (p *pace) base() time.Duration { return p.least }

// sinceToken is the time since the last token, 0 if that was of another ring.
func (f *flowState) sinceToken(now clock.Instant) (d time.Duration) {
	if f.lastVisit != 0 {
		d = now.Sub(f.lastVisit)
	}
	f.lastVisit = now
	return d
}
