package ipcserver

import (
	"errors"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// Over libqb, a multicast is accepted once it is in the request ring. A connection whose client has exited therefore remains
// as an orphan until those requests have been served. Over coroipc, the client waits for the response to each request.

// failed takes a final error of the link.
func (c *conn) failed(err error) {
	if errors.Is(err, unix.ENOTCONN) {
		c.hungUp()
	} else {
		c.Close()
	}
}

// hungUp takes any sign that the client has gone.
func (c *conn) hungUp() {
	if c.orphan || c.isClosing {
		return
	}
	l, ok := c.link.(*qbipc.ServerConn)
	if !ok || c.readOnly || l.Pending() <= 0 || !slices.ContainsFunc(c.e.s.Lib, func(f service.LibFunc) bool { return f.NoReply }) {
		c.Close()
		return
	}
	c.watch.Remove() // a hang-up cannot be masked
	c.out.clear()
	c.orphan, c.throttle = true, throttle{}
	c.updateFlow()
	c.server.cfg.Loop.Next(c.serveMore)
}

// continueOrphan follows a batch of n requests. Each may end with ENOTCONN, because the socket has closed.
func (c *conn) continueOrphan(n int, err error) {
	switch {
	case err != nil && !errors.Is(err, unix.ENOTCONN):
		c.Close()
	case c.later, c.word != service.FlowOpen:
		c.server.pause(c)
	case n == 0:
		c.Close()
	default:
		c.server.cfg.Loop.Next(c.serveMore)
	}
}
