package sim

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
)

// The kinds of values in a state in format 1, see package handover. They stand here a second time, because a daemon
// of another release has them too: who changes them has to give the format a new number.
const (
	kindZero = iota
	kindYes
	kindSigned
	kindUnsigned
	kindFloat
	kindText
	kindList
	kindTable
	kindRecord
	kindPointer
)

var errState = errors.New("not a state in format 1")

// otherRelease writes a saved state as a daemon of another release would: its types have their fields in another
// order, and have optional ones that nobody here knows.
func otherRelease(state []byte, rnd *rand.Rand) (out []byte, err error) {
	defer func() {
		// The state comes from this very process. What does not fit is a defect that the caller reports.
		if recover() != nil {
			err = errState
		}
	}()
	if state[0] != 1 {
		return nil, errState
	}
	out = append(out, state[0])
	for in := state[1:]; len(in) > 0; {
		size := 4 + binary.LittleEndian.Uint32(in)
		out, in = append(out, in[:size]...), in[size:]
		size = 4 + binary.LittleEndian.Uint32(in)
		r := release{in: in[4:size], rnd: rnd}
		w := releaseWriter{known: map[*shape]uint64{}}
		w.value(r.value())
		if len(r.in) > 0 {
			return nil, errState
		}
		out, in = append(binary.LittleEndian.AppendUint32(out, uint32(len(w.out))), w.out...), in[size:]
	}
	return out, nil
}

// shape is a type of records. order has, for each field that the other release writes, its place here; -1 is a new one.
type shape struct {
	names []string
	order []int
}

// thing is a value: its kind with its number or bytes, or with what it is made of.
type thing struct {
	kind  byte
	bytes []byte
	of    []thing
	shape *shape
}

type release struct {
	in     []byte
	rnd    *rand.Rand
	shapes []*shape
}

func (r *release) take(n int) []byte {
	b := r.in[:n]
	r.in = r.in[n:]
	return b
}

func (r *release) number() uint64 {
	v, n := binary.Uvarint(r.in)
	r.take(n)
	return v
}

func (r *release) things(n int) []thing {
	of := make([]thing, n)
	for i := range of {
		of[i] = r.value()
	}
	return of
}

func (r *release) value() thing {
	t := thing{kind: r.take(1)[0]}
	switch t.kind {
	case kindSigned, kindUnsigned:
		t.bytes = binary.AppendUvarint(nil, r.number())
	case kindFloat:
		t.bytes = r.take(8)
	case kindText:
		t.bytes = r.take(int(r.number()))
	case kindList:
		t.of = r.things(int(r.number()))
	case kindTable:
		t.of = r.things(2 * int(r.number()))
	case kindPointer:
		t.of = r.things(1)
	case kindRecord:
		n := r.number()
		if n == uint64(len(r.shapes)) {
			r.shapes = append(r.shapes, r.shape())
		}
		t.shape = r.shapes[n]
		t.of = r.things(len(t.shape.names))
	}
	return t
}

func (r *release) shape() *shape {
	s := &shape{names: make([]string, r.number())}
	for i := range s.names {
		s.names[i] = string(r.take(int(r.number())))
	}
	s.order = r.rnd.Perm(len(s.names))
	for range r.rnd.IntN(3) {
		s.order = append(s.order, -1)
	}
	r.rnd.Shuffle(len(s.order), func(i, j int) { s.order[i], s.order[j] = s.order[j], s.order[i] })
	return s
}

type releaseWriter struct {
	out   []byte
	known map[*shape]uint64
}

func (w *releaseWriter) number(n uint64) { w.out = binary.AppendUvarint(w.out, n) }

func (w *releaseWriter) value(t thing) {
	w.out = append(w.out, t.kind)
	switch t.kind {
	case kindText:
		w.number(uint64(len(t.bytes)))
	case kindList:
		w.number(uint64(len(t.of)))
	case kindTable:
		w.number(uint64(len(t.of) / 2))
	case kindRecord:
		w.record(t)
		return
	}
	w.out = append(w.out, t.bytes...)
	for _, part := range t.of {
		w.value(part)
	}
}

func (w *releaseWriter) record(t thing) {
	n, ok := w.known[t.shape]
	if !ok {
		n = uint64(len(w.known))
		w.known[t.shape] = n
	}
	w.number(n)
	if !ok {
		w.number(uint64(len(t.shape.order)))
		for _, at := range t.shape.order {
			name := "ofAnotherRelease?"
			if at >= 0 {
				name = t.shape.names[at]
			}
			w.number(uint64(len(name)))
			w.out = append(w.out, name...)
		}
	}
	for _, at := range t.shape.order {
		if at < 0 {
			w.value(unknown)
		} else {
			w.value(t.of[at])
		}
	}
}

// unknown is the value of a field that nobody here knows. It has all kinds, and a type of its own.
var unknown = thing{kind: kindList, of: []thing{
	{kind: kindZero}, {kind: kindYes}, {kind: kindSigned, bytes: []byte{1}}, {kind: kindUnsigned, bytes: []byte{1}},
	{kind: kindFloat, bytes: make([]byte, 8)},
	{kind: kindTable, of: []thing{
		{kind: kindText, bytes: []byte("key")},
		{kind: kindPointer, of: []thing{{kind: kindRecord, shape: &shape{names: []string{"x"}, order: []int{0}}, of: []thing{{kind: kindYes}}}}},
	}},
}}
