package amf

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/braceconf"
)

// MaxText bounds a configuration: it travels in one message.
const MaxText = 256 << 10

// Model is what amf.conf describes.
type Model struct {
	Name    string
	Startup time.Duration // how long units may take before work is given to those that are there
	Nodes   []*Node
	Groups  []*Group
}

// Node is a place for units.
type Node struct {
	Name string
	Host string // as the machine calls itself
	// A unit that fails over more often within the time stays down.
	Failovers Limit
}

// Limit is how often something may happen within a time.
type Limit struct {
	Most   int
	Within time.Duration
}

// Group has units that stand in for each other, and the work that they do.
type Group struct {
	Name string
	App  string
	// How many units are active and standby, and how many items each of them has.
	Active, Standby         int
	MostActive, MostStandby int
	ComponentRestarts       Limit // then the whole unit restarts
	UnitRestarts            Limit // then another unit takes over
	Units                   []*Unit
	Items                   []*Item
}

// Unit has components of one node that get and lose work together.
type Unit struct {
	Name       string
	Node       string
	Components []*Component

	takers map[string]int // the first component for each type of work
}

// Component is a program, by its full name.
type Component struct {
	Name  string
	Types []string // of the work that it takes
	// Start is empty if somebody else starts the program. Clean ends what is left of it.
	Start, Clean []string
	Env          []string
	// How long these may take: until the program registers, the command, and an answer.
	StartTime, CleanTime, AnswerTime time.Duration
	Recovery                         Recovery
	Checks                           []Check
}

// Check is a health check.
type Check struct {
	Key              string
	Period, Duration time.Duration
}

// Item is work that one unit does, and another one may take over (a service instance).
type Item struct {
	Name  string
	Parts []*Part
}

// Part is what one component does of an item (a component service instance).
type Part struct {
	Name       string
	Type       string
	Attributes []Attribute
}

// Attribute is what a component has to know of its work.
type Attribute struct{ Name, Value string }

// Recovery says what to do about an error.
type Recovery uint64

// The values of SaAmfRecommendedRecoveryT.
const (
	NoRecommendation   Recovery = 1
	ComponentRestart   Recovery = 2
	ComponentFailover  Recovery = 3
	NodeSwitchover     Recovery = 4
	NodeFailover       Recovery = 5
	NodeFailfast       Recovery = 6
	ClusterReset       Recovery = 7
	ApplicationRestart Recovery = 8
)

const (
	maxName = 255     // bytes: programs print names as strings
	most    = 1 << 30 // a number
)

// Parse reads a configuration. Errors begin with the number of the line.
func Parse(text string) (*Model, error) {
	body, err := braceconf.Parse(text, braceconf.AMF)
	if err != nil {
		return nil, err
	}
	if len(Normal(text)) > MaxText {
		return nil, fmt.Errorf("1: the file is longer than %d bytes without comments and indentation", MaxText)
	}
	var problems []error
	file := newSection(braceconf.Statement{Body: body}, "the file", &problems)
	m := &Model{}
	clusters, names := file.blocks("safAmfCluster")
	if len(clusters) != 1 {
		file.fail(max(1, len(clusters)), "want one safAmfCluster block, found %d", len(clusters))
		return nil, sorted(problems)
	}
	file.done()
	m.Name = names[0]
	m.read(clusters[0])
	if len(problems) > 0 {
		return nil, sorted(problems)
	}
	return m, nil
}

func milliseconds(n int) time.Duration { return time.Duration(n) * time.Millisecond }

func (s *section) limit(times, within string) Limit {
	return Limit{s.number(times, 2, 0, maxTimes), milliseconds(s.number(within, 20000, 0, most))}
}

func (m *Model) read(s *section) {
	m.Startup = milliseconds(s.number("saAmfClusterStartupTimeout", 3000, 0, most))
	s.ignore("saAmfClusterClmCluster")
	nodes, names := s.blocks("safAmfNode")
	for i, n := range nodes {
		node := &Node{Name: names[i], Failovers: n.limit("saAmfNodeSuFailoverMax", "saAmfNodeSuFailOverProb")}
		node.Host, _ = n.need("saAmfNodeClmNode")
		n.ignore("saAmfNodeAutoRepair", "saAmfNodeRebootOnTerminationFailure", "saAmfNodeRebootOnInstantiationFailure")
		n.done()
		m.Nodes = append(m.Nodes, node)
	}
	apps, names := s.blocks("safApp")
	for i, a := range apps {
		m.application(a, ",safApp="+names[i])
	}
	s.done()
}

