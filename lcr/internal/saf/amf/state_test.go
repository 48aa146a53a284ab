package amf

import (
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// desk is a state whose nodes do at once what it wants, and what its components have been told.
type desk struct {
	t *testing.T
	*State
	now   int64
	told  []string
	calls map[uint64]replica.Client // without an answer
}

func agentOf(node uint32) replica.Client { return replica.Client{Node: node, Number: 1} }

func newDesk(t *testing.T) *desk {
	d := &desk{t: t, calls: make(map[uint64]replica.Client)}
	d.State = New(func(to replica.Client, b []byte) {
		e, err := ParseEvent(b)
		if err != nil {
			t.Fatal(err)
		}
		short := func(name string) string { return strings.Split(strings.TrimPrefix(name, "safComp=A,safSu="), ",")[0] }
		text := fmt.Sprintf("%s:%d %s", short(e.Component), e.Role, strings.Split(e.Part, "safSi=")[1][:1])
		if e.Other != "" {
			text += " " + short(e.Other)
		}
		d.told = append(d.told, text)
		d.calls[e.Call] = to
	})
	return d
}

func (d *desk) do(by replica.Client, r Request, want cserr.Error) {
	d.t.Helper()
	d.now += 1e9
	r.Now = d.now
	if got := ParseAnswer(d.Change(by, r.Append())); got != want {
		d.t.Fatalf("%+v: %v, want %v", r, got, want)
	}
}

// join has a node with the configuration of these tests. Its units have one component.
func (d *desk) join(node uint32, conf string) {
	d.t.Helper()
	d.do(agentOf(node), Request{Op: Join, Text: conf, Names: []string{fmt.Sprint("host", node)}}, cserr.OK)
	d.serve(node)
}

// serve has a node end and start what it should.
func (d *desk) serve(node uint32) {
	d.t.Helper()
	for more := true; more; {
		more = false
		lives, _ := d.Lives(agentOf(node))
		for _, l := range lives {
			switch l.Presence {
			case Cleaning:
				d.do(agentOf(node), Request{Op: Cleaned, Name: l.Name, Number: l.Number}, cserr.OK)
				more = true
			case Starting:
				d.do(replica.Client{Node: node, Number: l.Number + 100}, Request{Op: Register, Name: l.Name}, cserr.OK)
			}
		}
	}
}

// expect compares what components have been told. They answer then.
func (d *desk) expect(want ...string) {
	d.t.Helper()
	var all []string
	for len(d.told) > 0 {
		all = append(all, d.told...)
		d.told = nil
		for _, call := range slices.Sorted(maps.Keys(d.calls)) {
			by := d.calls[call]
			delete(d.calls, call)
			d.do(by, Request{Op: Respond, Number: call, Error: cserr.OK}, cserr.OK)
		}
	}
	if !slices.Equal(all, want) {
		d.t.Errorf("told %q, want %q", all, want)
	}
}

func conf(model string, units int, items ...string) string {
	text, group := "safAmfCluster = C {\n", "safSg = g {\n"+model+"\n"
	for i := 1; i <= units; i++ {
		text += fmt.Sprintf("safAmfNode = N%d {\nsaAmfNodeClmNode = host%d\n}\n", i, i)
		group += fmt.Sprintf("safSu = U%d {\nsaAmfSUHostedByNode = N%d\nsafComp = A {\nsaAmfCompCsTypes {\na\n}\n}\n}\n", i, i)
	}
	text += "safApp = X {\n" + group + "}\n"
	for _, it := range items {
		text += "safSi = " + it + " {\nsafCsi = c {\nsaAmfCSTypeName = a\n}\n}\n"
	}
	return text + "safCSType = a {\n}\n}\n}\n"
}

const name = "safComp=A,safSu=U%d,safSg=g,safApp=X"

// fail reports an error of the component of a node.
func (d *desk) fail(node uint32, r Recovery) {
	d.t.Helper()
	l, _ := d.Find(fmt.Sprintf(name, node), node)
	d.do(agentOf(node), Request{Op: Failed, Name: l.Name, Number: l.Number, Recovery: r}, cserr.OK)
}

// In 1.1.4 no message of the service reached anybody.
func TestWorkMoves(t *testing.T) {
	d := newDesk(t)
	text := conf("saAmfSGRedundancyModel = 2n", 3, "x", "y")
	d.join(1, text)
	d.join(2, text)
	d.expect()
	d.join(3, text) // all are there
	d.expect("U1:1 x", "U1:1 y", "U2:2 x U1", "U2:2 y U1")

	in := pack.Read(d.Ask(nil))
	if part, active, standby := string(in.Bytes()), in.Uint(), in.Uint(); part != "safCsi=c,safSi=x,safApp=X" || active != 1 || standby != 2 {
		t.Errorf("%s is done by node %d, and %d is ready", part, active, standby)
	}

	t.Log("the node dies")
	d.Gone(agentOf(1))
	d.expect("U2:1 x U1", "U2:1 y U1", "U3:2 x U2", "U3:2 y U2")
	d.join(1, "") // it has nothing to do
	d.expect()

	t.Log("the program dies: another one may only begin when nothing is left of it")
	d.fail(2, ComponentFailover)
	d.expect()
	d.serve(2)
	d.expect("U3:1 x U2", "U3:1 y U2", "U1:2 x U3", "U1:2 y U3")
}

func TestRestartKeepsWork(t *testing.T) {
	d := newDesk(t)
	text := conf("saAmfSGCompRestartMax = 1\nsaAmfSGSuRestartMax = 1\nsaAmfSGCompRestartProb = 10000\nsaAmfSGSuRestartProb = 100000", 2, "x")
	d.join(1, text)
	d.join(2, text)
	d.expect("U1:1 x", "U2:2 x U1")
	d.fail(1, ComponentRestart)
	d.serve(1)
	d.expect("U1:1 x")
	t.Log("the second time within ten seconds the unit restarts, then again a component, then another unit has to do it")
	d.fail(1, ComponentRestart)
	d.serve(1)
	d.expect("U1:1 x")
	d.fail(1, ComponentRestart)
	d.serve(1)
	d.expect("U1:1 x")
	d.fail(1, ComponentRestart)
	d.serve(1)
	d.expect("U2:1 x U1", "U1:2 x U2")
	t.Log("long after that it begins anew")
	d.now += 1e12
	d.fail(2, ComponentRestart)
	d.serve(2)
	d.expect("U2:1 x")
}

// Two are active, one is ready for the work of both. When it has to do that of one, nobody is ready for the other's.
func TestNPlusM(t *testing.T) {
	d := newDesk(t)
	text := conf("saAmfSGRedundancyModel = nplusm\nsaAmfSGNumPrefActiveSUs = 2", 3, "x", "y", "z")
	for i := range 3 {
		d.join(uint32(i+1), text)
	}
	d.expect("U1:1 x", "U2:1 y", "U1:1 z", "U3:2 x U1", "U3:2 y U2", "U3:2 z U1")
	d.Gone(agentOf(2))
	d.expect("U3:0 x", "U3:1 y U2", "U3:0 z")
	d.join(2, "")
	d.expect("U2:2 x U1", "U2:2 y U3", "U2:2 z U1")
}

func TestUnitStaysDown(t *testing.T) {
	d := newDesk(t)
	text := strings.Replace(conf("", 2, "x"), "saAmfNodeClmNode = host1", "saAmfNodeClmNode = host1\nsaAmfNodeSuFailoverMax = 1", 1)
	d.join(1, text)
	d.join(2, text)
	d.expect("U1:1 x", "U2:2 x U1")
	for range 2 {
		d.fail(1, NodeFailover)
		d.serve(1)
	}
	d.expect("U2:1 x U1")
	if l, _ := d.Find(fmt.Sprintf(name, 1), 1); l.Presence != Away {
		t.Errorf("it is %d", l.Presence)
	}
	d.do(agentOf(2), Request{Op: Clear, Name: fmt.Sprintf(name, 1)}, cserr.OK)
	d.serve(1)
	d.expect("U1:2 x U2")
}

func TestRefusals(t *testing.T) {
	d := newDesk(t)
	a, b := replica.Client{Node: 1, Number: 7}, replica.Client{Node: 2, Number: 8}
	one := fmt.Sprintf(name, 1)
	d.do(a, Request{Op: Register, Name: one}, cserr.TryAgain)
	d.do(agentOf(1), Request{Op: Join, Text: "nonsense", Names: []string{"host1"}}, cserr.TryAgain)
	text := conf("", 2, "x")
	d.do(agentOf(9), Request{Op: Join, Text: text, Names: []string{"stranger"}}, cserr.NotExist)
	d.do(a, Request{Op: Register, Name: one}, cserr.InvalidParam) // its node is not here
	d.do(agentOf(1), Request{Op: Join, Names: []string{"host1"}}, cserr.OK)
	d.do(replica.Client{Node: 1, Number: 2}, Request{Op: Join, Names: []string{"host1"}}, cserr.Exist)
	d.do(a, Request{Op: Register, Name: one}, cserr.TryAgain) // what is left of it has to be ended first
	d.do(agentOf(1), Request{Op: Cleaned, Name: one, Number: 99}, cserr.NotExist)
	d.do(a, Request{Op: Register, Name: "xyz"}, cserr.InvalidParam)
	d.do(a, Request{Op: Report, Name: "xyz"}, cserr.NotExist)
	d.serve(1)
	d.do(a, Request{Op: Register, Name: one}, cserr.Exist)
	d.do(b, Request{Op: Unregister, Name: one}, cserr.NotExist)
	d.do(agentOf(1), Request{Op: Begin}, cserr.OK) // node 2 does not come
	for call := range d.calls {
		d.do(b, Request{Op: Respond, Number: call, Error: cserr.OK}, cserr.InvalidParam)
	}
	d.expect("U1:1 x")
}

// 1.1.4 read a wrong configuration without a word, or ended its daemon.
func TestErrorsOfConfiguration(t *testing.T) {
	good := conf("saAmfSGRedundancyModel = 2n", 1, "x")
	if _, err := Parse(good); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ from, to, want string }{
		{"= 2n", "= nway", `7: saAmfSGRedundancyModel is "nway", want one of: 2n, nplusm`},
		{"saAmfSGRedundancyModel", "saAmfSGRedundancy", `7: unknown key "saAmfSGRedundancy" in safSg g, want one of: clccli_path, `},
		{"= 2n", "= 2n\nsaAmfSGNumPrefActiveSUs = none", `8: saAmfSGNumPrefActiveSUs is "none", want a number from 1 to `},
		{"= N1\n", "= N7\n", `9: saAmfSUHostedByNode is "N7", which is not a safAmfNode`},
		{"safCSType = a", "safCSType = b", `19: saAmfCSTypeName is "a", want one of: b`},
		{"saAmfCompCsTypes {\na", "saAmfCompCsTypes {\nb", `no component of safSu=U1,safSg=g,safApp=X has a among its saAmfCompCsTypes`},
		{"saAmfNodeClmNode = host1", "", `2: safAmfNode N1 needs saAmfNodeClmNode`},
		{"safSi = x", "safSi = x y", `17: safSi needs a name without spaces`},
		{"safCsi = c {\nsaAmfCSTypeName = a\n}", "", `17: safSi x needs a safCsi`},
		{"safComp = A {", "safComp = A {\nsaAmfCompInstantiateCmd = run", `needs a path that begins with /, or clccli_path`},
		{"safComp = A {", "safComp = A {\nsaAmfCompCategory = proxied", `saAmfCompCategory is "proxied", want one of: sa_aware`},
		{"safAmfCluster = C {", "}", `1: unmatched }`},
		{"safCSType = a {\n}\n}\n}", "safCSType = a {", `the block is not closed`},
		{"safAmfCluster = C", "cluster", `want one safAmfCluster block`},
	} {
		text := strings.Replace(good, c.from, c.to, 1)
		if text == good {
			t.Fatalf("there is no %q", c.from)
		}
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.to, err, c.want)
		}
	}
}

