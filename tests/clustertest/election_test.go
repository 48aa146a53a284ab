package clustertest_test

// TestOutsideModule also runs this file, alone.

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/election"
	"github.com/corosync-go/corosync/tests/clustertest"
)

// lead stands for production code, which knows nothing of the test.
func lead(ctx context.Context) (*election.Term, error) {
	scheduler, err := election.New("scheduler")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		term, err := scheduler.Campaign(ctx, "")
		if !errors.Is(err, election.ErrUnavailable) || ctx.Err() != nil {
			return term, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func TestElectionUnderPartition(t *testing.T) {
	t.Parallel()
	cluster := clustertest.New(t, clustertest.Options{Services: []string{"openais_lck"}})
	first, err := lead(cluster.Node(1).Context())
	if err != nil {
		t.Fatal(err)
	}
	cluster.Partition([]int{1}, []int{2, 3})
	second, err := lead(cluster.Node(2).Context())
	if err != nil {
		t.Fatal(err)
	}
	if first.Valid() {
		t.Error("there are two leaders")
	}
	if second.Token() <= first.Token() {
		t.Errorf("token %d follows %d", second.Token(), first.Token())
	}
}
