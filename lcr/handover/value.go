package handover

import (
	"encoding"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
)

// A value begins with a byte that tells its kind.
const (
	zero     = iota // the zero value of any type
	yes             // true
	signed          // varint
	unsigned        // uvarint
	float           // 8 bytes
	text            // length, bytes: a string, []byte, or what a BinaryMarshaler makes
	list            // length, values: a slice or an array
	table           // length, keys and values: a map
	record          // number of the type, values of its fields
	pointer         // a value
)

// The first record of a type has a new number, and tells its fields: their count and names.

// maxDepth is deeper than any state. What refers to itself goes deeper.
const maxDepth = 32

// stays reports whether a type is one of those that belong to the process, or made of them.
func stays(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Func, reflect.Chan, reflect.Interface, reflect.UnsafePointer, reflect.Uintptr:
		return true
	case reflect.Slice, reflect.Array, reflect.Map:
		return stays(t.Elem())
	}
	return false
}

var binaryMarshaler = reflect.TypeFor[encoding.BinaryMarshaler]()

// marshals reports whether a type writes itself. Most have no method at all, which is cheap to see.
func marshals(t reflect.Type) bool { return t.NumMethod() > 0 && t.Implements(binaryMarshaler) }

// writer saves values.
type writer struct {
	out   []byte
	types map[reflect.Type]int
	err   error
}

func (w *writer) fail(v reflect.Value, why string) {
	if w.err == nil {
		w.err = fmt.Errorf("%v %s", v.Type(), why)
	}
	w.out = append(w.out, zero)
}

func (w *writer) kind(k byte, n uint64) { w.out = binary.AppendUvarint(append(w.out, k), n) }

func (w *writer) value(v reflect.Value, depth int) {
	if depth > maxDepth {
		w.fail(v, "is cyclic or nested too deeply")
		return
	}
	if v.IsZero() {
		w.out = append(w.out, zero)
		return
	}
	if marshals(v.Type()) {
		b, err := v.Interface().(encoding.BinaryMarshaler).MarshalBinary()
		if err != nil {
			w.fail(v, err.Error())
			return
		}
		w.kind(text, uint64(len(b)))
		w.out = append(w.out, b...)
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		w.out = append(w.out, yes)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		w.out = binary.AppendVarint(append(w.out, signed), v.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		w.kind(unsigned, v.Uint())
	case reflect.Float32, reflect.Float64:
		w.out = binary.LittleEndian.AppendUint64(append(w.out, float), math.Float64bits(v.Float()))
	case reflect.String:
		w.kind(text, uint64(v.Len()))
		w.out = append(w.out, v.String()...)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			w.kind(text, uint64(v.Len()))
			w.out = append(w.out, v.Bytes()...)
			return
		}
		w.kind(list, uint64(v.Len()))
		for i := range v.Len() {
			w.value(v.Index(i), depth+1)
		}
	case reflect.Map:
		w.kind(table, uint64(v.Len()))
		for i := v.MapRange(); i.Next(); {
			w.value(addressable(i.Key()), depth+1)
			w.value(addressable(i.Value()), depth+1)
		}
	case reflect.Struct:
		w.record(v, depth)
	case reflect.Pointer:
		w.out = append(w.out, pointer)
		w.value(v.Elem(), depth+1)
	default:
		w.fail(v, "cannot be serialized")
	}
}

func (w *writer) record(v reflect.Value, depth int) {
	t := v.Type()
	l := layoutOf(t)
	if l.err != nil {
		w.fail(v, l.err.Error())
		return
	}
	n, ok := w.types[t]
	if !ok {
		n = len(w.types)
		if w.types == nil {
			w.types = make(map[reflect.Type]int)
		}
		w.types[t] = n
	}
	w.kind(record, uint64(n))
	if !ok {
		w.out = binary.AppendUvarint(w.out, uint64(len(l.written)))
		for _, f := range l.written {
			name := f.wireName()
			w.out = append(binary.AppendUvarint(w.out, uint64(len(name))), name...)
		}
	}
	for _, f := range l.written {
		w.value(f.of(v), depth+1)
	}
}

// addressable copies the key or value of a map, since fields can be read only of what has an address.
func addressable(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// reader restores values.
type reader struct {
	in     []byte
	types  []*theirs
	strict bool
	err    error
}

// theirs is a type as the other daemon has it.
type theirs struct {
	names []string
	of    reflect.Type // of this daemon, that own is for
	own   []*field     // each field here; nil: there is none
}

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf(format, args...)
	}
	r.in = nil
}

func (r *reader) byte() byte {
	if len(r.in) == 0 {
		r.fail("%w: truncated", ErrFormat)
		return zero
	}
	b := r.in[0]
	r.in = r.in[1:]
	return b
}

func (r *reader) uvarint() uint64 {
	v, n := binary.Uvarint(r.in)
	if n <= 0 {
		r.fail("%w: truncated", ErrFormat)
		return 0
	}
	r.in = r.in[n:]
	return v
}

// count reads the number of things that follow, each of which has a byte at least.
func (r *reader) count() int {
	n := r.uvarint()
	if n > uint64(len(r.in)) {
		r.fail("%w: truncated", ErrFormat)
		return 0
	}
	return int(n)
}

func (r *reader) bytes() []byte {
	n := r.count()
	b := r.in[:n:n]
	r.in = r.in[n:]
	return b
}

