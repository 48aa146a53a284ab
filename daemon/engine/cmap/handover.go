package cmap

import (
	"fmt"
	"maps"
	"slices"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/lcr/handover"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// Hand saves what clients track and walk through, or restores it.
func (e *Engine) Hand(s *handover.State, conns []service.Conn) {
	s.Value("engine", e)
	for _, c := range conns {
		if !s.Saving() {
			_ = e.LibInit(c) // which cannot fail
		}
		cl := of(c)
		if s.Value(fmt.Sprint(c.ID()), cl); s.Saving() || s.Err() != nil {
			continue
		}
		for _, it := range cl.iterators {
			if it.icmap != nil {
				it.icmap.Attach(e.api.DB())
			}
		}
		for _, handle := range slices.Sorted(maps.Keys(cl.trackers)) {
			if err := e.trackAgain(cl, cl.trackers[handle]); err != nil {
				s.Fail(err)
			}
		}
	}
}

// trackAgain registers a tracker that was restored.
func (e *Engine) trackAgain(cl *client, t *tracker) (err error) {
	t.cl = cl
	if !cl.stats {
		t.icmap, err = e.api.DB().TrackNow(t.key, t.kind, t.changed(e))
		return err
	}
	last := t.last
	if res := e.trackStats(t); res != cserr.OK {
		return fmt.Errorf("tracking %s: %w", t.key, res)
	}
	t.last = last
	return nil
}
