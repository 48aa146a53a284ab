package ipcserver

import (
	"slices"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/loop"
)

// handshake is a client that is not admitted yet.
type handshake struct {
	e     *endpoint
	p     pending
	watch *loop.Watch
	since clock.Instant
	from  *greeter
}

// crowd is the clients in their handshake, at most maxPending. When it is full, one has to leave. Strangers, who may not
// connect, leave first and root last. Among equals it is the oldest handshake of the user with most. So no user can crowd out
// others.
type crowd struct {
	list  []*handshake // oldest first
	users map[user]*greeter
}

type user struct{ uid, gid uint32 }

// greeter is a user with clients in their handshake.
type greeter struct {
	user
	rank rank
	open int
}

// rank orders users by who stays.
type rank uint8

const (
	stranger rank = iota
	observer      // read-only
	admitted
	root
)

// peer is the user who has connected. The greeting may come from another one, but it is not there yet.
func peer(fd int) user {
	if u, err := unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED); err == nil {
		return user{u.Uid, u.Gid}
	}
	return user{^uint32(0), ^uint32(0)}
}

// isFlood says of one more client whether it belongs to a user without full access who fills half of the place.
func (c *crowd) isFlood(fd int) bool {
	if len(c.list) < maxPending {
		return false
	}
	g := c.users[peer(fd)]
	return g != nil && g.rank < admitted && g.open >= maxPending/2
}

// enter adds a handshake. ok: there is room for it, once the client out, if any, has been sent away.
func (c *crowd) enter(h *handshake, who user, rankOf func(user) rank) (out *handshake, ok bool) {
	g := c.users[who]
	if g == nil {
		g = &greeter{user: who, rank: rankOf(who)}
	}
	if len(c.list) >= maxPending {
		if out = c.last(); out.from.rank > g.rank {
			return nil, false
		}
		c.leave(out)
	}
	if c.users == nil {
		c.users = make(map[user]*greeter)
	}
	c.users[who] = g
	g.open++
	h.from = g
	c.list = append(c.list, h)
	return out, true
}

// last is the handshake that has to leave first.
func (c *crowd) last() *handshake {
	out := c.list[0]
	for _, h := range c.list {
		a, b := h.from, out.from
		if a.rank < b.rank || a.rank == b.rank && a.open > b.open {
			out = h
		}
	}
	return out
}

// leave removes a handshake, if it is there.
func (c *crowd) leave(h *handshake) {
	i := slices.Index(c.list, h)
	if i < 0 {
		return
	}
	c.list = slices.Delete(c.list, i, i+1)
	if h.from.open--; h.from.open == 0 {
		delete(c.users, h.from.user)
	}
}