func (m *Model) application(s *section, suffix string) {
	path, _ := s.text("clccli_path", "")
	first := len(m.Groups)
	groups, names := s.blocks("safSg")
	for i, g := range groups {
		m.group(g, "safSg="+names[i]+suffix, path)
		m.Groups[len(m.Groups)-1].App = suffix
	}
	types, kinds := s.blocks("safCSType")
	for _, t := range types {
		t.take("safAmfCSAttrName", false)
		t.done()
	}
	items, itemNames := s.blocks("safSi")
	for i, it := range items {
		if s.full() {
			return
		}
		g := 0
		if by, line := it.text("saAmfSIProtectedbySG", ""); by != "" || len(groups) > 1 {
			if g = slices.Index(names, by); g < 0 {
				it.fail(line, "saAmfSIProtectedbySG is %q, want one of: %s", braceconf.Excerpt(by), strings.Join(names, ", "))
				continue
			}
		}
		if len(groups) == 0 {
			it.fail(it.line, "%s needs a safSg to protect it", it.name)
			continue
		}
		m.Groups[first+g].item(it, "safSi="+itemNames[i]+suffix, kinds)
	}
	s.done()
}

func (m *Model) group(s *section, name, path string) {
	path, _ = s.text("clccli_path", path)
	g := &Group{Name: name}
	m.Groups = append(m.Groups, g)
	const twoN, any = 0, most
	model := s.choice("saAmfSGRedundancyModel", "2n", "nplusm")
	g.Active, g.Standby = s.number("saAmfSGNumPrefActiveSUs", 1, 1, most), s.number("saAmfSGNumPrefStandbySUs", 1, 0, most)
	g.MostActive, g.MostStandby = s.number("saAmfSGMaxActiveSIsperSUs", any, 1, most), s.number("saAmfSGMaxStandbySIsperSUs", any, 1, most)
	if model == twoN {
		g.Active, g.Standby, g.MostActive, g.MostStandby = 1, 1, any, any
	}
	g.ComponentRestarts = s.limit("saAmfSGCompRestartMax", "saAmfSGCompRestartProb")
	g.UnitRestarts = s.limit("saAmfSGSuRestartMax", "saAmfSGSuRestartProb")
	s.ignore("saAmfSGNumPrefInserviceSUs", "saAmfSGNumPrefAssignedSUs", "saAmfSGAutoAdjustProb", "saAmfSGAutoRepair")
	units, names := s.blocks("safSu")
	for i, u := range units {
		g.Units = append(g.Units, m.unit(u, "safSu="+names[i]+","+name, path))
	}
	s.done()
}

func (m *Model) unit(s *section, name, path string) *Unit {
	path, _ = s.text("clccli_path", path)
	u := &Unit{Name: name}
	node, line := s.need("saAmfSUHostedByNode")
	if !slices.ContainsFunc(m.Nodes, func(n *Node) bool { return n.Name == node }) {
		s.fail(line, "saAmfSUHostedByNode is %q, which is not a safAmfNode", braceconf.Excerpt(node))
	}
	u.Node = node
	s.ignore("saAmfSUNumComponents", "saAmfSUIsExternal", "saAmfSUFailover")
	components, names := s.blocks("safComp")
	for i, c := range components {
		u.Components = append(u.Components, c.component("safComp="+names[i]+","+name, path))
	}
	u.takers = map[string]int{}
	for i, c := range slices.Backward(u.Components) {
		for _, kind := range c.Types {
			u.takers[kind] = i
		}
	}
	if len(components) == 0 {
		s.fail(s.line, "%s needs a safComp", s.name)
	}
	s.done()
	return u
}

// command reads a command and its arguments. One without a directory is in path.
func (s *section) command(key, path string) []string {
	program, line := s.text(key, "")
	arguments, _ := s.text(key+"Argv", "")
	if program == "" {
		return nil
	}
	if program[0] != '/' {
		if program = strings.TrimSuffix(path, "/") + "/" + program; path == "" {
			s.fail(line, "%s needs a path that begins with /, or clccli_path", key)
		}
	}
	return append([]string{program}, strings.Fields(arguments)...)
}

