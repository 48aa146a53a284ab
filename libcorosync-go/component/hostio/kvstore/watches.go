package kvstore

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// maxPushed bounds a change that a notification includes.
const maxPushed = 2 << 10

// watch is shared by the clients with the same selector. They read the history at their own pace, and a notification only
// saves them that request if it is about one small change.
type watch struct {
	Selector
	clients []replica.Client
	horizon uint64  // no later change to its keys has been dropped from the history
	changes int     // by the current request
	first   *record // of those
}

// watches finds those of a key with one lookup for each length of prefix, however many there are.
type watches struct {
	bySelector map[Selector]*watch
	byClient   map[replica.Client]*watch
	lengths    map[int]int // how many prefixes have each length
	pending    []*watch
}

func newWatches() watches {
	return watches{bySelector: map[Selector]*watch{}, byClient: map[replica.Client]*watch{}, lengths: map[int]int{}}
}

func (t *watches) add(c replica.Client, sel Selector, horizon uint64) {
	t.remove(c)
	w := t.bySelector[sel]
	if w == nil {
		w = &watch{Selector: sel, horizon: horizon}
		if t.bySelector[sel] = w; sel.Prefix {
			t.lengths[len(sel.Key)]++
		}
	}
	w.clients, t.byClient[c] = append(w.clients, c), w
}

func (t *watches) remove(c replica.Client) {
	w := t.byClient[c]
	if w == nil {
		return
	}
	delete(t.byClient, c)
	if w.clients = slices.DeleteFunc(w.clients, func(o replica.Client) bool { return o == c }); len(w.clients) > 0 {
		return
	}
	if delete(t.bySelector, w.Selector); !w.Prefix {
		return
	}
	if t.lengths[len(w.Key)]--; t.lengths[len(w.Key)] == 0 {
		delete(t.lengths, len(w.Key))
	}
}

// each visits the watches of a key, in no particular order.
func (t *watches) each(key string, visit func(*watch)) {
	if w := t.bySelector[Selector{Key: key}]; w != nil {
		visit(w)
	}
	for n := range t.lengths {
		if n > len(key) {
			continue
		}
		if w := t.bySelector[Selector{key[:n], true}]; w != nil {
			visit(w)
		}
	}
}

func (t *watches) changed(rec *record) {
	t.each(rec.Key, func(w *watch) {
		if w.changes++; w.changes == 1 {
			w.first, t.pending = rec, append(t.pending, w)
		}
	})
}

// flush notifies each affected client once, even if a request has changed many keys.
func (t *watches) flush(notify func(replica.Client, []byte)) {
	for _, w := range t.pending {
		var notification []byte
		if w.changes == 1 && w.first.cost() <= maxPushed {
			notification = (&Response{Entries: []Entry{w.first.Entry}}).encode()
		}
		w.changes, w.first = 0, nil
		for _, c := range w.clients {
			notify(c, notification)
		}
	}
	t.pending = t.pending[:0]
}
