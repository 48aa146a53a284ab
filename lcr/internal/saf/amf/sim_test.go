package amf

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

// machine is a node with its agent and programs.
type machine struct {
	node     *replicatest.Node
	agent    uint64
	asked    bool // the agent waits for an answer
	retired  bool // it has left for ever
	done     map[string]uint64
	programs map[string]*program // by component
}

// program is a component that runs. It knows what it has been told.
type program struct {
	client     uint64
	registered bool
	roles      map[string]Role
	owes       []Event
}

type world struct {
	*replicatest.Cluster
	conf     string
	machines map[*replicatest.Node]*machine
	next     uint64
	now      int64
	moves    int
}

func (w *world) number() uint64 {
	w.next++
	return w.next
}

// reset is the start of a machine, or what it does when the others have gone on without it: its programs are ended.
func (w *world) reset(n *replicatest.Node) {
	w.machines[n] = &machine{node: n, agent: w.number(), done: make(map[string]uint64), programs: make(map[string]*program)}
}

func (w *world) propose(n *replicatest.Node, client uint64, r Request) {
	w.now += 1e6
	r.Now = w.now
	n.Machine.Propose(client, w.number(), r.Append())
}

// serve has the agent of a node do what the state wants. It says whether there was anything to do.
func (w *world) serve(m *machine) bool {
	s := m.node.State.(*State)
	lives, joined := s.Lives(replica.Client{Node: m.node.ID, Number: m.agent})
	if !joined {
		names := []string{fmt.Sprint("host", m.node.ID)}
		if _, free := s.Free(names); m.retired || m.asked || !free && s.Text() != "" {
			return false
		}
		m.asked = true
		w.propose(m.node, m.agent, Request{Op: Join, Text: w.conf, Names: names})
		return true
	}
	for _, l := range lives {
		if m.done[l.Name] == l.Number {
			continue
		}
		switch l.Presence {
		case Cleaning:
			w.kill(m, l.Name)
			w.propose(m.node, m.agent, Request{Op: Cleaned, Name: l.Name, Number: l.Number})
		case Starting:
			p := &program{client: w.number(), roles: make(map[string]Role)}
			m.programs[l.Name] = p
			w.propose(m.node, p.client, Request{Op: Register, Name: l.Name})
		}
		m.done[l.Name] = l.Number
		return true
	}
	return false
}

func (w *world) kill(m *machine, name string) {
	if p := m.programs[name]; p != nil {
		delete(m.programs, name)
		m.node.Machine.Leave(p.client)
	}
}

// respond has a program answer a call, if it has not yet.
func (w *world) respond(m *machine, p *program, result cserr.Error) bool {
	if len(p.owes) == 0 {
		return false
	}
	e := p.owes[0]
	p.owes = p.owes[1:]
	w.propose(m.node, p.client, Request{Op: Respond, Number: e.Call, Error: result})
	return true
}

func (w *world) pick(m *machine) (name string, p *program) {
	if len(m.programs) == 0 {
		return "", nil
	}
	names := slices.Sorted(maps.Keys(m.programs))
	name = names[w.R.Intn(len(names))]
	return name, m.programs[name]
}

// act lets one machine do something.
func (w *world) act() {
	n := w.Nodes[w.R.Intn(len(w.Nodes))]
	if n.Machine == nil || !n.Machine.Serving() {
		return
	}
	m := w.machines[n]
	name, p := w.pick(m)
	switch x := w.R.Intn(100); {
	case x < 50 || p == nil:
		w.serve(m)
	case x < 90:
		w.respond(m, p, cserr.OK)
	case x < 91:
		w.respond(m, p, cserr.FailedOperation)
	case x < 94:
		w.Say("%s dies on node %d", name, n.ID)
		w.kill(m, name)
	case x < 96:
		w.Say("%s is reported on node %d", name, n.ID)
		w.propose(n, p.client, Request{Op: Report, Name: name, Recovery: Recovery(w.R.Intn(9))})
	case x < 97:
		w.propose(n, m.agent, Request{Op: Failed, Name: name, Number: m.done[name], Recovery: ComponentFailover})
	case x < 98:
		w.propose(n, p.client, Request{Op: Unregister, Name: name})
	case x < 99:
		w.propose(n, p.client, Request{Op: Clear, Name: name})
	default:
		w.propose(n, m.agent, Request{Op: Begin})
	}
}

func (w *world) event(n *replicatest.Node, to replica.Client, b []byte) {
	if to.Node != n.ID {
		return
	}
	e, err := ParseEvent(b)
	if err != nil {
		w.Failf("%v", err)
	}
	p := w.machines[n].programs[e.Component]
	if p == nil || p.client != to.Number {
		return // it has died
	}
	if (p.roles[e.Part] == None) != e.First {
		w.Failf("%s had role %d for %s, and is told %+v", e.Component, p.roles[e.Part], e.Part, e)
	}
	if e.Role == Active {
		w.moves++
	}
	w.Say("node %d: %s is told %+v", n.ID, e.Component, e)
	if p.roles[e.Part] = e.Role; e.Role == None {
		delete(p.roles, e.Part)
	}
	p.owes = append(p.owes, e)
}

// exclusion is what matters: no two programs do the same work on nodes that may act. Nor is a unit busy while it should be ready.
func (w *world) exclusion() {
	active := make(map[string]string)
	for _, n := range w.Nodes {
		if n.Machine == nil || !n.Machine.Serving() {
			continue
		}
		for _, g := range n.State.(*State).groups {
			for _, u := range g.units {
				if u.items[Active] > 0 && u.items[Standby] > 0 {
					w.Failf("%s is active and standby at once", u.Name)
				}
			}
		}
		for name, p := range w.machines[n].programs {
			for part, r := range p.roles {
				if r != Active {
					continue
				}
				if other := active[part]; other != "" {
					w.Failf("%s and %s are both active for %s", other, name, part)
				}
				active[part] = name
			}
		}
	}
}

