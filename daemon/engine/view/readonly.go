package view

import (
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/internal/conf/readonly"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// readOnlyMark ends the patterns of a read-only client. To earlier releases it is a pattern that matches nothing.
const readOnlyMark = "\n#read-only"

const (
	// The read-only clients of a node share 20 queries or 1 MB of responses per second.
	queryCost = 50 * time.Millisecond
	byteCost  = time.Microsecond
	maxDebt   = 500 * time.Millisecond

	maxPatterns = ipcmsg.MaxReadOnlyPatterns
	// maxEffort bounds a node's work for one such query. A key costs 1, and a match the length of its pattern. The
	// queries of corosync-status reach maxAnswer first.
	maxEffort = 1 << 19
)

// askReadOnly starts the query of a read-only client. The long format is refused, because it has no flow control.
func (e *Engine) askReadOnly(c service.Conn, patterns string, short bool) cserr.Error {
	lines := strings.Split(patterns, "\n")
	switch {
	case !short, slices.ContainsFunc(lines, func(p string) bool { return !readonly.Queryable(p) }):
		return cserr.Access
	case len(lines) > maxPatterns:
		return cserr.TooBig
	case e.traffic.Debt(e.api.Now()) >= maxDebt:
		return cserr.TryAgain
	}
	e.traffic.Charge(e.api.Now(), queryCost)
	e.ask(c, patterns+readOnlyMark)
	return cserr.OK
}

// chargeResponse also counts the responses for a client that is gone. Otherwise disconnecting would evade the limit.
func (e *Engine) chargeResponse(c service.Conn, size int) {
	if c == nil || service.IsReadOnly(c) {
		e.traffic.Charge(e.api.Now(), time.Duration(size)*byteCost)
	}
}