// value restores v, which can be set. What v has that does not go along stays.
func (r *reader) value(v reflect.Value) {
	if r.err != nil {
		return
	}
	k := r.byte()
	switch {
	case k == zero:
		clearValue(v)
	case k == text && reflect.PointerTo(v.Type()).Implements(reflect.TypeFor[encoding.BinaryUnmarshaler]()):
		if err := v.Addr().Interface().(encoding.BinaryUnmarshaler).UnmarshalBinary(r.bytes()); err != nil {
			r.fail("%v: %w", v.Type(), err)
		}
	case k == pointer:
		if v.Kind() != reflect.Pointer {
			r.mismatch(v)
			return
		}
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		r.value(v.Elem())
	case k == record:
		r.record(v)
	case k == list:
		r.list(v)
	case k == table:
		r.table(v)
	default:
		r.plain(k, v)
	}
}

func (r *reader) mismatch(v reflect.Value) {
	r.fail("%w: the value does not fit type %v", ErrSchema, v.Type())
}

func (r *reader) plain(k byte, v reflect.Value) {
	switch k {
	case yes:
		if v.Kind() != reflect.Bool {
			r.mismatch(v)
			return
		}
		v.SetBool(true)
	case signed:
		n, used := binary.Varint(r.in)
		if used <= 0 {
			r.fail("%w: truncated", ErrFormat)
			return
		}
		r.in = r.in[used:]
		r.integer(v, n, uint64(n), n >= 0)
	case unsigned:
		n := r.uvarint()
		r.integer(v, int64(n), n, true)
		if v.CanInt() && n > math.MaxInt64 {
			r.mismatch(v)
		}
	case float:
		if !v.CanFloat() || len(r.in) < 8 {
			r.mismatch(v)
			return
		}
		v.SetFloat(math.Float64frombits(binary.LittleEndian.Uint64(r.in)))
		r.in = r.in[8:]
	case text:
		b := r.bytes()
		switch {
		case r.err != nil:
		case v.Kind() == reflect.String:
			v.SetString(string(b))
		case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
			v.SetBytes(append(make([]byte, 0, len(b)), b...))
		default:
			r.mismatch(v)
		}
	default:
		r.fail("%w: kind %d", ErrFormat, k)
	}
}

// integer sets a number that is known in both forms. positive says that u is right.
func (r *reader) integer(v reflect.Value, i int64, u uint64, positive bool) {
	switch {
	case v.CanInt() && !v.OverflowInt(i):
		v.SetInt(i)
	case v.CanUint() && positive && !v.OverflowUint(u):
		v.SetUint(u)
	default:
		r.mismatch(v)
	}
}

func (r *reader) list(v reflect.Value) {
	n := r.count()
	switch v.Kind() {
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), n, n))
	case reflect.Array:
		if n > v.Len() || n < v.Len() && r.strict {
			r.mismatch(v)
			return
		}
		for i := n; i < v.Len(); i++ {
			clearValue(v.Index(i))
		}
	default:
		r.mismatch(v)
		return
	}
	for i := 0; i < n && r.err == nil; i++ {
		r.value(v.Index(i))
	}
}

func (r *reader) table(v reflect.Value) {
	n := r.count()
	if v.Kind() != reflect.Map {
		r.mismatch(v)
		return
	}
	m := reflect.MakeMapWithSize(v.Type(), n)
	for i := 0; i < n && r.err == nil; i++ {
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		r.value(key)
		r.value(value)
		m.SetMapIndex(key, value)
	}
	v.Set(m)
}

// which reads the number of a record's type. The first record of a type brings the names of its fields.
func (r *reader) which() uint64 {
	n := r.uvarint()
	if n == uint64(len(r.types)) {
		t := &theirs{}
		for range r.count() {
			t.names = append(t.names, string(r.bytes()))
		}
		r.types = append(r.types, t)
	}
	return n
}

func (r *reader) record(v reflect.Value) {
	n := r.which()
	if r.err != nil {
		return
	}
	if n >= uint64(len(r.types)) || v.Kind() != reflect.Struct {
		r.mismatch(v)
		return
	}
	t := r.types[n]
	if t.of != v.Type() {
		r.match(t, v.Type())
	}
	for i, own := range t.own {
		if r.err != nil {
			return
		}
		if own == nil {
			r.skip()
			continue
		}
		if r.value(own.of(v)); r.err != nil {
			r.err = fmt.Errorf("%s: %w", t.names[i], r.err)
		}
	}
}

// match finds the fields of this daemon's type.
func (r *reader) match(t *theirs, of reflect.Type) {
	l := layoutOf(of)
	own, err := l.match(t.names)
	t.of, t.own = of, own
	if l.err != nil {
		r.fail("%v %w", of, l.err)
	} else if err != nil && r.strict {
		r.fail("%w", err)
	}
}

// skip passes over a value that nobody here knows.
func (r *reader) skip() {
	switch k := r.byte(); k {
	case zero, yes:
	case signed, unsigned:
		r.uvarint()
	case float:
		if len(r.in) < 8 {
			r.fail("%w: truncated", ErrFormat)
			return
		}
		r.in = r.in[8:]
	case text:
		r.bytes()
	case pointer:
		r.skip()
	case list, table:
		n := r.count()
		if k == table {
			n *= 2
		}
		for i := 0; i < n && r.err == nil; i++ {
			r.skip()
		}
	case record:
		n := r.which()
		if n >= uint64(len(r.types)) {
			r.fail("%w: unknown type", ErrFormat)
			return
		}
		for range r.types[n].names {
			if r.err != nil {
				return
			}
			r.skip()
		}
	default:
		r.fail("%w: kind %d", ErrFormat, k)
	}
}

// clearValue sets all of v to zero that goes along.
func clearValue(v reflect.Value) {
	if v.Kind() != reflect.Struct || marshals(v.Type()) {
		v.SetZero()
		return
	}
	for _, f := range layoutOf(v.Type()).fields {
		clearValue(f.of(v))
	}
}
