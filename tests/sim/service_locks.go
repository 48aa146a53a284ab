package sim

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/libcorosync-go/component/hostio"
	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
)

// reactionTime returns how long an owner continues after it has lost a lock. The rest of the grace period covers the drift.
// Protocol 2 grants no grace period after all processes have restarted.
func (c *lockClient) reactionTime() time.Duration {
	if c.p.s.plan.Mixed {
		return 0
	}
	return servicecore.LeaseGrace - 150*time.Millisecond
}

// lockClient takes one lock at a time. It combines the lock service's host with the deadline of the client library.
type lockClient struct {
	p        *process
	grant    *ownership // nil without one
	notified bool       // of the grant; the host defers that while it has no lease
	pollAt   time.Duration
}

// ownership is a period in which an application relies on a lock.
type ownership struct {
	node     *serviceNode
	lock     uint32
	token    uint64
	members  []uint32      // of the session that has granted it
	elected  clock.Instant // when the round of that session began
	deadline time.Duration // on the node's clock
	until    clock.Instant
}

func (c *lockClient) step() {
	p := c.p
	if c.notified && p.Now() >= c.grant.deadline {
		p.s.reach(p.node.host, "client deadline passed")
		p.node.lostLeases++
		p.dropClient()
	} else if c.notified && p.Now() >= c.pollAt {
		c.poll()
	}
	switch {
	case !p.mayPropose(1):
	case c.grant == nil:
		p.propose(encodeChange(tagLock, p.s.rnd.Uint32N(lockCount)))
	case c.notified && p.s.rnd.IntN(12) == 0:
		c.end(0)
		p.propose(encodeChange(tagUnlock, 0))
	case c.notified: // a request without effect, which shows progress
		p.propose(encodeChange(tagGone, 0))
	}
}

func (c *lockClient) answer(answer []byte) {
	if answer == nil {
		return
	}
	if tag, lock := decodeChange(answer); tag == tagLock {
		c.grant = &ownership{node: c.p.node, lock: lock, token: c.p.machine.Token(), members: c.p.core.Cluster().Members, elected: c.p.roundAt}
		c.notify()
	}
}

func (c *lockClient) notify() {
	if remaining, _ := c.p.core.Lease(); remaining > 0 && c.grant != nil && !c.notified {
		c.notified = true
		c.poll()
		c.p.log("owns", "lock %d, token %x", c.grant.lock, c.grant.token)
		c.p.s.locks.begin(c.grant)
	}
}

func (c *lockClient) poll() {
	g, now := c.grant, c.p.Now()
	remaining, limited := c.p.core.Lease()
	g.deadline = hostio.LeaseNext(g.deadline, now, remaining, limited)
	g.until, c.pollAt = g.node.instant(g.deadline).Add(c.reactionTime()), now+min(remaining/4, time.Second)
}

// moveTo passes the connection of an owner to another process.
func (c *lockClient) moveTo(next *process) {
	client := c.p.client
	next.client, next.app = client, &lockClient{p: next, grant: c.grant, notified: true}
	next.input(func() { next.machine.Adopt(client) })
	c.grant, c.notified = nil, false
	c.p.newClient()
}

func (c *lockClient) disconnected() { c.end(c.reactionTime()) }

func (c *lockClient) end(after time.Duration) {
	if c.notified {
		c.p.log("releases", "lock %d after %v", c.grant.lock, after)
		c.grant.until = min(c.grant.until, c.p.s.world.Now().Add(after))
	}
	c.grant, c.notified = nil, false
}

// lockChecker verifies that ownerships do not overlap, and that their tokens increase.
type lockChecker struct {
	s    *services
	last [lockCount]*ownership
	// Tokens rest on the voting records or on the wall clocks. They can decrease only if both have failed.
	recordsFailed, clocksFailed bool
	// foreignTime is when the records of another cluster were written. Until then, the clocks are behind them.
	foreignTime clock.Instant
}

func (k *lockChecker) begin(o *ownership) {
	previous := k.last[o.lock]
	if k.last[o.lock] = o; previous == nil {
		return
	}
	if overlap := -k.s.since(previous.until); overlap > 0 {
		k.s.violate("owners", "%v gets lock %d, which %v owns for another %v", o.node, o.lock, previous.node, overlap)
	}
	recorded := !k.recordsFailed && slices.ContainsFunc(o.members, func(id uint32) bool { return slices.Contains(previous.members, id) })
	if o.token <= previous.token && (recorded || !k.clocksFailed && o.elected > k.foreignTime) {
		k.s.violate("token", "%v gets lock %d with token %x after %x", o.node, o.lock, o.token, previous.token)
	}
}

func (k *lockChecker) poweredOff(n *serviceNode) {
	for _, o := range k.last {
		if o != nil && o.node == n {
			o.until = min(o.until, k.s.world.Now())
		}
	}
}
