package openais

import (
	"github.com/corosync-go/corosync/libcorosync-go/component"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

// leased reports whether clients of this node may own something now.
func (h *Host) leased() bool {
	remaining, limited := h.server.Lease()
	return !limited || remaining > 0
}

// leave removes a disconnected client from the state. One that did not disconnect by itself is given time to stop working.
func (c *client) leave() {
	if c.revoked {
		c.host.after(component.LeaseGrace, c.local.Leave)
		return
	}
	c.local.Leave()
}

// leaseResponse is the response to a poll; see package lease.
func (h *Host) leaseResponse(r message) response {
	response := reply(r.id(), cserr.OK, hostio.LeaseResponseSize)
	if remaining, limited := h.server.Lease(); limited {
		response.u64(hostio.LeaseRemainingAt, uint64(max(remaining, 0))).u32(hostio.LeaseLimitedAt, 1)
	}
	return response
}
