//go:build cluster

package main

import (
	"path/filepath"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
	"github.com/corosync-go/corosync/tests/netns"
)

func TestFencing(t *testing.T) {
	harness.Require(t, harness.Long)
	u := newUser(t)
	netns.Install(t, filepath.Dir(netns.BuildGo(t, "daemon/cmd/corosync")), netns.BuildGo(t, "libcorosync-go/cmd/corosync-fence"))
	u.types("up --fencing --mix go,c", 2, "needs corosync-go on all nodes")
	u.types("up -n 2 --fencing", 0, "with fencing")
	u.types("run 1 corosync-fence check", 0, `n2: fence_lab \(line \d+\): ok`)
	u.types("cut 1 2", 0, "partitioned")
	u.types("run 1 corosync-fence fence n2", 0, "fenced +by node 1 with fence_lab")
	u.types("run 2 true", 1, "is powered off")
	u.types("heal", 0, "")
	u.types("start", 0, "2 of 2 nodes, quorate")
	u.types("run 2 corosync-fence status", 0, `n1 +member`)
	u.types("down", 0, "cluster removed after")
	u.nothingLeft()
}
