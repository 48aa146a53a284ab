package kvstore

import (
	"slices"

	"github.com/tidwall/btree/v2"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// maxPushed bounds a change that a notification includes.
const maxPushed = 2 << 10

// watch is shared by the clients with the same selector. They read the history at their own pace, and a notification only
// saves them that request if it is about one small change.
type watch struct {
	Selector
	parent  *watch // of a prefix: the watch with the longest shorter one that matches it
	clients []replica.Client
	horizon uint64  // no later change to its keys has been dropped from the history
	raised  bool    // the parents have yet to get that horizon
	changes int     // by the current request, up to 2
	first   *record // of those
}

// watches takes one search for each key that a request changes, however many there are and however they nest.
type watches struct {
	bySelector      map[Selector]*watch
	byClient        map[replica.Client]*watch
	prefixes        btree.Map[string, *watch]
	pending, raised []*watch
}

func newWatches() watches {
	return watches{bySelector: map[Selector]*watch{}, byClient: map[replica.Client]*watch{}}
}

func (t *watches) add(c replica.Client, sel Selector, horizon uint64) {
	t.remove(c)
	w := t.bySelector[sel]
	if w == nil {
		w = &watch{Selector: sel, horizon: horizon}
		if t.bySelector[sel] = w; sel.Prefix {
			w.parent = t.longestPrefix(sel.Key)
			t.reparent(sel, w.parent, w)
			t.prefixes.Set(sel.Key, w)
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
	if delete(t.bySelector, w.Selector); w.Prefix {
		t.prefixes.Delete(w.Key)
		t.reparent(w.Selector, w, w.parent)
	}
}

func (t *watches) reparent(below Selector, from, to *watch) {
	for key, w := range t.prefixes.Ascend(below.Key) {
		if !below.matches(key) {
			break
		}
		if w.parent == from {
			w.parent = to
		}
	}
}

// longestPrefix returns the innermost watch of a prefix of key, or nil. Each prefix of a key is also one of the last watch
// that sorts before it.
func (t *watches) longestPrefix(key string) (w *watch) {
	for _, w = range t.prefixes.Descend(key) {
		break
	}
	if w == nil || w.matches(key) {
		return w
	}
	common := 0
	for common < min(len(key), len(w.Key)) && key[common] == w.Key[common] {
		common++
	}
	for w != nil && len(w.Key) > common {
		w = w.parent
	}
	return w
}

func (t *watches) changed(rec *record) {
	for _, w := range [...]*watch{t.bySelector[Selector{Key: rec.Key}], t.longestPrefix(rec.Key)} {
		for ; w != nil && w.changes < 2; w = w.parent { // a parent has at least as many
			if w.changes++; w.changes == 1 {
				w.first, t.pending = rec, append(t.pending, w)
			}
		}
	}
}

// dropped notes that the history has lost a change. The next flush completes that.
func (t *watches) dropped(rec *record) {
	if w := t.bySelector[Selector{Key: rec.Key}]; w != nil {
		w.horizon = rec.Revision
	}
	if w := t.longestPrefix(rec.Key); w != nil {
		if w.horizon = rec.Revision; !w.raised {
			w.raised, t.raised = true, append(t.raised, w)
		}
	}
}

// flush notifies each affected client once, even if a request has changed many keys.
func (t *watches) flush(notify func(replica.Client, []byte)) {
	for _, w := range t.raised {
		w.raised = false
		for p := w.parent; p != nil; p = p.parent {
			p.horizon = max(p.horizon, w.horizon)
		}
	}
	t.raised = t.raised[:0]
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
