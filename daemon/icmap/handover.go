package icmap

import (
	"slices"

	"github.com/corosync-go/corosync/lcr/handover"
)

// Hand saves the keys and who may not write them, or puts them into this map. No tracker is told. Keys that only this map has stay:
// a later release may publish more.
func (m *Map) Hand(s *handover.State) {
	type entry struct {
		key   string `handover:"key"`
		value Value  `handover:"value"`
	}
	var list []entry
	if s.Saving() {
		list = make([]entry, 0, len(m.items))
		for key, v := range m.All("") {
			list = append(list, entry{key, v})
		}
	}
	s.Value("keys", &list)
	ro := m.ro
	s.Value("read-only", &ro)
	if s.Saving() {
		return
	}
	for _, r := range ro {
		if !slices.Contains(m.ro, r) {
			m.ro = append(m.ro, r)
		}
	}
	for _, e := range list {
		it := m.items[e.key]
		if it == nil {
			it = &item{key: e.key}
			m.items[e.key] = it
			m.order.insert(e.key)
		}
		it.typ, it.data = e.value.Type, e.value.Data
	}
	m.queue = nil
}

// Attach lets an iterator that was restored go on in a map.
func (it *Iter) Attach(m *Map) { it.m = m }
