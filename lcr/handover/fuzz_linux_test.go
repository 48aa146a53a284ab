package handover

import (
	"encoding/binary"
	"math"
	"net/netip"
	"reflect"
	"runtime/metrics"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func allocated() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// FuzzState receives a stream, and decodes a value with and without the schema check. Memory is bounded by the input, and an
// accepted value survives the next hand-over.
func FuzzState(f *testing.F) {
	seed := Save()
	seed.Value("x", &outer{
		inner: inner{id: 7, name: "seven", list: []int{1, -2}}, on: true, small: -5, big: 1 << 63, ratio: 0.25,
		frames: [][]byte{{1}, nil}, by: map[inner2]*inner{{1, -1}: {id: 1}}, one: &inner{},
		window: [4]uint64{0, 1}, addr: netip.MustParseAddr("fe80::1%eth0"), at: time.Unix(5, 6).UTC(),
	})
	opened, err := Open(seed.Bytes(), nil)
	if err != nil {
		f.Fatal(err)
	}
	for _, size := range []uint64{uint64(len(seed.Bytes())), 1 << 28, math.MaxInt} {
		header := binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, size), 0)
		f.Add(append(header, seed.Bytes()...), opened.parts["x"], size == math.MaxInt)
	}
	f.Fuzz(func(t *testing.T, stream, value []byte, strict bool) {
		before := allocated()
		if s, err := receiveStream(t, stream[:min(len(stream), 1<<14)]); err == nil {
			checkValue(t, s)
		}
		checkValue(t, &State{strict: strict, parts: map[string][]byte{"x": value}, read: map[string]bool{}})
		if used := allocated() - before; used > uint64(8<<20+1000*(len(stream)+len(value))) {
			t.Errorf("%d bytes were allocated", used)
		}
	})
}

func receiveStream(t *testing.T, stream []byte) (*State, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	sender, receiver := StreamSocket(pair[0]), StreamSocket(pair[1])
	defer receiver.Close()
	err = sender.write(stream)
	if sender.Close(); err != nil {
		t.Fatal(err)
	}
	return receiver.ReceiveState()
}

func checkValue(t *testing.T, s *State) {
	var x, again outer
	if s.Value("x", &x); s.Finish() != nil {
		return
	}
	x.at = x.at.UTC() // package time reads zones that it cannot write
	if math.IsNaN(x.ratio) {
		x.ratio = 0
	}
	if err := restore(save(t, &x), &again); err != nil || !x.at.Equal(again.at) {
		t.Fatalf("%v is restored as %v: %v", x.at, again.at, err)
	}
	if again.at = x.at; !reflect.DeepEqual(x, again) {
		t.Errorf("got  %+v\nwant %+v", again, x)
	}
}
