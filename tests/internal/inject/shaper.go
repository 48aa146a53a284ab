package inject

import (
	"math/rand/v2"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
	"github.com/corosync-go/corosync/tests/internal/faults"
)

// shaper decides the fate of the frames in one direction of a link.
type shaper struct {
	random *rand.Rand
	stages []stage
}

type stage struct {
	fault.Fault
	idleAt time.Duration // when a rate-limited link has sent its queue
}

// newShaper selects the faults for the Inbound or Outbound direction of a node. Faults of all nodes apply at the receiver.
func newShaper(s faults.Scenario, node int, direction fault.Direction) *shaper {
	sh := &shaper{random: rand.New(rand.NewPCG(s.Seed, uint64(node)<<8|uint64(direction)))}
	for _, f := range s.Faults {
		switch f.Kind {
		case fault.Loss, fault.Delay, fault.Jitter, fault.Narrow, fault.Saturated:
			own := f.Node == node && (f.Direction == fault.Both || f.Direction == direction)
			if own || f.Node == fault.AllNodes && direction == fault.Inbound {
				sh.stages = append(sh.stages, stage{Fault: f})
			}
		}
	}
	return sh
}

// arrival returns when a frame that is sent now arrives, or false if it is lost.
func (sh *shaper) arrival(now time.Duration, size int) (time.Duration, bool) {
	at := now
	for i := range sh.stages {
		delay, ok := sh.stages[i].pass(sh.random, now, size)
		if !ok {
			return 0, false
		}
		at += delay
	}
	return at, true
}

func (s *stage) pass(random *rand.Rand, now time.Duration, size int) (time.Duration, bool) {
	switch s.Kind {
	case fault.Loss:
		return 0, random.IntN(100) >= int(s.Percent)
	case fault.Jitter:
		return time.Duration(random.Int64N(int64(s.Delay) + 1)), true
	case fault.Narrow:
		return s.enqueue(now, size)
	case fault.Saturated:
		// The other traffic keeps the queue full, and all flows lose the same share.
		if random.IntN(int(s.Percent)) >= 100 {
			return 0, false
		}
		wait, ok := s.enqueue(now, size)
		return s.Delay + wait, ok
	}
	return s.Delay, true
}

func (s *stage) enqueue(now time.Duration, size int) (time.Duration, bool) {
	if s.idleAt-now > s.Delay {
		return 0, false
	}
	s.idleAt = max(s.idleAt, now) + time.Duration(8*size)*time.Second/time.Duration(s.BitsPerSecond)
	return s.idleAt - now, true
}
