package amf

import (
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// Others than the state only read what these functions return.

// Text is the configuration that all nodes have, without comments. "": there is none yet.
func (s *State) Text() string { return s.text }

// Waits says how long components may take to start before work is given out, and whether it has not been yet.
func (s *State) Waits() (time.Duration, bool) { return s.startup, s.text != "" && !s.begun }

// Life is a component from its start to its end.
type Life struct {
	*Component
	Presence Presence
	Number   uint64
	Client   replica.Client // that has registered it
}

// Free says whether a node may join: it is one of the model, and its place is not taken. names are those of the machine.
func (s *State) Free(names []string) (known, free bool) {
	n := s.place(names)
	return n != nil, n != nil && n.agent == (replica.Client{})
}

// Lives are the components of the node that has an agent. joined says that it is one of the model.
func (s *State) Lives(agent replica.Client) (list []Life, joined bool) {
	for _, n := range s.nodes {
		if n.agent != agent {
			continue
		}
		for u := range s.on(n) {
			for _, c := range u.components {
				list = append(list, c.life())
			}
		}
		return list, true
	}
	return nil, false
}

func (c *component) life() Life { return Life{c.Component, c.presence, c.number, c.client} }

// Find returns a component of a node.
func (s *State) Find(name string, node uint32) (l Life, ok bool) {
	c := s.names[name]
	if c == nil || c.unit.node.agent.Node != node {
		return l, false
	}
	return c.life(), true
}

type assignment struct {
	part string
	role Role
	call uint64
}

func (s *State) roles(c *component) (list []assignment) {
	for _, x := range c.cells {
		if x.has != None {
			list = append(list, assignment{x.part, x.has, x.call})
		}
	}
	return list
}

// Role returns what a component does for a part.
func (s *State) Role(name, part string) Role {
	if c := s.names[name]; c != nil {
		for _, a := range s.roles(c) {
			if a.part == part {
				return a.role
			}
		}
	}
	return None
}

// Owes says whether a component has not answered a call.
func (s *State) Owes(name string, call uint64) bool {
	if c := s.names[name]; c != nil {
		for _, a := range s.roles(c) {
			if a.call == call {
				return true
			}
		}
	}
	return false
}

// Member is a component with a role for a part.
type Member struct {
	Component string
	Role      Role
}

// Members are the components with a role for a part.
func (s *State) Members(part string) (list []Member) {
	at, ok := s.parts[part]
	if !ok {
		return nil
	}
	for _, p := range at.item.places {
		if c := &p.cells[at.index]; c.has != None {
			list = append(list, Member{c.component.Name, c.has})
		}
	}
	return list
}

// Part returns a part of the work by its name.
func (s *State) Part(name string) *Part {
	if at, ok := s.parts[name]; ok {
		return at.item.Parts[at.index]
	}
	return nil
}
