package srp

import (
	"time"

	"github.com/corosync-go/corosync/daemon/internal/pathmon"
	"github.com/corosync-go/corosync/daemon/internal/tuning"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// The paper's windows are fixed. Here one congestion controller adapts them, from two signals:
//
//	loss   limits the frames, because an overrun receiver drops datagrams   this file
//	delay  limits the bytes, because the token waits behind them            budget.go
//
// The frames start with the values of 3.1, and follow the slow start and congestion avoidance of RFC 5681.
const (
	startWindow = 50 // messages in one rotation
	startVisit  = 17 // messages in one visit
	usualFrame  = 1500

	// startScale is the scale of the start values.
	startScale = 16
	maxScale   = 24 * startScale
	// MaxWindow and MaxVisit are what they grow to without a setting.
	MaxWindow = startWindow * maxScale / startScale
	MaxVisit  = startVisit * maxScale / startScale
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

// window is the state of the congestion controller.
type window struct {
	rotation pathmon.Rotation `handover:",inline"`
	budget   budget           `handover:"-"`

	scale    uint32 `handover:"grown"` // 0 stands for startScale
	limit    Limit  `handover:"limit"`
	avoiding bool   `handover:"careful"` // a loss has ended the slow start
	wait     int    `handover:"wait"`    // visits since the last step of congestion avoidance

	duplicates uint32       `handover:"again"`   // since the last visit
	senders    uint32       `handover:"senders"` // other nodes that have sent since then
	sender     totem.NodeID `handover:"sender"`
	recovering int          `handover:"deaf"`  // visits for which the last loss is still being repaired
	quick      int          `handover:"quick"` // visits for which rotations are to be short

	// Unused, but earlier releases require them in a rollback.
	Steady int           `handover:"steady"`
	Last   time.Duration `handover:"last"`
	Period uint32        `handover:"period"`
	Calm   bool          `handover:"calm"`
}

// frames returns how many messages may be sent in one visit and in one rotation.
func (w *window) frames(c *Config) (visit, rotation uint32) {
	visit, rotation = uint32(c.MaxMessages), uint32(c.WindowSize) //nolint:gosec // normalize has bounded them
	if !c.Adapt {
		return visit, rotation
	}
	scale := max(w.scale, startScale)
	return min(visit, startVisit*scale/startScale), min(rotation, startWindow*scale/startScale)
}

// received takes a new message.
func (w *window) received(from totem.NodeID, bytes int) {
	if w.budget.received += bytes; from != w.sender {
		w.sender = from
		w.senders++
	}
}

// visit adapts both limits to a rotation, which is 0 if it was not measured.
func (w *window) visit(c *Config, t *wire.Token, rotation time.Duration, backlog uint32, f *flowControl) {
	if w.quick = max(w.quick-1, 0); w.senders > 0 && int(f.others(t)/w.senders) <= tuning.FewMessages {
		w.quick = tuning.QuickVisits
	}
	delayed := w.budget.spent() || w.budget.slow > 0
	w.budget.visit(c, rotation, &w.rotation, int(w.senders), w.quick > 0)
	w.followLoss(c, t, backlog, delayed)
	if w.duplicates, w.senders, w.sender = 0, 0, 0; c.buggify("windows fully grown") {
		w.scale = maxScale
	}
}

// followLoss adapts the frames. They do not grow while the delay is the limit.
func (w *window) followLoss(c *Config, t *wire.Token, backlog uint32, delayed bool) {
	visit, rotation := w.frames(c)
	scale, noise := max(w.scale, startScale), 2
	if int(scale) <= tuning.LossyScale*startScale {
		noise += int(t.FCC) / 16
	}
	switch w.recovering = max(w.recovering-1, 0); {
	case len(t.RTR)+int(w.duplicates) > noise:
		if w.recovering == 0 {
			scale, w.recovering = scale-scale/4, c.MissCountConst+missing
		}
		w.avoiding, w.limit = true, LimitLoss
	case w.recovering > 0 || delayed:
	case backlog <= visit:
		w.limit = LimitDemand
	case int(visit) == c.MaxMessages && int(rotation) == c.WindowSize:
		w.limit = LimitSetting
	case !w.avoiding:
		scale += scale / 8
	default:
		if w.wait = (w.wait + 1) % tuning.AvoidanceVisits; w.wait == 0 {
			scale += max(1, scale/32)
		}
	}
	w.scale = min(scale, maxScale)
}
