package votequorum

import "time"

// Reconsider decides again, because the result of Veto may have changed. It must not be called during a synchronization.
func (e *Engine) Reconsider() { e.recalculate(false, false) }

// HoldAlone delays the first synchronization of a node that has quorum by its own votes, so that its clients see no quorum
// before Veto can know of other nodes. It reports whether the node is such a one.
func (e *Engine) HoldAlone(d time.Duration) bool {
	e.holdUntil = e.api.Now().Add(d)
	return e.quorate
}

func (e *Engine) held() bool { return e.api.Now() < e.holdUntil && e.quorate && len(e.members) == 1 }
