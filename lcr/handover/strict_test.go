package handover

import (
	"encoding/hex"
	"errors"
	"net/netip"
	"reflect"
	"strings"
	"testing"
)

func openInto(data []byte, p any) error {
	s, err := Open(data, nil)
	if err != nil {
		return err
	}
	s.In("part", func(s *State) { s.Value("x", p) })
	return s.Finish()
}

func wantError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want %q with %q", err, kind, text)
	}
}

type sample struct {
	Delivered uint32 `handover:"delivered"`
	Quorate   bool   `handover:"quorate"`
}

func TestRefactoringKeepsTheBytes(t *testing.T) {
	var moved struct {
		Order struct {
			Last uint32 `handover:"delivered"`
		} `handover:",inline"`
		Primary bool `handover:"quorate"`
	}
	want := save(t, &sample{7, true})
	if err := openInto(want, &moved); err != nil || moved.Order.Last != 7 || !moved.Primary {
		t.Fatal(moved, err)
	}
	if got := save(t, &moved); string(got) != string(want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRequiredFields(t *testing.T) {
	type less struct {
		Delivered uint32 `handover:"delivered"`
	}
	wantError(t, openInto(save(t, &sample{7, true}), &less{}), ErrSchema, `unknown field "quorate"`)
	wantError(t, openInto(save(t, &less{7}), &sample{}), ErrSchema, `missing field "quorate"`)
	wantError(t, openInto(save(t, &map[int][]*less{1: {{7}}}), &map[int][]*sample{}), ErrSchema, `missing field "quorate"`)
	wantError(t, openInto(save(t, &[2]int{1, 2}), &[3]int{}), ErrSchema, "[3]int")
}

func TestOptionalField(t *testing.T) {
	later := struct {
		Base  sample   `handover:",inline"`
		Extra []sample `handover:"extra,optional"`
	}{Extra: []sample{{1, true}}}
	if err := openInto(save(t, &sample{7, true}), &later); err != nil || later.Base.Delivered != 7 || len(later.Extra) != 1 {
		t.Fatal("upgrade:", later, err)
	}
	data := save(t, &later)
	var earlier sample
	if err := openInto(data, &earlier); err != nil || earlier != later.Base {
		t.Fatal("rollback:", earlier, err)
	}
	later.Extra = nil
	if err := openInto(data, &later); err != nil || len(later.Extra) != 1 {
		t.Fatal("same release:", later, err)
	}
}

func TestRetiredField(t *testing.T) {
	var later struct {
		Delivered uint32 `handover:"delivered"`
		Quorate   bool   `handover:"quorate,retired"`
	}
	if err := openInto(save(t, &sample{7, true}), &later); err != nil || !later.Quorate {
		t.Fatal(later, err)
	}
	data := save(t, &later)
	if err := openInto(data, &later); err != nil {
		t.Error(err)
	}
	wantError(t, openInto(data, &sample{}), ErrSchema, `missing field "quorate"`)
}

func TestParts(t *testing.T) {
	saved := Save()
	saved.Value("a", new(1))
	saved.Optional("b", new(2))
	finish := func(restore func(s *State)) error {
		s, err := Open(saved.Bytes(), nil)
		if err != nil {
			t.Fatal(err)
		}
		restore(s)
		return s.Finish()
	}
	n := 0
	wantError(t, finish(func(*State) {}), ErrSchema, `unknown part "a"`)
	wantError(t, finish(func(s *State) { s.Value("c", &n) }), ErrSchema, `missing part "c"`)
	wantError(t, finish(func(s *State) { s.File("c", &n) }), ErrSchema, `missing part "c"`)
	wantError(t, finish(func(s *State) { s.Require(false, "%d is odd", 3) }), ErrInvariant, "3 is odd")
	if err := finish(func(s *State) { s.Value("a", &n); s.Optional("c", &n) }); err != nil || n != 1 {
		t.Error(n, err)
	}
	if err := finish(func(s *State) { s.Value("a", &n); s.Optional("b", &n) }); err != nil || n != 2 {
		t.Error(n, err)
	}
	wantError(t, openInto([]byte{2}, &n), ErrFormat, "version is 2")
}

func TestBadTags(t *testing.T) {
	for tag, want := range map[string]string{
		"a": "used twice", "b,optinal": "unknown tag option", "b?": "ends in", ",inline": "not a struct", "b,inline": "cannot have",
	} {
		v := reflect.New(reflect.StructOf([]reflect.StructField{
			{Name: "A", Type: reflect.TypeFor[int](), Tag: `handover:"a"`},
			{Name: "B", Type: reflect.TypeFor[int](), Tag: reflect.StructTag(`handover:"` + tag + `"`)},
		}))
		v.Elem().Field(0).SetInt(1)
		s := Save()
		if s.Value("x", v.Interface()); s.Err() == nil || !strings.Contains(s.Err().Error(), want) {
			t.Errorf("%s: got %v, want %q", tag, s.Err(), want)
		}
	}
}

// allKinds uses every kind of the encoding.
type allKinds struct {
	B bool
	I int
	U uint64
	F float64
	S string
	A netip.Addr
	L []*allKinds
	M map[uint8][]byte
}

// encodedByRelease is what 06049e7 writes for the value in TestEncoding.
const encodedByRelease = "0106000000706172742f7846000000080008014201490155014601530141014c014d0102d7040380" +
	"808080802004000000000000e03f05017305040a00000106020009080000020200000000000007010303050104"

func TestEncoding(t *testing.T) {
	want := allKinds{true, -300, 1 << 40, 0.5, "s", netip.MustParseAddr("10.0.0.1"), []*allKinds{nil, {I: 1}}, map[uint8][]byte{3: {4}}}
	data := save(t, &want)
	if got := hex.EncodeToString(data); got != encodedByRelease {
		t.Errorf("got  %s\nwant %s", got, encodedByRelease)
	}
	var got allKinds
	if err := openInto(data, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Error(got, err)
	}
}
