package await

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPollReportsTheLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		err := Poll(time.Minute, True("quorum", func() bool { return false }))
		if late := time.Since(start) - time.Minute; err == nil || err.Error() != "not within 1m0s: quorum" || late < 0 || late > maxPause {
			t.Errorf("got %v, %v after the timeout", err, late)
		}
	})
}

func TestPollChecksAgainAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		Eventually(t, time.Second, True("a second call", func() bool {
			time.Sleep(time.Hour)
			calls++
			return calls == 2
		}))
	})
}
