package amf

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// usable says that a unit keeps its work. Some of its components may be starting again.
func (u *unit) usable() bool { return u.node.agent != (replica.Client{}) && !u.leaving && !u.down }

// ready says that it can take more.
func (u *unit) ready() bool {
	return u.usable() && !slices.ContainsFunc(u.components, func(c *component) bool { return c.presence != Up })
}

// settle gives work to those that can do it.
func (s *State) settle() {
	if !s.begun {
		return
	}
	for _, g := range s.groups {
		g.plan()
		for _, it := range g.items {
			for _, p := range it.places {
				for part := range p.cells {
					s.drive(p, part)
				}
			}
		}
	}
}

// plan decides about roles. Whoever has one keeps it.
func (g *group) plan() {
	ready := make([]bool, len(g.units))
	for i, u := range g.units {
		u.items, ready[i] = [Standby + 1]int{}, u.ready()
	}
	for _, it := range g.items {
		for _, p := range it.places {
			if !p.unit.usable() {
				p.role = None
			}
			p.unit.items[p.role]++
		}
	}
	for _, it := range g.items {
		if it.with(Active) == nil {
			it.give(Active, ready, g.fitActive)
		}
	}
	for _, it := range g.items {
		if it.with(Active) != nil && it.with(Standby) == nil {
			it.give(Standby, ready, g.fitStandby)
		}
	}
}

// give finds the place that is the best one for a role: with the lowest number.
func (it *item) give(r Role, ready []bool, fit func(p *place, busy int) int) {
	busy := 0 // units with the role
	for _, p := range it.places {
		if p.unit.items[r] > 0 {
			busy++
		}
	}
	var found *place
	least := unfit
	for _, p := range it.places {
		if !ready[p.unit.index] {
			continue
		}
		if n := fit(p, busy); n < least {
			found, least = p, n
		}
	}
	if found == nil {
		return
	}
	if r == Active {
		found.unit.dismiss()
	}
	found.set(r)
}

func (p *place) set(r Role) {
	p.unit.items[p.role]--
	p.role = r
	p.unit.items[r]++
}

// with returns the place that has a role.
func (it *item) with(r Role) *place {
	if i := slices.IndexFunc(it.places, func(p *place) bool { return p.role == r }); i >= 0 {
		return it.places[i]
	}
	return nil
}

// unfit is said of a place that cannot have a role.
const unfit = 1 << 40

// fitActive prefers the unit that has been prepared for the work, then one without any.
func (g *group) fitActive(p *place, busy int) int {
	active := p.unit.items[Active]
	switch {
	case active >= g.MostActive || active == 0 && busy >= g.Active:
		return unfit
	case slices.ContainsFunc(p.cells, func(c cell) bool { return c.has == Standby }):
		return 0
	case active == 0 && p.unit.items[Standby] == 0:
		return 1
	case active > 0:
		return 1 + active
	}
	return unfit - 1 // it is prepared for other work
}

// fitStandby spreads the work. A unit is not active and standby at once.
func (g *group) fitStandby(p *place, busy int) int {
	standby := p.unit.items[Standby]
	if p.unit.items[Active] > 0 || standby >= g.MostStandby || standby == 0 && busy >= g.Standby {
		return unfit
	}
	return standby
}

// dismiss takes from a unit all work that it is standby for.
func (u *unit) dismiss() {
	for i := 0; u.items[Standby] > 0 && i < len(u.group.items); i++ {
		if p := u.group.items[i].places[u.index]; p.role == Standby {
			p.set(None)
		}
	}
}

// active is where a part is done, or has been and may still be.
func (it *item) active(part int) *place {
	i := slices.IndexFunc(it.places, func(p *place) bool { return p.cells[part].has == Active })
	if i < 0 {
		return nil
	}
	return it.places[i]
}

// drive tells a component its role, if it may have it already.
func (s *State) drive(p *place, part int) {
	c := &p.cells[part]
	if c.component.presence != Up || c.call != 0 || c.has == p.role {
		return
	}
	e := Event{Component: c.component.Name, Part: p.item.Parts[part].Name, Role: p.role, First: c.has == None}
	active := p.item.active(part)
	switch p.role {
	case Active:
		if active != nil {
			return // two must never do the same
		}
		if b := p.item.before[part]; b != nil && b != c.component {
			e.Other = b.Name
		}
		p.item.before[part] = c.component
	case Standby:
		if active == nil || active.role != Active || active.cells[part].call != 0 {
			return
		}
		e.Other = active.cells[part].component.Name
	}
	s.last++
	c.call, c.next = s.last, p.role
	if p.role != None {
		c.has = p.role
	}
	e.Call = c.call
	if s.Tell != nil {
		s.Tell(c.component.client, e.append())
	}
}
