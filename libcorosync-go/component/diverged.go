package component

import (
	"context"
	"time"
)

const divergedInterval = 5 * time.Second

// countDiverged follows the number of diverged snapshots, so that they are reported until an administrator removes them.
// It has its own goroutine, because the disk may hang.
func (st *storage) countDiverged(ctx context.Context) {
	for tick := time.Tick(divergedInterval); st.dir != nil; {
		st.diverged.Store(int64(st.dir.CountSetAside()))
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}
