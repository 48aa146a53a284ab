package openais

import (
	"time"

	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/lcr/internal/saf/tmr"
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Requests of libSaTmr. The answer has the same number.
const (
	tmrStart = iota
	tmrReschedule
	tmrCancel
	tmrSkip
	tmrRemaining
	tmrAttributes
	tmrTime
	tmrTick
	tmrExpired // an event
)

const (
	// clockTick is what 1.1.4 says of its clock, in ns.
	clockTick = 1000
	// maxSleep is how long the clock may be wrong for timers that wait for a time of day.
	maxSleep = time.Second
)

// timers is the timer service. Nodes have nothing in common here, so it does not need quorum.
type timers struct{ host *Host }

// tmrClient is what a connection has.
type tmrClient struct {
	timers tmr.Timers `handover:"timers"`
	stop   func()
}

func (s timers) state() component.Service { return nothing{} }

func (timers) alone() {}

func (s timers) failure(r message, result cserr.Error) response {
	size := 32
	switch r.id() {
	case tmrStart:
		size = 40
	case tmrSkip:
		size = responseHead
	case tmrAttributes:
		size = 48
	}
	return reply(r.id(), result, size)
}

func attributes(r message, at int) tmr.Attributes {
	return tmr.Attributes{Kind: tmr.Kind(r.u32(at)), First: int64(r.u64(at + 8)), Period: int64(r.u64(at + 16))}
}

func (s timers) request(c *client, r message) {
	if c.own == nil {
		c.own = &tmrClient{stop: func() {}}
	}
	own := c.own.(*tmrClient)
	now := time.Now()
	wall := uint64(now.UnixNano())
	result, value, more := cserr.OK, uint64(0), uint64(0)
	switch r.id() {
	case tmrStart:
		value, result = own.timers.Start(now, attributes(r, 16), r.u64(40))
		more = wall
	case tmrReschedule:
		value, result = wall, own.timers.Reschedule(now, r.u64(16), attributes(r, 24))
	case tmrCancel:
		value, result = own.timers.Cancel(r.u64(16))
	case tmrSkip:
		c.fail(r, own.timers.Skip(r.u64(16)))
		return
	case tmrRemaining:
		d, err := own.timers.Remaining(now, r.u64(16))
		value, result = uint64(d), err
	case tmrAttributes:
		a, err := own.timers.Get(r.u64(16))
		c.reply(s.failure(r, err).u32(24, uint32(a.Kind)).u64(32, uint64(a.First)).u64(40, uint64(a.Period)))
		return
	case tmrTime:
		value = wall
	case tmrTick:
		value = clockTick
	default:
		result = cserr.InvalidParam
	}
	answer := s.failure(r, result).u64(24, value)
	if r.id() == tmrStart {
		answer.u64(32, more)
	}
	c.reply(answer)
	s.arm(c, own)
}

// arm waits for the next expiration of a client's timers.
func (s timers) arm(c *client, own *tmrClient) {
	own.stop()
	own.stop = func() {}
	if wait, ok := own.timers.Next(time.Now()); ok {
		own.stop = s.host.after(min(wait, maxSleep), func() {
			for _, e := range own.timers.Advance(time.Now()) {
				c.tell(reply(tmrExpired, cserr.OK, 48).u64(24, e.ID).u64(32, e.Count).u64(40, e.Data))
			}
			s.arm(c, own)
		})
	}
}

func (s timers) hand(c *client, st *handover.State) {
	own := &tmrClient{stop: func() {}}
	if c.own != nil {
		own = c.own.(*tmrClient)
	}
	st.Value("own", own)
	c.own = own
}

func (s timers) resume(c *client) { s.arm(c, c.own.(*tmrClient)) }

func (timers) event(*client, []byte) {}

func (timers) gone(c *client) {
	if own, ok := c.own.(*tmrClient); ok {
		own.stop()
	}
}

func (timers) lost(*client) {}

// nothing is the state of a service that has none.
type nothing struct{}

func (nothing) Change(component.Client, []byte) []byte { return nil }
func (nothing) Ask([]byte) []byte                      { return nil }
func (nothing) Gone(component.Client)                  {}
func (nothing) Save() ([]byte, error)                  { return nil, nil }

func (nothing) Load(saved []byte) error { return pack.Read(saved).Err() }
