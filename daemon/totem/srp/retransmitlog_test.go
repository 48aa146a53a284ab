package srp

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

type noticeLog struct {
	noLog
	lines []string
}

func (l *noticeLog) Noticef(format string, args ...any) {
	l.lines = append(l.lines, fmt.Sprintf(format, args...))
}

func TestRetransmitLogIsRateLimited(t *testing.T) {
	var limiter retransmitLog
	var log noticeLog
	for now := time.Second; now < 3*time.Second; now += time.Millisecond {
		limiter.write(&log, clock.Instant(now), []wire.RTR{{Seq: seq.New(9)}, {Seq: seq.New(10)}})
	}
	want := []string{"Retransmit List: 9 a ", "Retransmit List: 9 a (999 earlier lists suppressed)"}
	if !slices.Equal(log.lines, want) {
		t.Errorf("logged %q, want %q", log.lines, want)
	}
}
