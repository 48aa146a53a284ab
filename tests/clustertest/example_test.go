package clustertest_test

import (
	"errors"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/lck"
	"github.com/corosync-go/corosync/tests/clustertest"
)

func Example() {
	var t *testing.T // the argument of your test

	cluster := clustertest.New(t, clustertest.Options{Services: []string{"openais_lck"}})
	cluster.Partition([]int{1}, []int{2, 3})
	cluster.Wait()

	client := lck.New()
	defer func() { _ = client.Close() }()
	if _, err := client.Lock(cluster.Node(1).Context(), "job", lck.Exclusive); !errors.Is(err, cserr.TryAgain) {
		t.Errorf("a lock without quorum: %v", err)
	}
}