// settle lets all programs do what they should, until nothing is left to do.
func (w *world) settle() {
	for range 10000 {
		some := false
		for _, n := range w.Nodes {
			m := w.machines[n]
			some = w.serve(m) || some
			for _, name := range slices.Sorted(maps.Keys(m.programs)) {
				some = w.respond(m, m.programs[name], cserr.OK) || some
			}
		}
		if w.Rest(); !some {
			return
		}
	}
	w.Failf("it never comes to rest")
}

// judge compares what the programs believe with the state, and looks for work that nobody does.
func (w *world) judge() {
	s := w.Nodes[0].State.(*State)
	for _, g := range s.groups {
		able := 0
		for _, u := range g.units {
			if u.ready() {
				able++
			}
			for _, c := range u.components {
				believed := map[string]Role{}
				for _, m := range w.machines {
					if p := m.programs[c.Name]; p != nil {
						believed = p.roles
					}
				}
				roles := map[string]Role{}
				for _, a := range s.roles(c) {
					roles[a.part] = a.role
				}
				if !maps.Equal(roles, believed) {
					w.Failf("%s believes %v, the state has %v", c.Name, believed, roles)
				}
			}
		}
		for _, it := range g.items {
			for _, part := range it.Parts {
				roles := make(map[Role]int)
				for _, m := range w.machines {
					for _, p := range m.programs {
						roles[p.roles[part.Name]]++
					}
				}
				if able > 0 && roles[Active] != 1 || able > g.Active && roles[Standby] != 1 {
					w.Failf("%d do %s, and %d are ready for it; %d units of %s could", roles[Active], part.Name, roles[Standby], able, g.Name)
				}
			}
		}
	}
}

// testConf has a group of each kind, with a unit on each node.
func testConf(nodes int) string {
	text, units := "safAmfCluster = C {\n", ""
	for i := range nodes {
		text += fmt.Sprintf("safAmfNode = N%d {\n saAmfNodeClmNode = host%d\n saAmfNodeSuFailoverMax = 100\n}\n", i+1, i+1)
		units += fmt.Sprintf("safSu = U%d {\n saAmfSUHostedByNode = N%d\n safComp = A {\n saAmfCompCsTypes {\n a\n }\n }\n"+
			"safComp = B {\n saAmfCompRecoveryOnError = component_failover\n saAmfCompCsTypes {\n b\n c\n }\n }\n }\n", i+1, i+1)
	}
	work := func(group, name, types string) string {
		text := fmt.Sprintf("safSi = %s {\n saAmfSIProtectedbySG = %s\n", name, group)
		for _, t := range types {
			text += fmt.Sprintf("safCsi = %c {\n saAmfCSTypeName = %c\n }\n", t, t)
		}
		return text + "}\n"
	}
	return Normal(text + "safApp = X {\n safSg = two {\n saAmfSGRedundancyModel = 2n\n" + units + "}\n" +
		"safSg = more {\n saAmfSGRedundancyModel = nplusm\n saAmfSGNumPrefActiveSUs = 2\n saAmfSGNumPrefStandbySUs = 1\n" + units + "}\n" +
		work("two", "one", "ab") + work("two", "other", "b") + work("more", "first", "a") + work("more", "second", "bc") + work("more", "third", "abc") +
		"safCSType = a {\n}\nsafCSType = b {\n}\nsafCSType = c {\n}\n}\n}\n")
}

func simulate(t *testing.T, seed int64) {
	w := &world{machines: make(map[*replicatest.Node]*machine)}
	w.Cluster = replicatest.New(t, seed)
	w.Answer = func(n *replicatest.Node, c replica.Client, _ uint64, answer []byte) {
		m := w.machines[n]
		if c.Number == m.agent {
			m.asked = false
		}
	}
	w.Died = w.reset
	w.Lost = func(n *replicatest.Node) {
		m := w.machines[n]
		n.Machine.Leave(m.agent)
		for _, name := range slices.Sorted(maps.Keys(m.programs)) {
			w.kill(m, name)
		}
		w.reset(n)
	}
	w.New = func(n *replicatest.Node) replica.State {
		w.reset(n)
		return New(func(to replica.Client, e []byte) { w.event(n, to, e) })
	}
	nodes := 3 + 2*w.R.Intn(2)
	w.conf = testConf(nodes)
	w.Start(nodes)
	for range 3000 {
		if w.R.Intn(3) > 0 {
			w.act()
		} else {
			w.Step()
		}
		w.exclusion()
	}
	w.Heal()
	w.settle()
	w.propose(w.Nodes[0], w.machines[w.Nodes[0]].agent, Request{Op: Begin})
	w.Rest()
	w.settle()
	w.judge()
	m := w.machines[w.Nodes[w.R.Intn(nodes)]]
	w.Say("node %d retires", m.node.ID)
	m.retired = true
	m.node.Machine.Leave(m.agent)
	for _, name := range slices.Sorted(maps.Keys(m.programs)) {
		w.kill(m, name)
	}
	w.Rest()
	w.settle()
	w.judge()
	moved += w.moves
}

// moved counts all that has been given to somebody.
var moved int

// TestSimulation lets programs and nodes fail in clusters that break: SEEDS of them, or the one with SEED.
func TestSimulation(t *testing.T) {
	replicatest.Seeds(t, 100, simulate)
	if moved == 0 {
		t.Error("nobody had anything to do")
	}
	t.Logf("work was given to a program %d times", moved)
}
