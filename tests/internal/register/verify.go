package register

import (
	"cmp"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"
)

// Seed returns the value of SEED, or a random one, and logs it.
func Seed(t testing.TB) uint64 {
	t.Helper()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("SEED"), strconv.Itoa(rand.IntN(1e9))), 10, 64)
	if err != nil {
		t.Fatalf("SEED: %v", err)
	}
	t.Logf("to repeat the random choices, but not the timing: SEED=%d go test -run '%s'", seed, t.Name())
	return seed
}

// Duration returns the value of COROSYNC_SOAK, or the default.
func Duration(t testing.TB, fallback time.Duration) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(cmp.Or(os.Getenv("COROSYNC_SOAK"), fallback.String()))
	if err != nil || d <= 0 {
		t.Fatalf("COROSYNC_SOAK is %q, want a positive duration such as 30m", os.Getenv("COROSYNC_SOAK"))
	}
	return d
}

// Verify finishes the workload, and fails the test unless its history is linearizable and contains each kind of operation.
func (w *Workload) Verify(t testing.TB, limit time.Duration) {
	t.Helper()
	history, err := w.Finish(limit)
	if err != nil {
		t.Error(err)
	}
	summary, err := Check(history)
	switch {
	case err != nil:
		t.Errorf("times count from %s UTC; %v", w.start.UTC().Format("15:04:05.000"), err)
	case min(summary.Reads, summary.Writes, summary.Swaps) == 0:
		t.Errorf("the history proves too little: %v", summary)
	default:
		t.Logf("linearizable: %v", summary)
	}
}
