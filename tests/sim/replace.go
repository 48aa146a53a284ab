package sim

import (
	"errors"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/node"
	"github.com/corosync-go/corosync/lcr/handover"
)

const (
	// replaceAgain is when a daemon that cannot be replaced at a moment is tried again, replacePatience how often.
	replaceAgain    = 5 * time.Millisecond
	replacePatience = 200
)

// replaceStep replaces some daemon.
func (c *Cluster) replaceStep() {
	if c.final {
		return
	}
	if h := c.hosts[c.rnd.IntN(len(c.hosts))]; h.up() {
		h.proc.replace(replacePatience)
	}
	c.world.After(c.exp(c.Plan.ReplaceEvery), c.replaceStep)
}

// replace puts a new process in the place of this one, with its state, between two turns.
func (p *proc) replace(tries int) {
	if !p.alive || p.stalled || p.stopping || p.h.proc != p || !p.h.listed() {
		return
	}
	if p.loop.Paused() {
		tries++ // a process that stands still does not hand over
	} else {
		s := handover.Save()
		p.node.Hand(s)
		switch {
		case s.Err() == nil:
			p.succeed(s)
			return
		case !errors.Is(s.Err(), handover.ErrLater):
			p.c.violate("handover", "%v: %v", p.h, s.Err())
			return
		}
	}
	if tries > 0 {
		p.c.world.After(replaceAgain, func() { p.replace(tries - 1) })
	}
}

// succeed starts the next process with the state of this one, which ends. Each second time this one is of another release.
func (p *proc) succeed(saved *handover.State) {
	h, c := p.h, p.c
	state := saved.Bytes()
	if m := c.opt.Mutant; m != nil && m.State != nil {
		state = m.State(state)
	}
	if c.rnd.IntN(2) == 0 {
		var err error
		if state, err = otherRelease(state, c.rnd); err != nil {
			c.violate("handover", "%v: %v", h, err)
			return
		}
	}
	s, err := handover.Open(state, nil)
	if err != nil {
		c.violate("handover", "%v: %v", h, err)
		return
	}
	c.faults["replaced"]++
	c.log(h, "replace", "begins") // the size of the state varies with the measured times of encryption
	n := &proc{h: h, c: c, loop: c.world.NewNode(), alive: true, crashIn: p.crashIn, connID: p.connID}
	n.net = p.net.Successor(n.loop)
	n.drive()
	h.proc = n
	for _, k := range p.conns {
		k.p, k.serving, k.waiting = n, false, false
		n.conns = append(n.conns, k)
	}
	if n.watcher = p.watcher; n.watcher != nil {
		n.watcher.p = n
	}
	if n.greets = p.greets; n.greets {
		n.loop.Next(n.ready)
	}
	if n.mapper = p.mapper; n.mapper != nil {
		n.mapper.p = n
	}
	cfg, db, err := node.Settings(s, machine{h})
	if err != nil {
		c.violate("handover", "%v: %v", h, err)
		return
	}
	n.db = db
	if n.node, err = node.New(cfg, db, n.env()); err == nil {
		n.loop.OnTurnEnd(n.turnEnd)
		n.spy = p.spy.heir(n)
		if err = n.node.Router().Load(n.spy); err == nil {
			n.node.Hand(s)
			err = s.Finish()
			n.recordLateReloads()
		}
	}
	if err != nil {
		c.violate("handover", "%v: %v", h, err)
		n.loop.Kill() // a refused state must not run
	}
	if c.services != nil {
		c.services.nodes[h.id-1].upgraded(p)
	}
	// The old process ends without a word.
	p.alive = false
	p.loop.Kill()
	p.net.Close()
	if p.guardian != nil {
		p.guardian.Keep(nil, nil)
	}
	for _, k := range slices.Clone(n.conns) {
		if k.kick(); k.hungUp {
			k.disconnect() // the old process had not got to it
		}
	}
}
