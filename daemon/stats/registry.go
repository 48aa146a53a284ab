package stats

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/lcr/handover"
)

// Reader gives the present values of one owner to o.
type Reader func(o *Out)

// Registry is the statistics map. Use New.
type Registry struct {
	sources []*source
	clears  []clear
	misses  scheduleMisses
	onKeys  func(ev icmap.Event, key string, v icmap.Value)
	out     Out // reused: Get is called once per key
}

type source struct {
	prefix string
	read   Reader
}

// clear is a key below stats.clear. and what it does.
type clear struct {
	name string
	fn   func()
}

// clearPrefix starts the only keys that can be written.
const clearPrefix = "stats.clear."

// New returns a map with stats.schedmiss.* in it.
func New() *Registry {
	r := &Registry{}
	r.Register("stats.schedmiss.", r.misses.read)
	r.OnClear("schedmiss", r.misses.clear)
	return r
}

// Hand saves the record of late turns, or restores it. All other statistics belong to the readers.
func (r *Registry) Hand(s *handover.State) { s.Value("late turns", &r.misses) }

// Register adds the keys that read emits, all of which start with prefix. The
// returned function takes them out again.
func (r *Registry) Register(prefix string, read Reader) (unregister func()) {
	s := &source{prefix, read}
	r.sources = append(r.sources, s)
	return func() {
		if i := slices.Index(r.sources, s); i >= 0 {
			r.sources = slices.Delete(r.sources, i, i+1)
		}
	}
}

// OnKeys has fn called for each key that has come (icmap.EventAdd) or is about
// to go (icmap.EventDelete). There is one fn: a later one replaces it, nil ends
// it.
func (r *Registry) OnKeys(fn func(ev icmap.Event, key string, v icmap.Value)) { r.onKeys = fn }

// KeysChanged is called by the owner of a reader after the keys with a prefix
// have come, or before they go. Nobody looks for them otherwise: with thousands
// of connections the keys of all are too many to be compared.
func (r *Registry) KeysChanged(prefix string, added bool) {
	if r.onKeys == nil {
		return
	}
	ev := icmap.EventDelete
	if added {
		ev = icmap.EventAdd
	}
	for _, e := range r.entries(prefix) {
		r.onKeys(ev, e.key, e.value)
	}
}

// Rearrange calls change, after which a reader may emit other keys with prefix,
// and tells which have gone and come. It is for owners who do not know.
func (r *Registry) Rearrange(prefix string, change func()) {
	if r.onKeys == nil {
		change()
		return
	}
	before := r.entries(prefix)
	change()
	after := r.entries(prefix)
	tell := func(ev icmap.Event, list, other []entry) {
		for _, e := range list {
			if _, ok := slices.BinarySearchFunc(other, e.key, entry.compare); !ok {
				r.onKeys(ev, e.key, e.value)
			}
		}
	}
	tell(icmap.EventDelete, before, after)
	tell(icmap.EventAdd, after, before)
}

// OnClear sets the action for a write to stats.clear.NAME (knet, ipc, totem). A write to stats.clear.all does all of them.
func (r *Registry) OnClear(name string, fn func()) {
	r.clears = append(r.clears, clear{name, fn})
}

// clearNames are the keys that the C daemon has whether or not something is
// behind them (knet without the knet transport).
var clearNames = []string{"knet", "ipc", "totem", "schedmiss", "all"}

// Set handles a client's write of any value to key and reports whether key is
// one that clears. As in the C daemon, only the start of the key is compared.
func (r *Registry) Set(key string) bool {
	word, ok := strings.CutPrefix(key, clearPrefix)
	if !ok {
		return false
	}
	done := false
	for _, name := range clearNames {
		if !strings.HasPrefix(word, name) {
			continue
		}
		done = true
		for _, c := range r.clears {
			if c.name == name || name == "all" {
				c.fn()
			}
		}
	}
	return done
}

// Get returns the present value of key.
func (r *Registry) Get(key string) (icmap.Value, bool) {
	for _, s := range r.sources {
		if !strings.HasPrefix(key, s.prefix) {
			continue
		}
		o := &r.out
		*o = Out{want: key, base: len(s.prefix), under: len(s.prefix)}
		s.read(o)
		if o.found {
			return o.value, true
		}
	}
	return icmap.Value{}, false
}

// Keys returns the keys that start with prefix in byte order, as a new slice.
func (r *Registry) Keys(prefix string) []string {
	o := Out{list: true, want: prefix}
	r.readAll(&o)
	slices.Sort(o.keys)
	return o.keys
}

// Each calls fn for each key that starts with prefix, in the order of the readers. names are the last parts of the keys that are
// wanted ("latency_ave"); nil is all. Nothing is made of the others: a cluster of 64 nodes has thousands.
func (r *Registry) Each(prefix string, names []string, fn func(key string, v icmap.Value)) {
	o := Out{list: true, values: true, want: prefix, names: names}
	r.readAll(&o)
	for i, key := range o.keys {
		fn(key, o.read[i])
	}
}

// entry is a key with its value.
type entry struct {
	key   string
	value icmap.Value
}

func (e entry) compare(key string) int { return strings.Compare(e.key, key) }

