package sim

import (
	"slices"
)

// ledger accounts for each acknowledged write. It must stay in the primary's history, with two exceptions: faults have
// destroyed all its copies, or histories may diverge and it has been set aside.
type ledger struct {
	s           *services
	lastID      uint32
	lastSession uint64

	acks         []acknowledgement
	tip          acknowledgement // the last in the history that has been acknowledged most recently
	acknowledged writeSet
	// Faults have destroyed a flushed copy of the exposed writes, and the last copy of the destroyed ones.
	exposed, destroyed writeSet
	saved              writeSet // set aside

	// diverges is set after an event against which no protocol can keep a single history.
	diverges bool
	forked   bool
	warned   bool // that the service continues with a state that may be old
	// tampered has the nodes whose directories faults have changed.
	tampered []*serviceNode
	erased   bool // no directory had a trace of the state at some time
	planted  bool // a directory of another cluster
}

// acknowledgement is a write, and the state that it has produced.
type acknowledgement struct {
	id     uint32
	token  uint64
	events sequence
	writes writeSet
}

func (l *ledger) mayDiverge(cause string) {
	l.diverges = true
	l.s.reach(nil, "may diverge: "+cause)
}

// current returns the acknowledged writes that a primary must have.
func (l *ledger) current() writeSet { return l.tip.writes.intersect(l.acknowledged) }

func (l *ledger) acknowledge(p *process, id uint32) {
	a := acknowledgement{id, p.machine.Token(), p.state.events, p.state.writes}
	p.log("ack", "write %d, token %x: %v", id, a.token, a.events)
	l.s.mix(a.events.digest())
	l.acks, l.acknowledged, l.destroyed = append(l.acks, a), l.acknowledged.with(id), l.destroyed.minus(a.writes)
	switch {
	case l.tip.events.extends(a.events):
		return
	case !a.events.extends(l.tip.events):
		l.checkFork(p, a)
	case a.token <= l.tip.token && !l.s.plan.Mixed:
		l.s.violate("token", "%v: write %d has token %x after %x", p.node, id, a.token, l.tip.token)
	}
	l.tip = a
}

// checkFork examines an acknowledgement that contradicts an earlier one.
func (l *ledger) checkFork(p *process, a acknowledgement) {
	s := l.s
	s.reach(p.node.host, "history forked")
	l.forked = true
	switch missing := l.current().minus(a.writes); {
	case l.diverges:
	case a.events.foreign():
		s.violate("foreign", "%v serves the state of another cluster", p.node)
	case missing.empty() || l.tip.writes.has(a.id):
		s.violate("exact", "%v has %v, which contradicts %v", p.node, a.events, l.tip.events)
	case !l.surviving(missing).empty():
		s.violate("lost", "%v serves without the acknowledged writes %v", p.node, l.surviving(missing))
	case s.plan.State == stateDurable && !l.warned && !l.erased:
		s.violate("unreported", "%v takes missing or damaged state for complete: it lacks the writes %v", p.node, missing)
	}
}

// surviving returns those of the writes that faults have not destroyed.
func (l *ledger) surviving(writes writeSet) writeSet {
	return writes.minus(l.destroyed.minus(l.copies()))
}

// checkFirstRead examines a process that has begun to serve.
func (l *ledger) checkFirstRead(p *process) {
	missing := p.required.minus(p.state.writes).minus(l.destroyed)
	if !missing.empty() && !l.diverges && p.machine.WireProtocol() >= 3 {
		l.s.violate("stale", "%v serves without the writes %v, which were acknowledged before it started", p.node, missing)
	}
}

// copies returns the acknowledged writes that a log or a process has, together with all their predecessors.
func (l *ledger) copies() (all writeSet) {
	add := func(held writeSet) {
		for _, a := range slices.Backward(l.acks) {
			if held.has(a.id) && !all.has(a.id) && a.writes.minus(held).empty() {
				all = all.union(a.writes)
			}
		}
	}
	for _, n := range l.s.nodes {
		for i := range n.dir.logs {
			add(n.dir.logs[i].writes())
		}
		for _, p := range n.data.processes {
			if p.loop.Alive() {
				add(p.state.writes)
			}
		}
	}
	return all
}

