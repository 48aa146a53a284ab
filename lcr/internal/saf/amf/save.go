package amf

import (
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// maxTimes bounds a list of times.
const maxTimes = 1 << 16

func writeClient(w *pack.Writer, c replica.Client) { w.Uint(uint64(c.Node), c.Number) }

func readClient(r *pack.Reader) replica.Client {
	return replica.Client{Node: uint32(r.Uint()), Number: r.Uint()}
}

// Save implements replica.State.
func (s *State) Save() ([]byte, error) {
	var w pack.Writer
	w.Uint(s.last)
	w.Bool(s.begun)
	w.Bytes([]byte(s.text))
	for _, n := range s.nodes {
		writeClient(&w, n.agent)
		w.Uint(uint64(n.now))
	}
	for _, g := range s.groups {
		for _, u := range g.units {
			u.save(&w)
		}
		for _, it := range g.items {
			for _, b := range it.before {
				name := ""
				if b != nil {
					name = b.Name
				}
				w.Bytes([]byte(name))
			}
			for _, p := range it.places {
				w.Uint(uint64(p.role))
				for _, c := range p.cells {
					w.Uint(uint64(c.has), uint64(c.next), c.call)
				}
			}
		}
	}
	return w, nil
}

func (u *unit) save(w *pack.Writer) {
	w.Bool(u.leaving)
	w.Bool(u.down)
	for _, times := range [][]int64{u.componentRestarts, u.restarts, u.failovers} {
		w.Uint(uint64(len(times)))
		for _, t := range times {
			w.Uint(uint64(t))
		}
	}
	for _, c := range u.components {
		w.Uint(uint64(c.presence), c.number)
		writeClient(w, c.client)
	}
}

// Load implements replica.State.
func (s *State) Load(saved []byte) error {
	*s = State{Tell: s.Tell}
	r := pack.Read(saved)
	last, begun, text := r.Uint(), r.Bool(), string(r.Bytes())
	if text != "" {
		if err := s.configure(text); err != nil {
			return err
		}
	}
	s.last, s.begun = last, begun
	for _, n := range s.nodes {
		n.agent, n.now = readClient(r), int64(r.Uint())
	}
	for _, g := range s.groups {
		for _, u := range g.units {
			u.load(r)
		}
		for _, it := range g.items {
			for i := range it.before {
				it.before[i] = s.names[string(r.Bytes())]
			}
			for _, p := range it.places {
				p.role = Role(r.Uint())
				for i := range p.cells {
					c := &p.cells[i]
					c.has, c.next, c.call = Role(r.Uint()), Role(r.Uint()), r.Uint()
				}
			}
		}
	}
	return r.Verify(saved, s.invariants, s.Save)
}

func (u *unit) load(r *pack.Reader) {
	u.leaving, u.down = r.Bool(), r.Bool()
	for _, times := range []*[]int64{&u.componentRestarts, &u.restarts, &u.failovers} {
		for range r.CountUpTo(maxTimes) {
			*times = append(*times, int64(r.Uint()))
		}
	}
	for _, c := range u.components {
		c.presence, c.number, c.client = Presence(r.Uint()), r.Uint(), readClient(r)
	}
}

// Ask lists the parts of the work: name, the node that does it, and the one that is ready for it. 0: there is none.
func (s *State) Ask([]byte) []byte {
	var w pack.Writer
	for _, g := range s.groups {
		for _, it := range g.items {
			for i, part := range it.Parts {
				var nodes [Standby + 1]uint32
				for _, p := range it.places {
					if has := p.cells[i].has; has == Active || has == Standby {
						nodes[has] = p.unit.node.agent.Node
					}
				}
				w.Bytes([]byte(part.Name))
				w.Uint(uint64(nodes[Active]), uint64(nodes[Standby]))
			}
		}
	}
	return w
}
