package emulator

import (
	"math/rand/v2"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// shaper decides the fate of the frames in one direction of a link.
type shaper struct {
	node      int
	direction fault.Direction
	random    *rand.Rand
	stages    []stage
}

type stage struct {
	fault.Fault
	idleAt time.Duration // when a rate-limited link has sent its queue
}

// newShaper selects the faults for the Inbound or Outbound direction of a port. Faults of all nodes, and between groups,
// apply at the receiver.
func newShaper(c Config, p Port, direction fault.Direction) *shaper {
	stream := uint64(p.Link)<<32 | uint64(p.Node)<<8 | uint64(direction)
	sh := &shaper{node: p.Node, direction: direction, random: rand.New(rand.NewPCG(c.Seed, stream))}
	for _, f := range c.Faults {
		own := f.Node == p.Node && (f.Direction == fault.Both || f.Direction == direction)
		if f.OnLink(p.Link) && (own || f.Node == fault.AllNodes && direction == fault.Inbound) {
			sh.stages = append(sh.stages, stage{Fault: f})
		}
	}
	return sh
}

// arrival returns when a frame that a node sends now arrives, or false if it is lost.
func (sh *shaper) arrival(now time.Duration, sender, size int) (time.Duration, bool) {
	at := now
	for i := range sh.stages {
		if sh.direction == fault.Inbound && !sh.stages[i].Affects(sender, sh.node) {
			continue
		}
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
		return 0, 100*random.Float64() >= s.Percent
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
