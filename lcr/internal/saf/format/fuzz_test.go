package format

import (
	"bytes"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/lcr/internal/saf/amf"
	"github.com/corosync-go/corosync/lcr/internal/saf/ckpt"
	"github.com/corosync-go/corosync/lcr/internal/saf/evt"
	"github.com/corosync-go/corosync/lcr/internal/saf/lck"
	"github.com/corosync-go/corosync/lcr/internal/saf/msg"
)

// FuzzSnapshot loads a snapshot of any service. An accepted one is written back unchanged, and the state takes the rest of
// its scenario and can still be transferred.
func FuzzSnapshot(f *testing.F) {
	names := slices.Sorted(maps.Keys(scenarios))
	for service, name := range names {
		state := scenarios[name].empty()
		for i, step := range scenarios[name].steps {
			snapshot, err := state.Save()
			if err != nil {
				f.Fatal(err)
			}
			f.Add(snapshot, uint8(service), uint8(i))
			step.apply(state)
		}
	}
	f.Fuzz(func(t *testing.T, snapshot []byte, service, next uint8) {
		name := names[int(service)%len(names)]
		s := scenarios[name]
		state := s.empty()
		if state.Load(bytes.Clone(snapshot)) != nil {
			return
		}
		if again := save(t, state); !bytes.Equal(again, snapshot) {
			t.Fatalf("%s writes the snapshot as %x", name, again)
		}
		if exhausted(state) {
			return
		}
		for i := int(next) % len(s.steps); i < len(s.steps); i++ {
			s.steps[i].apply(state)
			if err := s.empty().Load(save(t, state)); err != nil {
				t.Fatalf("%s after step %d: %v", name, i, err)
			}
		}
	})
}

// exhausted reports whether a 64-bit counter of IDs is beyond all that a history can reach.
func exhausted(state any) bool {
	last := reflect.ValueOf(state).Elem().FieldByName("last")
	return last.CanUint() && last.Uint() > math.MaxInt64
}

// FuzzMessages reads bytes as each request, response and event. A request survives being written, and the others
// are refused with trailing bytes.
func FuzzMessages(f *testing.F) {
	for _, name := range slices.Sorted(maps.Keys(scenarios)) {
		state := scenarios[name].empty()
		for _, step := range scenarios[name].steps {
			f.Add(step.change)
			f.Add(step.apply(state))
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		checkRequest(t, b, amf.ParseRequest)
		checkRequest(t, b, ckpt.ParseRequest)
		checkRequest(t, b, evt.ParseRequest)
		checkRequest(t, b, lck.ParseRequest)
		checkRequest(t, b, msg.ParseRequest)
		checkEnd(t, b, ckpt.ParseAnswer)
		checkEnd(t, b, evt.ParseAnswer)
		checkEnd(t, b, lck.ParseAnswer)
		checkEnd(t, b, msg.ParseAnswer)
		checkEnd(t, b, amf.ParseEvent)
		checkEnd(t, b, lck.ParseEvent)
	})
}

func checkRequest[T interface{ Append() []byte }](t *testing.T, b []byte, parse func([]byte) (T, error)) {
	if r, err := parse(b); err == nil {
		if again, err := parse(r.Append()); err != nil || !bytes.Equal(again.Append(), r.Append()) {
			t.Errorf("%#v is read back as %#v: %v", r, again, err)
		}
	}
}

func checkEnd[T any](t *testing.T, b []byte, parse func([]byte) (T, error)) {
	if v, err := parse(b); err == nil {
		if _, err := parse(slices.Concat(b, []byte{0x80})); err == nil {
			t.Errorf("%#v is accepted with a truncated number behind it", v)
		}
	}
}
