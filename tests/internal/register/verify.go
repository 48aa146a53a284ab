package register

import (
	"testing"
	"time"
)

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