// entries returns the keys that start with prefix in byte order, with their
// values, in one pass over the readers.
func (r *Registry) entries(prefix string) []entry {
	o := Out{list: true, values: true, want: prefix}
	r.readAll(&o)
	list := make([]entry, len(o.keys))
	for i, k := range o.keys {
		list[i] = entry{k, o.read[i]}
	}
	slices.SortFunc(list, func(a, b entry) int { return a.compare(b.key) })
	return list
}

// readAll lists into o what all readers have with the prefix that o wants.
func (r *Registry) readAll(o *Out) {
	for _, s := range r.sources {
		if strings.HasPrefix(s.prefix, o.want) || strings.HasPrefix(o.want, s.prefix) {
			o.path, o.base, o.skip = s.prefix, len(s.prefix), false
			s.read(o)
		}
	}
}

// Out takes values from a reader. It wants one key, or the names of all: so
// nothing is made of values that nobody asked for.
type Out struct {
	want string // Get: the key; Keys: the prefix

	// Get: lengths of the source's prefix, and of it with the present sub-prefix.
	base, under int
	skip        bool // the present sub-prefix does not lead to want
	found       bool
	value       icmap.Value

	// Keys
	list  bool
	path  string   // the source's prefix with the present sub-prefix
	names []string // last parts of keys that are wanted; nil is all
	keys  []string

	// Keys with their values
	values bool
	read   []icmap.Value // of keys
}

// Wanted is the key, or the start of the keys, that is asked for. A reader with
// many things need not go through all of them then.
func (o *Out) Wanted() string { return o.want }

// Under puts what follows below sub, which is added to the prefix of the
// registration and ends with a dot ("node1.link0."). It returns false if nothing
// there is wanted: then the values need not be gathered.
func (o *Out) Under(sub string) bool {
	if o.list {
		o.path = o.path[:o.base] + sub
		o.skip = !strings.HasPrefix(o.path, o.want) && !strings.HasPrefix(o.want, o.path)
		return !o.skip
	}
	o.skip = !strings.HasPrefix(o.want[o.base:], sub)
	o.under = o.base + len(sub)
	return !o.skip && !o.found
}

// wants says whether the value of name is to be made.
func (o *Out) wants(name string) bool {
	if o.skip {
		return false
	}
	if o.list {
		if o.names != nil && !slices.Contains(o.names, name) {
			return false
		}
		key := o.path + name
		if !strings.HasPrefix(key, o.want) {
			return false
		}
		o.keys = append(o.keys, key)
		return o.values
	}
	if o.found || o.want[o.under:] != name {
		return false
	}
	o.found = true
	return true
}

// take keeps a value that is wanted.
func (o *Out) take(v icmap.Value) {
	if o.list {
		o.read = append(o.read, v)
	} else {
		o.value = v
	}
}

// Uint8 emits a u8.
func (o *Out) Uint8(name string, v uint8) {
	if o.wants(name) {
		o.take(icmap.Uint8(v))
	}
}

// Bool emits a u8 of 1 or 0.
func (o *Out) Bool(name string, v bool) {
	n := uint8(0)
	if v {
		n = 1
	}
	o.Uint8(name, n)
}

// Uint32 emits a u32.
func (o *Out) Uint32(name string, v uint32) {
	if o.wants(name) {
		o.take(icmap.Uint32(v))
	}
}

// Int32 emits an i32.
func (o *Out) Int32(name string, v int32) {
	if o.wants(name) {
		o.take(icmap.Int32(v))
	}
}

// Uint64 emits a u64.
func (o *Out) Uint64(name string, v uint64) {
	if o.wants(name) {
		o.take(icmap.Uint64(v))
	}
}

// Float emits a flt.
func (o *Out) Float(name string, v float32) {
	if o.wants(name) {
		o.take(icmap.Float(v))
	}
}

// String emits a str.
func (o *Out) String(name, v string) {
	if o.wants(name) {
		o.take(icmap.String(v))
	}
}

// Fields emits the fields of a struct that have a name, like `stat:"mcast_tx"`. So a new counter is one line where it is counted.
// Durations are in milliseconds.
func (o *Out) Fields(counters any) {
	v := reflect.Indirect(reflect.ValueOf(counters))
	for i, name := range statNames(v.Type()) {
		if name == "" {
			continue
		}
		switch f := v.Field(i); f.Type() {
		case reflect.TypeFor[bool]():
			o.Bool(name, f.Bool())
		case reflect.TypeFor[uint32]():
			o.Uint32(name, uint32(f.Uint()))
		case reflect.TypeFor[uint64]():
			o.Uint64(name, f.Uint())
		case reflect.TypeFor[time.Duration]():
			o.Uint64(name, uint64(time.Duration(f.Int()).Milliseconds()))
		default:
			panic("stats: " + name + " has a type that cmap does not support")
		}
	}
}

// namesByType keeps the results of statNames. Parsing the tags costs several times as much as reading the values.
var namesByType sync.Map

// statNames returns the stat tag of each field of a struct.
func statNames(t reflect.Type) []string {
	if names, ok := namesByType.Load(t); ok {
		return names.([]string)
	}
	names := make([]string, t.NumField())
	for i := range names {
		names[i] = t.Field(i).Tag.Get("stat")
	}
	namesByType.Store(t, names)
	return names
}