// The manual has an example to copy.
func TestExampleOfTheManual(t *testing.T) {
	b, err := os.ReadFile("../../../../packaging/man/amf.conf.5")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(b), ".Bd -literal\n")
	text, _, _ = strings.Cut(text, ".Ed\n")
	m, err := Parse(text)
	if err != nil || len(m.Groups) != 1 || len(m.Groups[0].Units) != 2 || len(m.Groups[0].Items) != 1 {
		t.Errorf("%+v %v", m, err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(conf("", 2, "x"))
	f.Add("a = {\n}")
	f.Fuzz(func(t *testing.T, text string) {
		m, err := Parse(text)
		if err != nil {
			return
		}
		if again, err := Parse(Normal(text)); err != nil || len(again.Groups) != len(m.Groups) || !reflect.DeepEqual(again.Nodes, m.Nodes) {
			t.Errorf("without comments: %+v, %v", again, err)
		}
		if s := New(nil); len(m.Nodes) > 0 && s.configure(text) != nil {
			t.Error("it cannot be used")
		}
	})
}

func FuzzChange(f *testing.F) {
	f.Add(Request{Op: Register, Name: fmt.Sprintf(name, 1)}.Append(), Request{Op: Report, Name: fmt.Sprintf(name, 1), Recovery: 2}.Append())
	f.Add(Request{Op: Begin}.Append(), Request{Op: Respond, Number: 3}.Append())
	text := conf("", 2, "x")
	f.Fuzz(func(t *testing.T, a, b []byte) {
		s := New(nil)
		s.Change(agentOf(1), Request{Op: Join, Text: text, Names: []string{"host1"}}.Append())
		for _, c := range [][]byte{a, b, a} {
			s.Change(agentOf(1), c)
			s.Change(agentOf(2), c)
		}
		saved, _ := s.Save()
		other := New(nil)
		if err := other.Load(saved); err != nil {
			t.Fatal(err)
		}
		if again, _ := other.Save(); !slices.Equal(saved, again) {
			t.Errorf("%x is %x after loading", saved, again)
		}
		_ = other.Load(a)
		other.Ask(nil)
	})
}
