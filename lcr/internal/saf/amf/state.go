package amf

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Presence is what there is of a component.
type Presence uint64

// The values. A component goes through them in this order, and back to Cleaning when it fails.
const (
	Away     Presence = iota // its node is not here, or it has failed too often
	Cleaning                 // what is left of it is being ended
	Starting                 // it has to register
	Up
)

// State has all components and their work. Use New.
type State struct {
	// Tell sends an event to the client that has registered a component.
	Tell func(to replica.Client, event []byte)

	text    string // the configuration; "" until a node with one has come
	startup time.Duration
	nodes   []*node
	groups  []*group
	names   map[string]*component
	parts   map[string]partOf
	begun   bool
	last    uint64 // number of a call, or of a life
}

// partOf locates a part of the work.
type partOf struct {
	item  *item
	index int
}

type node struct {
	*Node
	agent replica.Client // zero: the node is not here
	now   int64          // when it has asked for something last
}

type group struct {
	*Group
	units []*unit
	items []*item
}

type unit struct {
	*Unit
	group      *group
	node       *node
	components []*component
	index      int // in the group, and of its place in each item
	// leaving: its work goes to others. down: it has failed too often, and is not started again.
	leaving, down bool
	// When these have happened lately.
	componentRestarts, restarts, failovers []int64
	items                                  [Standby + 1]int // by role
}

type component struct {
	*Component
	unit     *unit
	presence Presence
	number   uint64 // counts its lives; news of an earlier one mean nothing
	client   replica.Client
	cells    []cellOf
}

// cellOf is a cell with the name of its part.
type cellOf struct {
	*cell
	part string
}

// item is work, with a place for each unit.
type item struct {
	*Item
	places []*place
	before []*component // that were active last, by part
}

type place struct {
	unit  *unit
	item  *item
	role  Role // which it is to have
	cells []cell
}

// cell is what a component knows of its role for a part.
type cell struct {
	component *component
	has, next Role   // next is has, unless a call tells it otherwise
	call      uint64 // without an answer; 0: none
}

// New returns a state without a configuration. tell may be nil.
func New(tell func(to replica.Client, event []byte)) *State { return &State{Tell: tell} }

// configure takes a configuration.
func (s *State) configure(text string) error {
	m, err := Parse(text)
	if err != nil {
		return err
	}
	*s = State{Tell: s.Tell, text: text, startup: m.Startup, names: make(map[string]*component), last: s.last}
	s.parts = make(map[string]partOf)
	for _, n := range m.Nodes {
		s.nodes = append(s.nodes, &node{Node: n})
	}
	for _, conf := range m.Groups {
		g := &group{Group: conf}
		s.groups = append(s.groups, g)
		for _, conf := range conf.Units {
			u := &unit{Unit: conf, group: g, index: len(g.units), node: s.nodes[slices.IndexFunc(m.Nodes, func(n *Node) bool { return n.Name == conf.Node })]}
			g.units = append(g.units, u)
			for _, conf := range conf.Components {
				c := &component{Component: conf, unit: u}
				u.components = append(u.components, c)
				s.names[c.Name] = c
			}
		}
		for _, conf := range conf.Items {
			it := &item{Item: conf, before: make([]*component, len(conf.Parts))}
			g.items = append(g.items, it)
			for i, part := range conf.Parts {
				s.parts[part.Name] = partOf{it, i}
			}
			for _, u := range g.units {
				p := &place{unit: u, item: it, cells: make([]cell, len(conf.Parts))}
				it.places = append(it.places, p)
				for i, part := range conf.Parts {
					c := u.components[u.takes(part.Type)]
					p.cells[i].component, c.cells = c, append(c.cells, cellOf{&p.cells[i], part.Name})
				}
			}
		}
	}
	return nil
}

// Change makes one change. It implements replica.State.
func (s *State) Change(by replica.Client, change []byte) []byte {
	r, err := ParseRequest(change)
	if err != nil {
		return answer(cserr.InvalidParam)
	}
	result := s.apply(by, r)
	s.settle()
	return answer(result)
}

func (s *State) apply(by replica.Client, r Request) cserr.Error {
	for _, n := range s.nodes {
		if n.agent.Node == by.Node {
			n.now = max(n.now, r.Now)
		}
	}
	switch r.Op {
	case Join:
		return s.join(by, r)
	case Begin:
		s.begun = s.text != ""
		return cserr.OK
	case Respond:
		return s.respond(by, r)
	}
	c := s.names[r.Name]
	switch {
	case s.text == "":
		return cserr.TryAgain
	case c == nil && r.Op == Register:
		return cserr.InvalidParam
	case c == nil:
		return cserr.NotExist
	}
	switch r.Op {
	case Cleaned, Failed:
		if c.unit.node.agent != by || c.number != r.Number {
			return cserr.NotExist
		}
		if r.Op == Cleaned {
			s.cleaned(c)
		} else {
			s.fail(c, r.Recovery)
		}
		return cserr.OK
	case Register:
		return s.register(by, c)
	case Unregister:
		if c.presence != Up || c.client != by {
			return cserr.NotExist
		}
		s.fail(c, NoRecommendation)
		return cserr.OK
	case Clear:
		if c.unit.down {
			s.begin(c.unit)
		}
		return cserr.OK
	case Report:
		s.fail(c, r.Recovery)
		return cserr.OK
	}
	return cserr.InvalidParam
}

