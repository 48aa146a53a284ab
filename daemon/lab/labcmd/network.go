//go:build linux

package labcmd

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/lab/fault"
)

// The commands that change the network, and what they have in common.

func (l *lab) cut(r request, say printf) error {
	w := l.network
	switch a := r.Nodes[0]; {
	case len(r.Nodes) == 1:
		w = w.add(fault.Fault{Kind: fault.Disconnect, Node: a, Link: r.Link})
	default:
		b := r.Nodes[1]
		w = w.add(fault.Fault{Kind: fault.Cut, Node: a, Peer: b, Link: r.Link})
		if !r.OneWay {
			w = w.add(fault.Fault{Kind: fault.Cut, Node: b, Peer: a, Link: r.Link})
		}
	}
	return l.change(w, say)
}

// partition puts the nodes that nobody names into a part of their own.
func (l *lab) partition(r request, say printf) error {
	parts, named := r.Parts, slices.Concat(r.Parts...)
	var rest []int
	for _, n := range l.hosts() {
		switch len(slices.DeleteFunc(slices.Clone(named), func(id int) bool { return id != n.id() })) {
		case 0:
			rest = append(rest, n.id())
		case 1:
		default:
			return fmt.Errorf("%s is listed in two partitions", hostName(n.id()))
		}
	}
	if rest != nil {
		parts = append(parts, rest)
	}
	if len(parts) < 2 {
		return errors.New("one partition contains all nodes; use `heal` to restore the network")
	}
	return l.change(l.network.add(fault.Fault{Kind: fault.Partition, Groups: parts}), say)
}

// shape delays or drops packets, and watches the ring for a while: nothing has to happen.
func (l *lab) shape(r request, say printf) error {
	w, err := l.network.shape(r, &l.plan)
	if err != nil {
		return err
	}
	if r.Percent == 0 && r.Delay == 0 || r.Percent == 100 {
		return l.change(w, say)
	}
	before, began := l.scene(), time.Now()
	if err := l.force(w, say); err != nil {
		return err
	}
	for end := time.After(lossWatch); ; {
		news := l.changed()
		if l.lastView().After(began) {
			return l.settle(before, began, say)
		}
		select {
		case <-news:
		case <-l.leaving:
			return errLeaving
		case <-end:
			rings, _, _ := before.rings()
			say("membership unchanged for %s; %s", seconds(lossWatch), before.summary(rings))
			return nil
		}
	}
}

func (l *lab) heal(_ request, say printf) error {
	if len(l.network) == 0 {
		return errors.New("no network faults are active; use `start` for nodes that are down")
	}
	return l.change(nil, say)
}

// change brings the network to another state and says what the cluster made of it.
func (l *lab) change(w network, say printf) error {
	before, began := l.scene(), time.Now()
	if err := l.force(w, say); err != nil {
		return err
	}
	return l.settle(before, began, say)
}

// force brings the network to another state and says what is new.
func (l *lab) force(w network, say printf) error {
	old := l.network.lines()
	l.mu.Lock()
	l.network = w
	l.mu.Unlock()
	if err := l.apply(); err != nil {
		return err
	}
	if len(w) == 0 {
		say("all network faults removed")
	}
	for _, line := range w.lines() {
		if !slices.Contains(old, line) {
			say("%s", line)
		}
	}
	return nil
}

// apply does what is not done yet for the network to be as the list of faults says.
func (l *lab) apply() error {
	shaping := slices.DeleteFunc(slices.Clone(l.network), func(f fault.Fault) bool { return !f.Kind.Shapes() })
	for i, f := range shaping {
		shaping[i] = l.plan.onHosts(f)
	}
	if err := l.Shape(rand.Uint64(), shaping...); err != nil {
		return err
	}
	split := ""
	for _, f := range l.network {
		if f.Kind == fault.Partition {
			if split = describe(f); l.applied[0] != split {
				if err := l.Partition(l.plan.onHosts(f).Groups...); err != nil {
					return err
				}
			}
		}
	}
	if split == "" && l.applied[0] != "" {
		if err := l.Heal(); err != nil {
			return err
		}
	}
	l.applied[0] = split
	for _, n := range l.hosts() {
		for link, has := range n.cables {
			if want := n.state != off && !l.network.pulled(link, n.id()); has != want {
				if err := l.SetLink(link, n.ID, want); err != nil {
					return err
				}
				n.cables[link] = want
			}
		}
		drop := l.network.filter(n.id(), l.plan.Links, func(node, link int) string { return l.host(node).IP(link) })
		all := ""
		if len(drop) > 0 {
			all = fmt.Sprint(drop)
		}
		if l.applied[n.ID] != all {
			if err := n.DropInbound(drop...); err != nil {
				return err
			}
			l.applied[n.ID] = all
		}
	}
	return nil
}
