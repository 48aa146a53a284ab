//go:build system

package replica_test

import (
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/replica/replicatest"
)

func TestSimulationWithMoreSeeds(t *testing.T) { replicatest.Seeds(t, 300, simulate) }