// lostBy returns the writes whose last copy an action destroys.
func (l *ledger) lostBy(action func()) writeSet {
	before := l.copies()
	action()
	return before.minus(l.copies())
}

// exit accounts for the end of a process. That alone must not cost a durable service anything.
func (l *ledger) exit(p *process, kill func()) {
	lost := l.lostBy(kill)
	if l.s.plan.State == stateDurable {
		lost = lost.intersect(l.exposed)
	}
	l.destroyed = l.destroyed.union(lost)
}

// tamper accounts for a fault that changes a directory.
func (l *ledger) tamper(n *serviceNode, change func()) {
	l.exposed = l.exposed.union(n.dir.logs[0].writes()).union(n.dir.logs[1].writes())
	l.destroyed = l.destroyed.union(l.lostBy(change))
	l.tampered = append(l.tampered, n)
	l.erased = l.erased || !slices.ContainsFunc(l.s.nodes, func(o *serviceNode) bool { return o.dir.record.Last.Number > 0 || o.dir.record.Damaged })
	stored := slices.DeleteFunc(l.s.loaded(), func(o *serviceNode) bool { return o.dir.blank() })
	if l.s.plan.State == stateMemory && n.dir.blank() && 2*len(stored) <= l.s.files.listed() { // to them it is a first start
		l.mayDiverge("in memory, a quorum of blank disks")
	}
	healthy := slices.DeleteFunc(l.s.loaded(), func(o *serviceNode) bool { return slices.Contains(l.tampered, o) })
	if l.planted && 2*len(healthy) <= len(l.s.loaded()) {
		l.mayDiverge("foreign copy, no healthy majority")
	}
}

func (l *ledger) setAside(p *process, data []byte, snapshot bool) {
	l.saved = l.saved.union(writesIn(data))
	p.log("aside", "writes %v", writesIn(data))
	if !snapshot {
		l.s.reach(p.node.host, "changes set aside")
		return
	}
	l.s.reach(p.node.host, "snapshot set aside")
	if !l.diverges && !l.forked && l.destroyed.empty() && !l.s.plan.Mixed && !sequence(data).foreign() {
		l.s.violate("alarm", "%v sets a snapshot aside, although no history can have diverged", p.node)
	}
}

// checkWait examines a service that waits although all nodes are present.
func (l *ledger) checkWait() {
	s := l.s
	s.reach(nil, "waits for an administrator")
	intact := func(n *serviceNode) bool {
		r, file := n.dir.record, n.data.current().file
		if file != nil && file.receiver && file.recency[1] < r.Last.Number {
			return false // the others may have committed changes during its unfinished transfer
		}
		return !slices.Contains(l.tampered, n) && r.Last.Number == max(l.lastSession, 1) && file != nil && l.current().minus(file.writes()).empty()
	}
	// A state that is being made durable can be lost before it has reached a disk.
	converting := s.faults["enable durability"] > 0
	if len(l.tampered) == 0 && !l.diverges && !converting || !l.planted && slices.ContainsFunc(s.loaded(), intact) {
		s.violate("wait", "the service waits, although the latest state is intact: %s", s.describe())
	}
}

func (l *ledger) checkEnd(final sequence) {
	missing := l.acknowledged.minus(writesIn(final)).minus(l.destroyed)
	if l.diverges {
		missing = missing.minus(l.saved)
		for _, n := range l.s.nodes {
			if !slices.Contains(l.s.loaded(), n) {
				missing = missing.minus(n.dir.logs[0].writes()).minus(n.dir.logs[1].writes())
			}
		}
	}
	if !missing.empty() {
		l.s.violate("discarded", "the acknowledged writes %v had a copy, which is neither in the primary nor set aside", missing)
	}
}
