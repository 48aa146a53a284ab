package fencecore

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/fencing"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// scenario is the executor of node 1 while node 9 is absent. An agent behaves as its name says.
type scenario struct {
	agents                                                                   []Agent
	preferred                                                                uint32
	unseen, crashed, unconfirmed, delegated, elsewhere, arbitrated, demanded bool
	services                                                                 []member.Outlook
	configErr                                                                error
	forming, quorum                                                          time.Duration // until when the ring forms again after the claim, and has quorum; 0 for no change

	x     Executor
	state *State
	now   time.Duration
	trace []string
	hung  Start
}

var self = replica.Client{Node: 1, Number: 1}

func (s *scenario) run() string {
	absence := ipcmsg.Absence{NamedNode: ipcmsg.NamedNode{ID: 9}, Seen: 4, Crashed: s.crashed, Unconfirmed: s.unconfirmed}
	if s.unseen {
		absence.Seen = 0
	}
	s.state, _ = apply(input{1, map[bool]fencing.Op{false: fencing.OpRequest, true: fencing.OpRetry}[s.demanded], 8, absence.Seen, false})
	ring := ipcmsg.Absences{Ring: 8, Members: []ipcmsg.NamedNode{{ID: 1}}, Absent: []ipcmsg.Absence{absence}}
	policy := Policy{
		Err: s.configErr, Delay: 10 * time.Second, StartupDelay: 20 * time.Second, RetryInterval: 30 * time.Second, Preferred: s.preferred,
		Timeout: time.Minute, Delegated: s.delegated, Elsewhere: s.elsewhere, Arbitrated: s.arbitrated,
		Agents: func(ipcmsg.NamedNode) ([]Agent, error) { return slices.Clone(s.agents), nil },
	}
	for s.now < 80*time.Second {
		if s.hung.Deadline != 0 && s.now >= s.hung.Deadline {
			s.perform(s.x.Finished(s.now, s.hung.Run, errors.ErrUnsupported))
		}
		o := Observation{Self: self, Nodes: []uint32{1}, Entries: slices.Clone(s.state.Entries)}
		// The later turns begin at 0 s and 75 s.
		o.Wall, o.Demanded, o.Services = time.Unix(0, int64(s.now)), s.state.Demanded, map[string]member.Outlook{}
		for i, outlook := range s.services {
			o.Services[fmt.Sprint(i)] = outlook
		}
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
			} else {
				s.hung = a
			}
		case Cancel:
			note("cancel")
			s.perform(s.x.Finished(s.now, a.Run, nil))
		}
	}
}

func TestExecutor(t *testing.T) {
	good, stranded := []Agent{{Name: "good"}}, []member.Outlook{member.Continues, member.Stranded}
	for name, c := range map[string]struct {
		scenario scenario
		want     string
	}{
		"preferred":           {scenario{agents: good}, "0s claim, 0s good, 0s succeed"},
		"yields":              {scenario{agents: good, preferred: 9}, "0s claim, 20s good, 20s succeed"},
		"both delays":         {scenario{agents: good, preferred: 9, unseen: true}, "0s claim, 1m15s good, 1m15s succeed"},
		"delegated":           {scenario{agents: good, delegated: true, unseen: true, preferred: 9}, "0s claim, 0s good, 0s succeed"},
		"next device":         {scenario{agents: []Agent{{Name: "bad", Retries: 1}, good[0]}}, "0s claim, 0s bad, 1s bad, 1s good, 1s succeed"},
		"next attempt":        {scenario{agents: []Agent{{Name: "bad"}}}, "0s claim, 0s bad, 0s fail, 30s claim, 40s bad, 40s fail, 59s claim, 59s bad, 59s fail"},
		"no configuration":    {scenario{configErr: errors.ErrUnsupported, arbitrated: true}, "0s claim, 0s fail, 30s claim, 30s fail, 1m0s claim, 1m0s fail"},
		"ring forms":          {scenario{agents: good, preferred: 9, forming: 22 * time.Second}, "0s claim, 22s good, 22s succeed"},
		"startup":             {scenario{agents: good, arbitrated: true, unseen: true}, "0s claim, 20s good, 20s succeed"},
		"arbitrated":          {scenario{agents: good, preferred: 9, arbitrated: true}, "0s claim, 0s good, 0s succeed"},
		"rival has crashed":   {scenario{agents: good, preferred: 9, crashed: true}, "0s claim, 0s good, 0s succeed"},
		"no common origin":    {scenario{agents: good, unconfirmed: true}, "0s claim, 40s good, 40s succeed"},
		"others know more":    {scenario{agents: good, delegated: true, elsewhere: true}, "2s claim, 2s good, 2s succeed"},
		"turn ends":           {scenario{agents: []Agent{{Name: "hung", Retries: 1}, good[0]}}, "0s claim, 0s hung, 40s good, 40s succeed"},
		"no time to retry":    {scenario{agents: []Agent{{Name: "bad", Retries: 2}, good[0]}, forming: 4 * time.Second}, "0s claim, 0s bad, 4s bad, 40s good, 40s succeed"},
		"one service is down": {scenario{agents: good, services: []member.Outlook{member.Continues, member.Unavailable}}, "0s claim, 40s good, 40s succeed"},
		"stranded":            {scenario{agents: good, services: stranded}, "0s claim, 40s fail, 59s claim, 59s fail"},
		"demanded":            {scenario{agents: good, services: stranded, demanded: true}, "0s claim, 0s good, 0s succeed"},
		"quorum is lost":      {scenario{agents: []Agent{{Name: "hung"}}, quorum: time.Second}, "0s claim, 0s hung, 1s cancel"},
	} {
		if got := c.scenario.run(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