// join takes the agent of a node. What is left of its components is cleaned before they are started.
func (s *State) join(by replica.Client, r Request) cserr.Error {
	if s.text == "" {
		if r.Text == "" || len(r.Text) > MaxText || s.configure(r.Text) != nil {
			return cserr.TryAgain
		}
	}
	n := s.place(r.Names)
	if n == nil {
		return cserr.NotExist
	}
	if n.agent != (replica.Client{}) {
		return cserr.Exist
	}
	n.agent = by
	for u := range s.on(n) {
		s.begin(u)
	}
	return cserr.OK
}

// place is the node that a machine is in the model.
func (s *State) place(names []string) *node {
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return slices.Contains(names, n.Host) })
	if i < 0 {
		return nil
	}
	return s.nodes[i]
}

// on are the units of a node.
func (s *State) on(n *node) func(yield func(*unit) bool) {
	return func(yield func(*unit) bool) {
		for _, g := range s.groups {
			for _, u := range g.units {
				if u.node == n && !yield(u) {
					return
				}
			}
		}
	}
}

func (s *State) register(by replica.Client, c *component) cserr.Error {
	switch {
	case c.unit.node.agent.Node != by.Node || c.unit.node.agent == (replica.Client{}):
		return cserr.InvalidParam
	case c.presence == Up:
		return cserr.Exist
	case c.presence != Starting:
		return cserr.TryAgain
	}
	c.presence, c.client = Up, by
	if !s.begun {
		s.begun = !slices.ContainsFunc(s.groups, func(g *group) bool {
			return slices.ContainsFunc(g.units, func(u *unit) bool { return !u.ready() })
		})
	}
	return cserr.OK
}

func (s *State) respond(by replica.Client, r Request) cserr.Error {
	for _, g := range s.groups {
		for _, it := range g.items {
			for _, p := range it.places {
				for i := range p.cells {
					if c := &p.cells[i]; c.call == r.Number && r.Number != 0 && c.component.client == by {
						c.call, c.has = 0, c.next
						if r.Error != cserr.OK {
							s.fail(c.component, NoRecommendation)
						}
						return cserr.OK
					}
				}
			}
		}
	}
	return cserr.InvalidParam
}

// begin ends what is left of the components of a unit, and then starts them.
func (s *State) begin(u *unit) {
	u.leaving, u.down = true, false
	u.componentRestarts, u.restarts, u.failovers = nil, nil, nil
	for _, c := range u.components {
		c.presence = Starting
		s.clean(c)
	}
}

// clean has a component ended. Its work is still its own until it is.
func (s *State) clean(c *component) {
	if c.presence == Starting || c.presence == Up {
		s.last++
		c.presence, c.number, c.client = Cleaning, s.last, replica.Client{}
	}
}

// cleaned is called when nothing is left of a component.
func (s *State) cleaned(c *component) {
	if c.presence != Cleaning {
		return
	}
	s.forget(c)
	s.last++
	if c.presence, c.number = Starting, s.last; c.unit.down {
		c.presence = Away
	}
	if !slices.ContainsFunc(c.unit.components, func(c *component) bool { return c.presence == Cleaning }) {
		c.unit.leaving = false
	}
}

// forget says that a component has no role any more.
func (s *State) forget(c *component) {
	for _, at := range c.cells {
		*at.cell = cell{component: c}
	}
}

// again counts an event, and says whether it has happened too often.
func (l Limit) again(times *[]int64, now int64) bool {
	old := func(t int64) bool { return time.Duration(now-t) > l.Within }
	*times = append(slices.DeleteFunc(*times, old), now)
	return len(*times) > l.Most
}

// fail does something about an error of a component. If that has been done too often, it does more.
func (s *State) fail(c *component, r Recovery) {
	if c.presence != Starting && c.presence != Up {
		return // it is being ended already
	}
	if r == NoRecommendation || r > ApplicationRestart || r == 0 {
		r = c.Recovery
	}
	switch r {
	case ComponentFailover:
		s.failover(c.unit)
	case NodeSwitchover, NodeFailover, NodeFailfast:
		for u := range s.on(c.unit.node) {
			s.failover(u)
		}
	case ApplicationRestart, ClusterReset:
		for _, g := range s.groups {
			if r == ApplicationRestart && g.App != c.unit.group.App {
				continue
			}
			for _, u := range g.units {
				u.end(s)
			}
		}
	default:
		u := c.unit
		switch {
		case !u.group.ComponentRestarts.again(&u.componentRestarts, u.node.now):
			s.clean(c)
		case !u.group.UnitRestarts.again(&u.restarts, u.node.now):
			u.componentRestarts = nil
			u.end(s)
		default:
			s.failover(u)
		}
	}
}

// end ends all components of a unit. They start again, and have their work back then.
func (u *unit) end(s *State) {
	for _, c := range u.components {
		s.clean(c)
	}
}

// failover gives the work of a unit to others. The unit is started again, unless that has been tried too often.
func (s *State) failover(u *unit) {
	if !u.usable() {
		return
	}
	u.leaving, u.componentRestarts, u.restarts = true, nil, nil
	u.down = u.node.Failovers.again(&u.failovers, u.node.now)
	u.end(s)
}

// Gone implements replica.State.
func (s *State) Gone(client replica.Client) {
	for _, n := range s.nodes {
		if n.agent != client {
			continue
		}
		n.agent = replica.Client{}
		for u := range s.on(n) {
			for _, c := range u.components {
				c.presence, c.client = Away, replica.Client{}
				s.forget(c)
			}
		}
	}
	for _, g := range s.groups {
		for _, u := range g.units {
			for _, c := range u.components {
				if c.presence == Up && c.client == client {
					s.fail(c, NoRecommendation)
				}
			}
		}
	}
	s.settle()
}