func (s *section) component(name, path string) *Component {
	if len(name) > maxName {
		s.fail(s.line, "%s is longer than %d bytes", name, maxName)
	}
	c := &Component{Name: name}
	s.choice("saAmfCompCategory", "sa_aware")
	s.choice("saAmfCompCapability", "x_active_or_y_standby", "x_active_and_y_standby", "one_active_or_y_standby", "one_active_or_one_standby")
	const command, answer = 10000, 10000
	c.Start, c.Clean = s.command("saAmfCompInstantiateCmd", path), s.command("saAmfCompCleanupCmd", path)
	commands := s.number("saAmfCompDefaultClcCliTimeout", command, 1, most)
	c.StartTime = milliseconds(s.number("saAmfCompInstantiateTimeout", commands, 1, most))
	c.CleanTime = milliseconds(s.number("saAmfCompCleanupTimeout", commands, 1, most))
	answers := s.number("saAmfCompDefaultCallbackTimeOut", answer, 1, most)
	c.AnswerTime = milliseconds(s.number("saAmfCompCSISetCallbackTimeout", answers, 1, most))
	c.Recovery = Recovery(s.choice("saAmfCompRecoveryOnError", "component_restart", "component_failover", "node_switchover", "node_failover",
		"node_failfast", "cluster_reset", "application_restart", "no_recomondation")) + ComponentRestart
	if c.Recovery > ApplicationRestart {
		c.Recovery = ComponentRestart
	}
	c.Types, c.Env = s.list("saAmfCompCsTypes"), s.list("saAmfCompCmdEnv")
	checks, keys := s.blocks("safHealthcheckKey")
	for i, h := range checks {
		const longest = 32
		if len(keys[i]) > longest {
			h.fail(h.line, "the key %s is longer than %d bytes", keys[i], longest)
		}
		c.Checks = append(c.Checks, Check{keys[i], milliseconds(h.number("saAmfHealthcheckPeriod", 10000, 1, most)),
			milliseconds(h.number("saAmfHealthcheckMaxDuration", 10000, 1, most))})
		h.done()
	}
	s.ignore("saAmfCompNumMaxActiveCsi", "saAmfCompNumMaxStandbyCsi", "saAmfCompTerminateCmd", "saAmfCompTerminateCmdArgv",
		"saAmfCompTerminateTimeout", "saAmfCompTerminateCallbackTimeout", "saAmfCompQuiescingCompleteTimeout", "saAmfCompCSIRmvCallbackTimeout",
		"saAmfCompInstantiationLevel", "saAmfCompNumMaxInstantiateWithoutDelay", "saAmfCompNumMaxInstantiateWithDelay",
		"saAmfCompDelayBetweenInstantiateAttempts", "saAmfCompDisableRestart", "saAmfCompProxyCsi")
	s.done()
	return c
}

// item reads work for a group. Each unit has to be able to do it.
func (g *Group) item(s *section, name string, kinds []string) {
	it := &Item{Name: name}
	g.Items = append(g.Items, it)
	s.ignore("saAmfSIRank", "saAmfSINumCSIs", "saAmfSIPrefActiveAssignments", "saAmfSIPrefStandbyAssignments", "safRankedSu", "safDepend")
	parts, names := s.blocks("safCsi")
	for i, c := range parts {
		if s.full() {
			return
		}
		p := &Part{Name: "safCsi=" + names[i] + "," + name}
		if len(p.Name) > maxName {
			c.fail(c.line, "%s is longer than %d bytes", p.Name, maxName)
		}
		var line int
		if p.Type, line = c.need("saAmfCSTypeName"); !slices.Contains(kinds, p.Type) {
			c.fail(line, "saAmfCSTypeName is %q, want one of: %s", braceconf.Excerpt(p.Type), strings.Join(kinds, ", "))
		}
		for _, u := range g.Units {
			if u.takes(p.Type) < 0 {
				c.fail(line, "no component of %s has %s among its saAmfCompCsTypes", u.Name, braceconf.Excerpt(p.Type))
			}
		}
		attributes, names := c.take("safCSIAttr", true)
		for i, a := range attributes {
			for _, v := range a.Body {
				p.Attributes = append(p.Attributes, Attribute{names[i], v.Name})
			}
		}
		c.ignore("saAmfCsiDependencies")
		c.done()
		it.Parts = append(it.Parts, p)
	}
	if len(parts) == 0 {
		s.fail(s.line, "%s needs a safCsi", s.name)
	}
	s.done()
}

// takes is the place of the component that does work of a kind.
func (u *Unit) takes(kind string) int {
	if i, ok := u.takers[kind]; ok {
		return i
	}
	return -1
}
