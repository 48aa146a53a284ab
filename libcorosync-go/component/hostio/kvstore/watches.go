package kvstore

import (
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// watch is shared by the clients with the same selector. They receive only an empty notification, and read the history at
// their own pace.
type watch struct {
	Selector
	clients []replica.Client
	horizon uint64 // no later change to its keys has been dropped from the history
	pending bool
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

func (t *watches) changed(key string) {
	t.each(key, func(w *watch) {
		if !w.pending {
			w.pending, t.pending = true, append(t.pending, w)
		}
	})
}

// flush notifies each affected client once, even if a request has changed many keys.
func (t *watches) flush(notify func(replica.Client)) {
	for _, w := range t.pending {
		w.pending = false
		for _, c := range w.clients {
			notify(c)
		}
	}
	t.pending = t.pending[:0]
}
