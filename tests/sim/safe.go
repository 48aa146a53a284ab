package sim

import (
	"slices"
)

// agreedOnly reports whether a node lacks safe delivery, as the C daemon does.
func (p *Plan) agreedOnly(h *host) bool { return slices.Contains(p.CRules, int(h.id)) }

// sendsSafe reports whether message number n of a client or observer on a node is safe.
func (p *Plan) sendsSafe(h *host, n uint64) bool {
	return p.SafeEvery > 0 && n%uint64(p.SafeEvery) == 0 && !p.agreedOnly(h)
}
