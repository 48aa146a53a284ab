package ipcserver

import (
	"slices"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// readOnly1x lists the requests of 1.x that a read-only client may send. The router's check does not suffice, because a
// dialect serves some requests itself. The object database has none, since it does not hide keys.
var readOnly1x = map[int][]int32{
	coroipc.ServiceCFG: {ipcmsg.Cfg1xReqRingStatusGet, ipcmsg.Cfg1xReqGetNodeAddrs, ipcmsg.Cfg1xReqLocalGet},
	coroipc.ServiceCPG: {
		ipcmsg.CPGReqMembership, ipcmsg.CPGReqLocalGet, ipcmsg.CPGReqFinalize,
		ipcmsg.CPGReqIterationInitialize, ipcmsg.CPGReqIterationNext, ipcmsg.CPGReqIterationFinalize,
	},
	coroipc.ServiceQuorum: {ipcmsg.QuorumReqGetQuorate, ipcmsg.QuorumReqTrackStart, ipcmsg.QuorumReqTrackStop},
	coroipc.ServiceVotequorum: {
		ipcmsg.Votequorum1xReqGetInfo, ipcmsg.Votequorum1xReqQdiskGetInfo, ipcmsg.Votequorum1xReqTrackStart, ipcmsg.Votequorum1xReqTrackStop,
	},
}

// ReadOnly reports whether the client may only observe.
func (c *conn) ReadOnly() bool { return c.readOnly }

func (s *Server) access(uid, gid uint32) ipcmsg.Access {
	return ipcmsg.AccessOf(uid, gid, func(key string) bool {
		v, err := s.cfg.DB.GetUint8(key)
		return err == nil && v == 1
	})
}

// accessChanged schedules reviewAccess. It must not run in the middle of a reload, which deletes keys before it adds others.
func (s *Server) accessChanged(icmap.Event, string, icmap.Value, icmap.Value) {
	if !s.reviewDue {
		s.reviewDue = true
		s.cfg.Loop.Next(s.reviewAccess)
	}
}

// reviewAccess disconnects the clients of users who have become read-only, or no longer are. As upstream, a client with
// full access outlives the mere removal of its entry.
func (s *Server) reviewAccess() {
	s.reviewDue = false
	for _, c := range s.conns {
		if c.readOnly != (s.access(c.creds.UID, c.creds.GID) == ipcmsg.ReadOnlyAccess) {
			s.log.Noticef("disconnecting client %q (pid %d): the access of user %d has changed", c.procname, c.creds.PID, c.creds.UID)
			c.Close()
		}
	}
}

// disconnectReadOnly precedes a hand-over. An earlier release would give these clients full access, and their backlog
// or their damaged shared memory could prevent an upgrade.
func (s *Server) disconnectReadOnly() {
	for _, c := range slices.Clone(s.quota.conns) {
		s.disconnect(c)
	}
}
