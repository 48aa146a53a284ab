package snapshot

import (
	"bytes"
	"encoding/json"
	"math"
	"math/big"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

type texts struct {
	Map     map[string][]string `json:"map"`
	Pointer *string             `json:"pointer"`
	Array   [1]string           `json:"array,omitzero"`
	Quoted  string              `json:"quoted,string"`
	Bytes   []byte              `json:"bytes"`
	Number  uint64              `json:"number"`
	When    time.Time           `json:"when"`
}

func roundTrip[T any](t *testing.T, v T) []byte {
	t.Helper()
	var got T
	data, err := Marshal(v)
	if err == nil {
		err = Unmarshal(data, &got)
	}
	if err != nil || !reflect.DeepEqual(got, v) {
		t.Errorf("%#v is restored from %s as %#v: %v", v, data, got, err)
	}
	return data
}

// FuzzExact stores any bytes. The snapshot is plain JSON if that is exact, and otherwise no JSON decoder accepts it.
func FuzzExact(f *testing.F) {
	f.Add("", "ÿ\ufffd<\x00", uint64(0))
	f.Add("\xff", "\xfe", uint64(math.MaxUint64))
	f.Add("\xff", "ÿ", uint64(1<<53+1))
	f.Add("\xed\xa0\x80", "\ufffd", uint64(1))
	f.Fuzz(func(t *testing.T, a, b string, n uint64) {
		build := func() texts {
			return texts{map[string][]string{a: {b}, b: {}, "nil": nil}, new(a), [1]string{b}, a, []byte(b), n, time.Unix(5, 0).UTC()}
		}
		v := build()
		data := roundTrip(t, v)
		plain, _ := json.Marshal(v)
		if text := utf8.ValidString(a) && utf8.ValidString(b); bytes.Equal(data, plain) != text || json.Valid(data) != text {
			t.Errorf("encoded as %s", data)
		}
		if !reflect.DeepEqual(v, build()) {
			t.Errorf("the state has changed to %#v", v)
		}
	})
}

func TestEscapedFormat(t *testing.T) {
	for want, got := range map[string][]byte{
		`latin1:{"ÿ":"Ã©"}`:    roundTrip(t, map[string]string{"\xff": "é"}),
		`latin1:["WyBd",null]`: roundTrip(t, []json.RawMessage{[]byte("[ ]"), nil}),
		`[[]]`:                 roundTrip(t, []json.RawMessage{[]byte("[]")}),
	} {
		if string(got) != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if Unmarshal([]byte(`latin1:"€"`), new(string)) == nil {
		t.Error("a code point above 255 is accepted")
	}
}

func TestHugeNumber(t *testing.T) { roundTrip(t, new(big.Int).Lsh(big.NewInt(1), 2000)) }

// folded loses its case in a snapshot.
type folded struct{ text string }

func (f folded) MarshalText() ([]byte, error) {
	return []byte(strings.ReplaceAll(f.text, "A", "a")), nil
}

func (f *folded) UnmarshalText(text []byte) error {
	f.text = string(text)
	return nil
}

func TestInexactValuesAreRefused(t *testing.T) {
	type number struct {
		Value float64 `json:"value,omitempty"`
	}
	for name, v := range map[string]any{
		"colliding keys":      map[folded]int{{"a"}: 1, {"A"}: 2},
		"invalid custom text": folded{"\xff"},
		"pointer to nil":      []*[]int{new([]int)},
		"uncalled marshaler":  map[int]big.Int{1: *big.NewInt(1)},
		"NaN":                 number{math.NaN()},
		"omitted minus zero":  number{math.Copysign(0, -1)},
	} {
		if data, err := Marshal(v); err == nil {
			t.Errorf("%s: encoded as %s", name, data)
		}
	}
}

func TestDeclaredDifferencesAreAccepted(t *testing.T) {
	if data, err := Marshal(&tree{Blobs: [][]byte{}, When: time.Now(), Cache: 1}); err != nil || !json.Valid(data) {
		t.Errorf("%s, %v", data, err)
	}
}
