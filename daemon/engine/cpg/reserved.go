package cpg

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// authorizeJoin reserves the group of a service for that service. It disconnects the local members that joined before
// the name was reserved. Only members can send, so multicasts need no check.
func (e *Engine) authorizeJoin(c service.Conn, group string) cserr.Error {
	name, ok := ipcmsg.ServiceOfGroup(group)
	if !ok || e.AuthorizeMember == nil {
		return cserr.OK
	}
	g := e.groups[group]
	contested := g != nil && slices.ContainsFunc(g.clients, func(m *client) bool { return m.conn.UID() != c.UID() })
	res := e.AuthorizeMember(name, c.UID(), c.PID(), contested)
	if res != cserr.OK || g == nil {
		return res
	}
	for _, member := range g.clients {
		if m := member.conn; e.AuthorizeMember(name, m.UID(), m.PID(), false) == cserr.Access {
			e.api.Log().Warningf("disconnecting pid %d of user %d: group %q is reserved for its service", m.PID(), m.UID(), group)
			m.Close()
		}
	}
	return cserr.OK
}

// evictsService reports whether a request names another member of a service's group. As upstream, a client may otherwise
// leave under any group name and process ID.
func (cl *client) evictsService(r ipcmsg.CPGLeaveRequest) bool {
	_, reserved := ipcmsg.ServiceOfGroup(string(r.Group))
	return reserved && (r.PID != cl.pid || string(r.Group) != cl.group.name)
}
