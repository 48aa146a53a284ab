package sim

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/corosync-go/corosync/tests/internal/faults"
)

// ScenarioPlan says when the faults of [Plan.During] apply. They start once the ring has formed, and the story with them.
type ScenarioPlan struct {
	// Length, if not 0, ends the faults before Plan.Trouble has passed. They then start again Repeats times, once in each Period.
	Length, Period time.Duration
	Repeats        int
	// Writer is the node, if any, that writes in a closed loop when the faults start.
	Writer int
	// Link, from 1 on, is the only link that the faults of paths affect; 0 is all.
	Link int
}

func (p *Plan) setFaults(s faults.Scenario) {
	p.During, p.Trouble, p.Traffic = s.Faults, s.Duration, s.Traffic
	p.Scenario = ScenarioPlan{Length: s.Length, Period: s.Period, Repeats: s.Repeats, Writer: s.Writer}
}

// scenario describes the plan for package contract.
func (p *Plan) scenario() faults.Scenario {
	s := faults.Scenario{
		Seed: p.Seed, Nodes: p.Nodes, Transport: cmp.Or(p.Transport, "udpu"), CNodes: p.CRules, Duration: p.Trouble, Traffic: p.Traffic, Faults: p.During,
		Length: p.Scenario.Length, Period: p.Scenario.Period, Repeats: p.Scenario.Repeats, Writer: p.Scenario.Writer,
		Votes: p.Votes, Device: p.Device, TieBreaker: p.AutoTieBreaker,
		NoQuarantine: p.NoQuarantine, Shrinking: p.shrinking(),
	}
	s.Token = time.Duration(p.TokenMs[0])*time.Millisecond - s.TokenTimeout() // without the coefficient's share
	if p.Device == "" && !p.TwoNode {
		s.Silence = time.Duration(p.SilenceMs) * time.Millisecond
	}
	return s
}

func (d *draw) lastingFaults() { d.catalogueFaults((*faults.Scenario).DrawLasting) }
func (d *draw) passingFaults() { d.catalogueFaults((*faults.Scenario).DrawPassing) }

func (d *draw) catalogueFaults(drawFaults func(*faults.Scenario, *rand.Rand)) {
	p, s := d.p, d.p.scenario()
	if s.Traffic = faults.DrawTraffic(d.Rand); p.throttled() || p.WindowSize > 0 {
		s.Traffic = faults.Steady(min(s.Traffic.Size, 1000))
	}
	drawFaults(&s, d.Rand)
	s.DrawWriter(d.Rand)
	if p.setFaults(s); p.Links > 1 && d.oneIn(2) {
		p.Scenario.Link = 1 + d.IntN(p.Links)
	}
	d.harmlessChanges()
}
