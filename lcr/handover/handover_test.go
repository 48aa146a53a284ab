package handover

import (
	"bytes"
	"errors"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"
)

type inner struct {
	id   uint32
	name string
	list []int
	pool *bytes.Buffer `handover:"-"`
}

type outer struct {
	inner
	on      bool
	small   int8
	big     uint64
	ratio   float64
	frames  [][]byte
	by      map[inner2]*inner
	one     *inner
	none    *inner
	window  [4]uint64
	addr    netip.Addr
	at      time.Time
	fn      func()
	closer  interface{ Close() error }
	waiting chan int
}

type inner2 struct {
	node uint16
	pid  int32
}

func save(t *testing.T, p any) []byte {
	t.Helper()
	s := Save()
	s.In("part", func(s *State) { s.Value("x", p) })
	if s.Err() != nil {
		t.Fatal(s.Err())
	}
	return s.Bytes()
}

func restore(data []byte, p any) error {
	s, err := Restore(data, nil)
	if err != nil {
		return err
	}
	s.In("part", func(s *State) { s.Value("x", p) })
	return s.Err()
}

func TestValue(t *testing.T) {
	x := outer{
		inner: inner{id: 7, name: "seven", list: []int{1, -2, 0}}, on: true, small: -5, big: 1<<64 - 1, ratio: 0.25,
		frames: [][]byte{[]byte("a"), nil, {}}, by: map[inner2]*inner{{1, -1}: {id: 1}, {2, 5}: nil}, one: &inner{},
		window: [4]uint64{0, 1, 0, 1 << 63}, addr: netip.MustParseAddr("fe80::1%eth0"), at: time.Unix(5, 6).UTC(),
	}
	pool := new(bytes.Buffer)
	called := 0
	y := outer{small: 3, none: &inner{id: 9}, fn: func() { called++ }, window: [4]uint64{5, 5, 5, 5}}
	y.pool = pool
	if err := restore(save(t, &x), &y); err != nil {
		t.Fatal(err)
	}
	if y.fn(); called != 1 || y.pool != pool {
		t.Error("what belongs to the process has not stayed")
	}
	y.fn, y.pool = nil, nil
	if !reflect.DeepEqual(x, y) {
		t.Errorf("got  %+v\nwant %+v", y, x)
	}
}

// The older daemon has other fields than the newer one, in both directions.
func TestReleases(t *testing.T) {
	type old struct {
		gone  map[string][]inner
		kept  int32
		width uint8
		later inner
	}
	type next struct {
		width int64
		fresh string
		kept  int32
		later struct {
			list []int
			more bool
		}
	}
	a := old{gone: map[string][]inner{"x": {{id: 1, list: []int{2}}, {}}}, kept: -3, width: 200, later: inner{id: 4, list: []int{8}}}
	b := next{fresh: "default"}
	b.later.more = true
	if err := restore(save(t, &a), &b); err != nil {
		t.Fatal(err)
	}
	if b.width != 200 || b.fresh != "default" || b.kept != -3 || len(b.later.list) != 1 || !b.later.more {
		t.Errorf("%+v", b)
	}
	var back old
	if err := restore(save(t, &b), &back); err != nil {
		t.Fatal(err)
	}
	if back.width != 200 || back.kept != -3 || back.gone != nil {
		t.Errorf("%+v", back)
	}
	if b.width = 300; restore(save(t, &b), &back) == nil {
		t.Error("300 in 8 bits")
	}
}

func TestErrors(t *testing.T) {
	type ring struct{ next *ring }
	r := &ring{}
	r.next = r
	s := Save()
	if s.Value("x", r); s.Err() == nil {
		t.Error("a ring was saved")
	}
	if _, err := Restore([]byte{Format + 1}, nil); !errors.Is(err, ErrFormat) {
		t.Error(err)
	}
	var text string
	if n := new(int); restore(save(t, &n), &text) == nil {
		t.Error("a pointer in a string")
	}
}

func TestFiles(t *testing.T) {
	s := Save()
	a, b, none := 7, 9, -1
	s.File("a", &a)
	s.File("none", &none)
	s.File("b", &b)
	r, err := Restore(s.Bytes(), []int{70, 90})
	if err != nil {
		t.Fatal(err)
	}
	r.File("b", &b)
	r.File("none", &none)
	r.File("a", &a)
	if a != 70 || b != 90 || none != -1 || r.Err() != nil {
		t.Error(a, b, none, r.Err())
	}
	r, _ = Restore(s.Bytes(), []int{70})
	if r.File("b", &b); r.Err() == nil {
		t.Error("a descriptor was made up")
	}
}

// Whatever the bytes are, there is an error or a value, and no panic.
func TestDamaged(t *testing.T) {
	x := outer{inner: inner{id: 7, name: "seven", list: []int{1, 2}}, by: map[inner2]*inner{{1, 2}: {id: 3}}, frames: [][]byte{{1}}}
	good := save(t, &x)
	rapid.Check(t, func(t *rapid.T) {
		data := bytes.Clone(good)
		for range rapid.IntRange(1, 4).Draw(t, "changes") {
			data[rapid.IntRange(1, len(data)-1).Draw(t, "at")] = rapid.Byte().Draw(t, "byte")
		}
		var y outer
		_ = restore(data[:rapid.IntRange(1, len(data)).Draw(t, "length")], &y)
	})
}
