package format

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// scratch are the fields that are recomputed before each use, or whose layout depends on the history and has no effect.
var scratch = []string{"amf.groups[].units[].items", "evt.expiry"}

// difference returns the path of a value that differs, or "". Unlike reflect.DeepEqual it equates nil and empty.
func difference(x, y reflect.Value, path string, seen map[uintptr]bool) (found string) {
	descend := func(x, y reflect.Value, step string) {
		if found == "" {
			found = difference(x, y, path+step, seen)
		}
	}
	switch kind := x.Kind(); {
	case slices.Contains(scratch, path):
	case kind != y.Kind(), (kind == reflect.Slice || kind == reflect.Map) && x.Len() != y.Len():
		return path
	case kind == reflect.Invalid, kind == reflect.Func:
	case kind == reflect.Pointer:
		if x.IsNil() || y.IsNil() || !seen[x.Pointer()] {
			seen[x.Pointer()] = true
			descend(x.Elem(), y.Elem(), "")
		}
	case kind == reflect.Struct:
		for i := range x.NumField() {
			descend(x.Field(i), y.Field(i), "."+x.Type().Field(i).Name)
		}
	case kind == reflect.Map:
		for _, key := range x.MapKeys() {
			descend(x.MapIndex(key), y.MapIndex(key), "[]")
		}
	case kind == reflect.Slice, kind == reflect.Array:
		for i := range x.Len() {
			descend(x.Index(i), y.Index(i), "[]")
		}
	case !x.Equal(y):
		return path
	}
	return found
}

// Each snapshot restores every field of the state, so a new field that Save omits fails here. Round 0 loads the golden
// snapshots. The others insert random steps: the invariants must accept all states that can be reached.
func TestSnapshotsOpenWhole(t *testing.T) {
	for name, s := range scenarios {
		for round := range uint64(100) {
			random, steps, live := rand.New(rand.NewPCG(round, 0)), slices.Clone(s.steps), s.empty()
			for range round {
				steps = slices.Insert(steps, random.IntN(len(steps)), s.steps[random.IntN(len(s.steps))])
			}
			for i, step := range steps {
				step.apply(live)
				loaded := s.empty()
				if err := loaded.Load(save(t, live)); err != nil {
					t.Fatalf("%s, round %d, step %d: %v", name, round, i, err)
				}
				if path := difference(reflect.ValueOf(live), reflect.ValueOf(loaded), name, map[uintptr]bool{}); path != "" {
					t.Fatalf("round %d, step %d: the snapshot does not restore %s", round, i, path)
				}
			}
		}
	}
}

func (s scenario) snapshotAfter(t *testing.T, steps int) []byte {
	state := s.empty()
	for _, step := range s.steps[:steps] {
		step.apply(state)
	}
	return save(t, state)
}

func TestMissingAndTrailingData(t *testing.T) {
	for name, s := range scenarios {
		for i, step := range s.steps {
			snapshot := s.snapshotAfter(t, i)
			for length := range len(snapshot) + 2 {
				if err := s.empty().Load(append(snapshot, 0)[:length]); (err == nil) != (length == len(snapshot)) {
					t.Fatalf("%s, step %d, %d of %d bytes: %v", name, i, length, len(snapshot), err)
				}
			}
			state := s.empty()
			if err := state.Load(snapshot); err != nil {
				t.Fatal(err)
			}
			for length := range len(step.change) {
				state.Change(step.by, step.change[:length])
			}
			state.Change(step.by, slices.Concat(step.change, []byte{0}))
			if !bytes.Equal(save(t, state), snapshot) {
				t.Errorf("%s, step %d: a malformed change was applied", name, i)
			}
		}
	}
}

func TestInvariants(t *testing.T) {
	for _, c := range []struct {
		service        string
		steps          int
		from, to, want string
	}{
		{"clm", 3, "\x28\x01\x07", "\x28\x01\x09", "member 9 has no description"},
		{"ckpt", 16, "\x06second", "\x05first", "two checkpoints"},
		{"ckpt", 1, "first\x0a", "first\x1a", "invalid ID or attributes"},
		{"evt", 1, "\xe9\x07", "\xe8\x07", "not allocated"},
		{"lck", 4, "\x42\x00", "\x42\x01", "has 2 holders"},
		{"lck", 4, "\x37\x01", "\x37\x02", "unknown values"},
		{"lck", 4, "\x04\x02\x01", "\x04\x09\x01", "no owner"},
		{"msg", 6, "first", "other", "unknown queue"},
		{"amf", 1, "\x01", "\x00", "incarnation"},
	} {
		s := scenarios[c.service]
		damaged := strings.Replace(string(s.snapshotAfter(t, c.steps)), c.from, c.to, 1)
		if err := s.empty().Load([]byte(damaged)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.service, err, c.want)
		}
	}
}
