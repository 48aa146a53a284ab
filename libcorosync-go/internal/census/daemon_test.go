//go:build cluster

package census

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/tests/await"
	"github.com/corosync-go/corosync/tests/onenode"
)

func TestMain(m *testing.M) { onenode.Main(m.Run, "openais_tmr") }

// A node is not vacant while the scan of its disk is overdue, so callers repeat the query.
func TestVacantAsksTheDaemon(t *testing.T) {
	await.Eventually(t, 10*time.Second, func() error {
		for service, want := range map[string][]uint32{"openais_tmr": nil, "absent": {1}} {
			got, err := Vacant(onenode.Context(t), service)
			switch {
			case err != nil:
				return err
			case len(got) < len(want):
				return fmt.Errorf("%s: no node is vacant", service)
			case !slices.Equal(got, want):
				t.Fatalf("%s: got %v, want %v", service, got, want)
			}
		}
		return nil
	})
}
