package sim

import (
	"math/rand/v2"
	"slices"
	"time"
)

// NewSafePlan is a plan of one of the other modes, in which some or all messages are sent as safe. The observers send often, so
// that faults find such messages in flight.
func NewSafePlan(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0x73616665))
	p := pick(r, NewPlan, NewPlan, NewGuardedPlan, NewReplacedPlan, NewAdministeredPlan)(seed)
	p.SafeEvery = pick(r, 1, 2, 5)
	if p.Nodes <= 8 && p.MaxMessages != 1 { // one frame per visit cannot carry that load, whatever the guarantee
		p.SpyEvery = between(r, 20*time.Millisecond, 300*time.Millisecond)
	}
	return p
}

// agreedOnly reports whether a node lacks safe delivery, as the C daemon does.
func (p *Plan) agreedOnly(h *host) bool { return slices.Contains(p.CRules, int(h.id)) }

// sendsSafe reports whether message number n of a client or observer on a node is safe.
func (p *Plan) sendsSafe(h *host, n uint64) bool {
	return p.SafeEvery > 0 && n%uint64(p.SafeEvery) == 0 && !p.agreedOnly(h)
}
