package format

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/seed"
)

var extremes = []uint64{0, 1, 2, 3, 4, 255, 256, math.MaxInt32, math.MaxUint32, 1 << 32, math.MaxInt64 - 1, math.MaxInt64, 1 << 63, math.MaxUint64}

// distort replaces a number of a change by an extreme one, or a byte by any other.
func distort(random *rand.Rand, change []byte) []byte {
	if len(change) == 0 {
		return change
	}
	at := random.IntN(len(change))
	if _, n := binary.Uvarint(change[at:]); n > 0 && random.IntN(4) > 0 {
		return slices.Concat(change[:at], binary.AppendUvarint(nil, extremes[random.IntN(len(extremes))]), change[at+n:])
	}
	return slices.Concat(change[:at], []byte{byte(random.Uint32())}, change[at+1:])
}

// Whatever names and numbers clients send, the snapshot loads and restores every field.
func TestSnapshotsOfArbitraryChanges(t *testing.T) {
	for name, s := range scenarios {
		t.Run(name, func(t *testing.T) {
			seed.Each(t, 1, 100, func(t *testing.T, seed uint64) {
				random, live := rand.New(rand.NewPCG(seed, 0)), s.empty()
				for _, step := range s.distorted(random) {
					step.apply(live)
					loaded := s.empty()
					if err := loaded.Load(save(t, live)); err != nil {
						t.Fatalf("after %x: %v", step.change, err)
					}
					if path := difference(reflect.ValueOf(live), reflect.ValueOf(loaded), name, map[uintptr]bool{}); path != "" {
						t.Fatalf("after %x, the snapshot does not restore %s", step.change, path)
					}
				}
			})
		})
	}
}

// distorted returns the steps with names that are not UTF-8, and with distorted copies in between.
func (s scenario) distorted(random *rand.Rand) (steps []step) {
	for i, next := range s.steps {
		for range random.IntN(4) {
			other := s.steps[i-random.IntN(i+1)*random.IntN(2)]
			steps = append(steps, step{other.by, distort(random, other.change)})
		}
		steps = append(steps, next)
	}
	for i := range steps {
		steps[i].change = bytes.ReplaceAll(bytes.ReplaceAll(steps[i].change, first, []byte("f\xff\xc0st")), key, []byte("\x00\xfe\x80"))
	}
	return steps
}
