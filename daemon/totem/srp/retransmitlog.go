package srp

import (
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

const retransmitLogInterval = time.Second

// retransmitLog rate-limits upstream's "Retransmit List" line. Under loss, thousands of tokens per second carry requests.
type retransmitLog struct {
	next       clock.Instant
	suppressed int
}

func (l *retransmitLog) write(log Logger, now clock.Instant, requests []wire.RTR) {
	if now < l.next {
		l.suppressed++
		return
	}
	var b strings.Builder
	for i := range requests {
		fmt.Fprintf(&b, "%v ", requests[i].Seq)
	}
	if l.suppressed > 0 {
		fmt.Fprintf(&b, "(%d earlier lists suppressed)", l.suppressed)
	}
	log.Noticef("Retransmit List: %s", b.String())
	*l = retransmitLog{next: now.Add(retransmitLogInterval)}
}
