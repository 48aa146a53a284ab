package wire

import (
	"bytes"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
)

var (
	sampleHealth = Health{Flags: HealthExcluded, Round: 31, Uptime: time.Hour, Stall: time.Second, Poor: []totem.NodeID{2, 3}, Quarantined: []totem.NodeID{3}}
	sampleSlice  = Slice{Ring: totem.RingID{Rep: 1, Seq: 9}, Seq: seq.New(7), Total: 2*SliceSize + 3, Index: 2, Sent: 5, Data: []byte("end")}
	sampleTerms  = Terms{time.Second, 2 * time.Second}
)

func TestDetectorTrailers(t *testing.T) {
	for _, row := range []struct {
		want    any
		trailer []byte
		parse   func([]byte) (any, bool)
	}{
		{&sampleHealth, sampleHealth.Append(nil), func(b []byte) (any, bool) { h := new(Health); return h, h.Parse(b, false) }},
		{&sampleSlice, sampleSlice.Append(nil), func(b []byte) (any, bool) { s := new(Slice); return s, s.Parse(b, false) }},
		{sampleTerms, sampleTerms.Append(AppendTokenFirst(nil, sampleSlice.Ring)), func(b []byte) (any, bool) { return ParseTerms(b, false) }},
		{sampleSlice.Ring, AppendInstalled(nil, sampleSlice.Ring), func(b []byte) (any, bool) { return ParseInstalled(b, false) }},
	} {
		if got, ok := row.parse(row.trailer); !ok || !reflect.DeepEqual(got, row.want) {
			t.Errorf("%+v is read as %+v", row.want, got)
		}
		for n := range row.trailer {
			if _, ok := row.parse(row.trailer[:n]); ok {
				t.Errorf("%d bytes of %T are accepted", n, row.want)
			}
		}
	}
}

func TestHealthRingIsOptional(t *testing.T) {
	var got Health
	want := sampleHealth
	want.Ring = sampleSlice.Ring
	if !got.Parse(want.Append(nil), false) || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v is read as %+v", want, got)
	}
	for _, padding := range []int{0, ringIDLen - 1, 1000} {
		if !got.Parse(append(sampleHealth.Append(nil), make([]byte, padding)...), false) || !reflect.DeepEqual(got, sampleHealth) {
			t.Errorf("with %d bytes of padding: %+v", padding, got)
		}
	}
}

func TestSliceSets(t *testing.T) {
	token, sets := Token{RTR: make([]RTR, 2)}, []SliceSet{6, SlicesOf(MaxFrame)}
	plain := token.Append(nil)
	if got := token.SliceSets(nil, plain); !slices.Equal(got, []SliceSet{WholeFrame, WholeFrame}) {
		t.Errorf("without the trailer: %v", got)
	}
	if got := token.SliceSets(nil, AppendSliceSets(plain, sets)); !slices.Equal(got, []SliceSet{6, AllSlices}) {
		t.Errorf("with the trailer: %v", got)
	}
}

func FuzzDetectorTrailers(f *testing.F) {
	f.Add(sampleHealth.Append(nil))
	f.Add(sampleSlice.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if h := new(Health); h.Parse(b, false) && !bytes.HasPrefix(b, h.Append(nil)) {
			t.Errorf("%+v is written differently", h)
		}
		if s := new(Slice); s.Parse(b, false) && (s.Index*SliceSize+len(s.Data) > s.Total || !bytes.Equal(b, s.Append(nil))) {
			t.Errorf("%+v is invalid", s)
		}
	})
}
