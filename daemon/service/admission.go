package service

import (
	"encoding/binary"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Verdict says how a request was treated.
type Verdict uint8

// The verdicts.
const (
	// Done: the handler has run.
	Done Verdict = iota
	// Invalid and Overload: refused. Where the function has an answer, it has been sent: a bare header with the error
	// INVALID_PARAM or TRY_AGAIN.
	Invalid
	Overload
	// Later: nothing has been done. The client expects no refusal, so the request stays where it is. OnFlow says when
	// to try again.
	Later
	// Denied: refused like Invalid, but with ACCESS, because the client is read-only.
	Denied
)

// execOverhead is by how many bytes an exec message may exceed its request. cpg needs most: 144 bytes for a group name and a
// source. The reservation covers it, so a handler's Mcast does not fail.
const execOverhead = 160

// Request admits one request of a client of s and runs its handler. req begins with the header, and may be longer than the
// message. The client may be able to write to its memory.
func (r *Router) Request(s *Loaded, c Conn, req []byte) Verdict {
	if len(req) < headerSize {
		return r.refuse(c, Invalid, false)
	}
	fn := binary.NativeEndian.Uint32(req)
	size := binary.NativeEndian.Uint32(req[8:])
	known := fn < uint32(len(s.Lib))
	silent := known && s.Lib[fn].NoReply && !Acknowledges(c)
	if !known || size < headerSize || uint64(size) > uint64(len(req)) || int(size)+len(GroupExec) >= r.cfg.Ring.MaxSize() {
		return r.refuse(c, Invalid, silent)
	}
	req = req[:size:size]
	f := &s.Lib[fn]
	if !f.ReadOnly && IsReadOnly(c) {
		return r.refuse(c, Denied, silent)
	}
	if !r.quorum.Quorate && !s.AllowInquorate {
		return r.refuse(c, Overload, silent)
	}
	if !f.ReadOnly && r.servesOnlyReads(s) {
		return Later
	}
	if !f.FlowControl {
		f.Call(c, req)
		return Done
	}
	need := min(int(size)+execOverhead, r.cfg.Ring.MaxSize()-1)
	if r.syncing || !r.cfg.Ring.Reserve(need) {
		if silent {
			r.waiting = !r.syncing
			return Later
		}
		return r.refuse(c, Overload, false)
	}
	// The reservation counts for the level, as in the C daemon. So the word turns before a request comes that does not fit.
	r.updateLevel()
	f.Call(c, req)
	r.cfg.Ring.Release(need)
	return Done
}

// bareReply is the answer to a request that no handler saw: id 0, size 24, error.
var bareReply = [...][]byte{
	Overload: ipcmsg.AppendResponse(nil, 0, cserr.TryAgain),
	Invalid:  ipcmsg.AppendResponse(nil, 0, cserr.InvalidParam),
	Denied:   ipcmsg.AppendResponse(nil, 0, cserr.Access),
}

func (r *Router) refuse(c Conn, v Verdict, silent bool) Verdict {
	if silent {
		return v
	}
	c.Reply(bareReply[v])
	return v
}
