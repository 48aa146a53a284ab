package fencecore

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// scenario is the executor of node 1 while node 9 is absent. An agent behaves as its name says.
type scenario struct {
	agents          []Agent
	preferred       uint32
	unseen          bool
	configErr       error
	forming, quorum time.Duration // until when the ring forms again after the claim, and has quorum; 0 for no change

	x     Executor
	state *State
	now   time.Duration
	trace []string
}

var self = replica.Client{Node: 1, Number: 1}

func (s *scenario) run() string {
	absence := ipcmsg.Absence{NamedNode: ipcmsg.NamedNode{ID: 9}, Seen: 4}
	if s.unseen {
		absence.Seen = 0
	}
	s.state, _ = apply(input{1, fencing.OpRequest, 8, absence.Seen, false})
	ring := ipcmsg.Absences{Ring: 8, Members: []ipcmsg.NamedNode{{ID: 1}}, Absent: []ipcmsg.Absence{absence}}
	policy := Policy{
		Err: s.configErr, Delay: 10 * time.Second, StartupDelay: 20 * time.Second, RetryInterval: 30 * time.Second, Preferred: s.preferred,
		Agents: func(ipcmsg.NamedNode) ([]Agent, error) { return s.agents, nil },
	}
	for s.now < 40*time.Second {
		o := Observation{Self: self, Nodes: []uint32{1}, Entries: slices.Clone(s.state.Entries)}
		o.Quorum, o.Current = s.quorum == 0 || s.now < s.quorum, s.now == 0 || s.now >= s.forming
		actions := slices.Concat(s.x.Step(s.now, o), s.x.Reconcile(s.now, o, ring, policy))
		if s.perform(actions); len(actions) == 0 {
			s.now += s.x.Interval(s.now)
		}
	}
	return strings.Join(s.trace, ", ")
}

func (s *scenario) perform(actions []Action) {
	note := func(what any) { s.trace = append(s.trace, fmt.Sprintf("%v %v", s.now, what)) }
	for _, action := range actions {
		switch a := action.(type) {
		case Submit:
			note(a.Op)
			s.state.Change(self, fencing.Encode(a))
		case Start:
			note(a.Agent.Name)
			if result, exits := map[string]error{"good": nil, "bad": errors.ErrUnsupported}[a.Agent.Name]; exits {
				s.perform(s.x.Finished(s.now, a.Run, result))
			}
		case Cancel:
			note("cancel")
			s.perform(s.x.Finished(s.now, a.Run, nil))
		}
	}
}

func TestExecutor(t *testing.T) {
	good := []Agent{{Name: "good"}}
	for name, c := range map[string]struct {
		scenario scenario
		want     string
	}{
		"preferred":        {scenario{agents: good}, "0s claim, 0s good, 0s succeed"},
		"yields":           {scenario{agents: good, preferred: 9}, "0s claim, 10s good, 10s succeed"},
		"both delays":      {scenario{agents: good, preferred: 9, unseen: true}, "0s claim, 30s good, 30s succeed"},
		"delegated":        {scenario{agents: []Agent{{Name: "good", Delegated: true}}, preferred: 9}, "0s claim, 0s good, 0s succeed"},
		"next device":      {scenario{agents: []Agent{{Name: "bad", Retries: 1}, good[0]}}, "0s claim, 0s bad, 1s bad, 1s good, 1s succeed"},
		"next attempt":     {scenario{agents: []Agent{{Name: "bad"}}}, "0s claim, 0s bad, 0s fail, 30s claim, 30s bad, 30s fail"},
		"no configuration": {scenario{configErr: errors.ErrUnsupported}, "0s claim, 0s fail, 30s claim, 30s fail"},
		"ring forms":       {scenario{agents: good, preferred: 9, forming: 12 * time.Second}, "0s claim, 12s good, 12s succeed"},
		"quorum is lost":   {scenario{agents: []Agent{{Name: "hung"}}, quorum: time.Second}, "0s claim, 0s hung, 1s cancel"},
	} {
		if got := c.scenario.run(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
