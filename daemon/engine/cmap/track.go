package cmap

import (
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/readonly"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// statsPeriod is how often tracked statistics are compared, as in C.
const statsPeriod = 1500 * time.Millisecond

// tracker is a client's interest in a key or a prefix.
type tracker struct {
	cl       *client     `handover:"-"`
	instance uint64      `handover:"instance"` // the client's name for it
	key      string      `handover:"key"`
	kind     icmap.Event `handover:"kind"`
	// icmap is the registration, nil for statistics.
	icmap *icmap.Tracker `handover:"-"`
	last  icmap.Value    `handover:"last"` // of a statistic: its value when last seen
}

func (t *tracker) prefix() bool { return t.kind&icmap.EventPrefix != 0 }

func (e *Engine) trackAdd(c service.Conn, req []byte) {
	r, err := ipcmsg.ParseCmapTrackAddRequest(req)
	cl := of(c)
	kind := icmap.Event(r.TrackType)
	switch {
	case err != nil || kind&^(icmap.EventAny|icmap.EventPrefix) != 0:
		e.replyHandle(c, ipcmsg.CmapResTrackAdd, cserr.InvalidParam, 0)
		return
	case len(cl.trackers) >= cl.limit(readonly.MaxTrackers):
		e.replyHandle(c, ipcmsg.CmapResTrackAdd, cserr.NoMemory, 0)
		return
	}
	t := &tracker{cl: cl, instance: r.Instance, key: string(r.Key), kind: kind}
	res := cserr.OK
	if cl.stats {
		res = e.trackStats(t)
	} else {
		// Inside the setter: the event has to be in the client's queue before the answer of the request that caused it.
		t.icmap, err = e.api.DB().TrackNow(t.key, kind, t.changed(e))
		res = result(err)
	}
	if res != cserr.OK {
		e.replyHandle(c, ipcmsg.CmapResTrackAdd, res, 0)
		return
	}
	h := cl.handle()
	cl.trackers[h] = t
	e.replyHandle(c, ipcmsg.CmapResTrackAdd, cserr.OK, h)
}

func (e *Engine) trackDelete(c service.Conn, req []byte) {
	r, err := ipcmsg.ParseCmapHandleRequest(req)
	cl := of(c)
	t := cl.trackers[r.Handle]
	if err != nil || t == nil {
		e.replyHandle(c, ipcmsg.CmapResTrackDelete, cserr.BadHandle, 0)
		return
	}
	e.untrack(t)
	delete(cl.trackers, r.Handle)
	e.replyHandle(c, ipcmsg.CmapResTrackDelete, cserr.OK, t.instance)
}

func (e *Engine) untrack(t *tracker) {
	if t.icmap != nil {
		e.api.DB().Untrack(t.icmap)
	} else {
		e.untrackStats(t)
	}
}

// changed returns the callback that passes changes of the configuration map on.
func (t *tracker) changed(e *Engine) icmap.Func {
	return func(ev icmap.Event, key string, new, old icmap.Value) { e.notify(t, ev, key, new, old) }
}

func (e *Engine) notify(t *tracker, ev icmap.Event, key string, new, old icmap.Value) {
	if t.cl.hides(key) {
		return
	}
	e.scratch = ipcmsg.CmapNotifyEvent{
		Instance: t.instance, Key: []byte(key), Event: int32(ev),
		New: ipcmsg.CmapValue{Type: uint8(new.Type), Data: new.Data},
		Old: ipcmsg.CmapValue{Type: uint8(old.Type), Data: old.Data},
	}.Append(e.scratch[:0])
	t.cl.conn.Event(e.scratch)
}

// trackStats registers a tracker of the statistics map. Keys that come and go are announced by their owners. Values exist
// only when they are read: they are polled.
func (e *Engine) trackStats(t *tracker) cserr.Error {
	const comeAndGo = icmap.EventAdd | icmap.EventDelete
	stats := e.api.Host().Stats()
	if t.prefix() {
		if t.kind&comeAndGo != comeAndGo {
			return cserr.NotSupported
		}
		e.statsKeys = append(e.statsKeys, t)
		stats.OnKeys(e.statsKeyChanged)
		return cserr.OK
	}
	if v, ok := stats.Get(t.key); ok {
		t.last = v.Clone()
	}
	e.statsValues = append(e.statsValues, t)
	if e.statsPoll == nil {
		e.statsPoll = e.api.After(statsPeriod, e.pollStats)
	}
	return cserr.OK
}

func (e *Engine) untrackStats(t *tracker) {
	same := func(o *tracker) bool { return o == t }
	e.statsKeys = slices.DeleteFunc(e.statsKeys, same)
	e.statsValues = slices.DeleteFunc(e.statsValues, same)
	if len(e.statsKeys) == 0 {
		e.api.Host().Stats().OnKeys(nil)
	}
}

// statsKeyChanged tells trackers that a key has come or is about to go. Its value is sent as the new and the old one, as in
// 3.1: corosync-notifyd reads the name of a leaving client there.
func (e *Engine) statsKeyChanged(ev icmap.Event, key string, v icmap.Value) {
	for _, t := range e.statsKeys {
		if strings.HasPrefix(key, t.key) {
			e.notify(t, ev, key, v, v)
		}
	}
}

func (e *Engine) pollStats() {
	e.statsPoll = nil
	if len(e.statsValues) == 0 {
		return
	}
	for _, t := range e.statsValues {
		if v, ok := e.api.Host().Stats().Get(t.key); ok && !v.Equal(t.last) {
			t.last = v.Clone()
			e.notify(t, icmap.EventModify, t.key, v, v)
		}
	}
	e.statsPoll = e.api.After(statsPeriod, e.pollStats)
}
