//go:build cluster

package census

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/tests/onenode"
)

func TestMain(m *testing.M) { onenode.Main(m.Run, "openais_tmr") }

func TestVacantAsksTheDaemon(t *testing.T) {
	for service, want := range map[string][]uint32{"openais_tmr": nil, "absent": {1}} {
		if got, err := Vacant(onenode.Context(t), service); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %v (%v), want %v", service, got, err, want)
		}
	}
}
