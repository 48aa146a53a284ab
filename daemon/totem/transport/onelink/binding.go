package onelink

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/logsys"
	"github.com/corosync-go/corosync/daemon/net"
	"github.com/corosync-go/corosync/daemon/totem/transport"
)

// Binding the sockets is tried this often, with pauses that grow by bindPause each time: after a crash
// the ports may still be taken for a moment, and an IPv6 address is not usable until it is known to be unique.
const (
	bindTries = 10
	bindPause = 100 * time.Millisecond
)

// binding is the life of the bound address: it opens the sockets when the interface comes up, closes them when it
// goes down, and tells the handler. A node whose interface is down is a ring of one until it comes back; it is never
// bound to the loopback address instead.
type binding struct {
	sched   clock.Scheduler
	log     logsys.Logger
	handler transport.Handler
	// open and close open and close the sockets for a state that is up. open fails as a whole or not at all.
	open  func(net.State) error
	close func()
	// announce, if set, is called when the interface is up for the first time, before the handler is told.
	announce func()

	addr    netip.Addr // as configured
	exact   bool       // see transport.LinkSettings.Exact
	unicast bool       // see Parts.Unicast

	state    net.State
	isOpen   bool // the sockets are open
	reported bool // the handler has been told something
	up       bool // what it has been told last
	tries    int
	retry    clock.Timer
	stopped  bool
}

// set takes a new state of the interface.
func (b *binding) set(s net.State) {
	if b.stopped {
		return
	}
	if b.exact {
		s = s.Only(b.addr)
	}
	s.Routed = s.Routed && b.unicast
	if s.Routed && !b.state.Routed {
		b.log.Noticef("No active interface has the address %v; using it through other interfaces.", s.Addr)
	}
	anyInterface := b.unicast && !net.Scoped(s.Addr)
	same := s.Usable() && s.Addr == b.state.Addr && (anyInterface || s.Index == b.state.Index)
	b.state = s
	if same && b.isOpen {
		return
	}
	b.stopRetry()
	b.shut()
	if !s.Usable() {
		b.tell(false)
		return
	}
	b.tries = 0
	b.tryOpen()
}

// stop closes the sockets for good.
func (b *binding) stop() {
	b.stopped = true
	b.stopRetry()
	b.shut()
}

func (b *binding) shut() {
	if b.isOpen {
		b.close()
		b.isOpen = false
	}
}

func (b *binding) stopRetry() {
	if b.retry != nil {
		b.retry.Stop()
		b.retry = nil
	}
}

func (b *binding) tryOpen() {
	b.retry = nil
	if b.stopped {
		return
	}
	err := b.open(b.state)
	if err == nil {
		b.isOpen = true
		b.tell(true)
		return
	}
	b.tries++
	b.log.Warningf("Unable to set up the network: %v", err)
	if b.tries > bindTries {
		b.handler.Fail(fmt.Errorf("network setup failed %d times: %w", b.tries, err))
		return
	}
	b.retry = b.sched.After(time.Duration(b.tries)*bindPause, b.tryOpen)
}

func (b *binding) tell(up bool) {
	if b.reported && b.up == up {
		// The address or its interface is a new one; the ring does not notice more than lost datagrams.
		return
	}
	b.reported, b.up = true, up
	if up {
		b.log.Noticef("The network interface [%s] is now up.", b.state.Addr)
		if b.announce != nil {
			b.announce()
			b.announce = nil
		}
	} else {
		b.log.Noticef("The network interface is down.")
		b.log.Warningf("No active interface has the address %v; waiting for it.", b.addr)
	}
	b.handler.Interface(up)
}
