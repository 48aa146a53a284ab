package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/net/simnet"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// NewSitesPlan is a plan of one of the other modes, with the nodes spread over up to three sites. It leaves out what disables
// the token shortcuts, and gives a ring the time to start them between two faults.
func NewSitesPlan(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0x7369746573))
	p := pick(r, NewPlan, NewGuardedPlan, NewReplacedPlan, NewAdministeredPlan)(seed)
	p.CRules, p.Foreign, p.WindowSize, p.MaxMessages = nil, nil, 0, 0
	p.FaultEvery, p.SafeEvery = max(p.FaultEvery, 500*time.Millisecond), pick(r, 0, 0, 0, 10)
	for range p.Nodes {
		p.Sites = append(p.Sites, pick(r, 0, 0, 1, 1, 2))
	}
	hop := time.Duration(slices.Min(p.TokenMs)) * time.Millisecond / time.Duration(p.Nodes)
	p.Distance = min(between(r, time.Millisecond, 10*time.Millisecond), hop/16)
	return p
}

const sequencedFrames = "frames that wait for a majority"

func (c *Cluster) countSequenced(frame []byte) {
	if in := new(wire.Mcast); in.Parse(frame) == nil && in.Guarantee == wire.Sequenced {
		c.faults[sequencedFrames]++
	}
}

func (p *Plan) distance(w simnet.Way) time.Duration {
	if int(max(w.From, w.To)) > len(p.Sites) || p.Sites[w.From-1] == p.Sites[w.To-1] {
		return 0
	}
	return p.Distance
}
