package ipcserver

import (
	"encoding/binary"
	"math"
	"strconv"
	"strings"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// dialect translates between a client of 1.4 and an engine, which speaks 3.x. Headers are those of 3.x on both sides; see
// package coroipc. A connection has one request at a time, so a dialect knows what an answer belongs to.
type dialect interface {
	// request returns the engine's request, or the answer if the engine is not to be asked. Either may be req, changed.
	request(req []byte) (engine, answer []byte)
	// reply returns the client's answer, which may be msg, changed.
	reply(msg []byte) []byte
	// translates says whether an event that begins with head looks different to this client. event returns the client's
	// event, or nil if the client knows none of that kind. It may be called again with the same event until sent says that it
	// is on its way.
	translates(head []byte) bool
	event(msg []byte) []byte
	sent()
	// unfinished is the memory of messages of which the end has not come. clear gives it back.
	unfinished() int
	clear()
}

// shared1x is state of the node in 1.x that 3.x does not have.
type shared1x struct {
	diskName string   `handover:"diskName"` // that a quorum disk registered under
	diskDown bool     `handover:"-"`        // that disk has not polled as available; its next poll restores this
	hasState bool     `handover:"hasState"` // votequorum_setstate was called
	empty    []string `handover:"empty"`    // paths of objects of 1.4 that have no keys, in their order; see confdb1x
	scratch  []byte   `handover:"-"`        // for translations. One is enough for all connections, as they are copied at once
	whole    []byte   `handover:"-"`        // the same for messages made of pieces
}

// dialect returns that of a service of 1.x. root says that the client is.
func (s *Server) dialect(number int, root bool) dialect {
	switch number {
	case coroipc.ServiceCPG:
		return &cpg1x{server: s}
	case coroipc.ServiceCFG:
		return &cfg1x{}
	case coroipc.ServiceQuorum:
		return &quorum1x{}
	case coroipc.ServiceConfdb:
		return &confdb1x{server: s, root: root}
	case coroipc.ServiceVotequorum:
		return &votequorum1x{server: s}
	}
	return &same1x{}
}

func idOf(msg []byte) int32             { return int32(binary.NativeEndian.Uint32(msg)) }
func setID(msg []byte, id int32) []byte { binary.NativeEndian.PutUint32(msg, uint32(id)); return msg }
func errorOf(msg []byte) cserr.Error    { return cserr.Error(binary.NativeEndian.Uint32(msg[16:])) }

func setError(msg []byte, e cserr.Error) []byte {
	binary.NativeEndian.PutUint32(msg[16:], uint32(e))
	return msg
}

// short is an answer that is its header only.
func short(id int32, e cserr.Error) []byte { return ipcmsg.AppendResponse(nil, id, e) }

// unknown is the answer to a request that the service of 1.x does not have.
func unknown() []byte { return short(0, cserr.InvalidParam) }

// same1x is a service whose messages are the same, and the base of the others.
type same1x struct{}

func (same1x) request(req []byte) (engine, answer []byte) { return req, nil }
func (same1x) reply(msg []byte) []byte                    { return msg }
func (same1x) translates([]byte) bool                     { return false }
func (same1x) event(msg []byte) []byte                    { return msg }
func (same1x) sent()                                      {}
func (same1x) unfinished() int                            { return 0 }
func (same1x) clear()                                     {}

// cpg1x is the closed process group service. It joins the pieces in which a client of 3.x sends a long message. If the whole
// does not fit into a client's ring, that client cannot get it in any way.
type cpg1x struct {
	same1x `handover:"same1x"`
	server *Server                `handover:"-"`
	parts  map[sender]*unfinished `handover:"parts"`
	begun  uint64                 `handover:"begun"` // messages
	bytes  int                    `handover:"bytes"` // memory of parts
	done   *sender                `handover:"done"`  // whose message the event made last is
}

type sender struct {
	node uint32 `handover:"node"`
	pid  uint32 `handover:"pid"`
}

// unfinished is a message of which the last piece has not come.
type unfinished struct {
	have  []byte `handover:"have"`
	order uint64 `handover:"order"`
}

const (
	// maxWhole bounds a message put together for a client of 1.x, whose ring has a megabyte.
	maxWhole = 1 << 20
	// maxUnfinished bounds all of them. Each process of the cluster can leave one that is never finished.
	maxUnfinished = 16 << 20
)

func (d *cpg1x) request(req []byte) (engine, answer []byte) {
	switch id := idOf(req); {
	case id == ipcmsg.CPG1xReqZCAlloc:
		return setID(req, ipcmsg.CPGReqZCAlloc), nil
	case id == ipcmsg.CPG1xReqZCFree:
		return setID(req, ipcmsg.CPGReqZCFree), nil
	case id == ipcmsg.CPG1xReqZCExecute:
		return setID(req, ipcmsg.CPGReqZCExecute), nil
	case id > ipcmsg.CPGReqFinalize:
		return nil, unknown()
	}
	return req, nil
}

func (d *cpg1x) translates(head []byte) bool {
	id := idOf(head)
	return id == ipcmsg.CPGEventPartialDeliver || id == ipcmsg.CPGEventConfchg && len(d.parts) > 0
}

func (d *cpg1x) event(msg []byte) []byte {
	if idOf(msg) == ipcmsg.CPGEventConfchg {
		if e, err := ipcmsg.ParseCPGConfchgEvent(msg); err == nil {
			for _, a := range e.Left {
				d.drop(sender{a.NodeID, a.PID})
			}
		}
		return msg
	}
	e, err := ipcmsg.ParseCPGPartialDeliverEvent(msg)
	if err != nil {
		return nil
	}
	from := sender{e.NodeID, e.PID}
	if e.Type == ipcmsg.CPGPartialFirst {
		d.drop(from)
		if e.TotalLen <= maxWhole {
			d.begin(from)
		}
	}
	u := d.parts[from]
	if u == nil {
		return nil
	}
	if uint64(len(u.have))+uint64(len(e.Payload)) > uint64(e.TotalLen) {
		d.drop(from)
		return nil
	}
	if e.Type != ipcmsg.CPGPartialLast {
		before := cap(u.have)
		u.have = append(u.have, e.Payload...)
		d.account(cap(u.have) - before)
		for d.bytes > maxUnfinished {
			d.dropOldest()
		}
		return nil
	}
	whole := &d.server.legacy.whole
	*whole = ipcmsg.CPGDeliverEvent{
		Group: e.Group, NodeID: e.NodeID, PID: e.PID, Payload: append(u.have, e.Payload...),
	}.Append((*whole)[:0])
	d.done = &from
	return *whole
}

func (d *cpg1x) sent() {
	if d.done != nil {
		d.drop(*d.done)
		d.done = nil
	}
}

func (d *cpg1x) begin(from sender) {
	if d.parts == nil {
		d.parts = make(map[sender]*unfinished)
	}
	d.begun++
	d.parts[from] = &unfinished{order: d.begun}
	d.account(unfinishedBytes)
}

// drop forgets the pieces of an unfinished message, if there are any.
func (d *cpg1x) drop(from sender) {
	if u := d.parts[from]; u != nil {
		delete(d.parts, from)
		d.account(-cap(u.have) - unfinishedBytes)
	}
}

// dropOldest forgets the message that has waited longest for its end. Those that are sent in good order end soon.
func (d *cpg1x) dropOldest() {
	var oldest sender
	first := uint64(math.MaxUint64)
	for from, u := range d.parts {
		if u.order < first {
			oldest, first = from, u.order
		}
	}
	d.drop(oldest)
}

// unfinishedBytes is the memory of an unfinished message besides its pieces.
const unfinishedBytes = 100

// account counts memory here and in the sum of the server.
func (d *cpg1x) account(n int) {
	d.bytes += n
	d.server.blocks.used += n
}

func (d *cpg1x) unfinished() int { return d.bytes }

func (d *cpg1x) clear() {
	d.account(-d.bytes)
	d.parts, d.done = nil, nil
}

// quorum1x is the quorum service: tracking twice is no error.
type quorum1x struct {
	same1x `handover:"same1x"`
}

func (d *quorum1x) request(req []byte) (engine, answer []byte) {
	if idOf(req) > ipcmsg.QuorumReqTrackStop {
		return nil, unknown()
	}
	return req, nil
}

func (d *quorum1x) reply(msg []byte) []byte {
	if idOf(msg) == ipcmsg.QuorumResTrackStart && errorOf(msg) == cserr.Exist {
		return setError(msg, cserr.OK)
	}
	return msg
}

// cfg1x is the configuration service. Layouts are those of 3.x under other numbers.
type cfg1x struct {
	same1x `handover:"same1x"`
	asked  int32 `handover:"asked"`
}

func (d *cfg1x) request(req []byte) (engine, answer []byte) {
	d.asked = idOf(req)
	switch d.asked {
	case ipcmsg.Cfg1xReqRingStatusGet:
		return req, nil
	case ipcmsg.Cfg1xReqRingReenable:
		// Links come back by themselves, so there is nothing that had to be enabled.
		return nil, short(ipcmsg.CfgResRingReenable, cserr.OK)
	case ipcmsg.Cfg1xReqStateTrackStart:
		return setID(req, ipcmsg.CfgReqTrackStart), nil
	case ipcmsg.Cfg1xReqStateTrackStop:
		return setID(req, ipcmsg.CfgReqTrackStop), nil
	case ipcmsg.Cfg1xReqAdminStateSet:
		return nil, short(ipcmsg.Cfg1xResAdminStateSet, cserr.NotSupported)
	case ipcmsg.Cfg1xReqAdminStateGet:
		return nil, short(ipcmsg.Cfg1xResAdminStateGet, cserr.NotSupported)
	case ipcmsg.Cfg1xReqServiceLoad, ipcmsg.Cfg1xReqServiceUnload:
		return nil, short(ipcmsg.Cfg1xResService, cserr.NotSupported)
	case ipcmsg.Cfg1xReqKillNode:
		return setID(req, ipcmsg.CfgReqKillNode), nil
	case ipcmsg.Cfg1xReqTryShutdown:
		return setID(req, ipcmsg.CfgReqTryShutdown), nil
	case ipcmsg.Cfg1xReqReplyToShutdown:
		return setID(req, ipcmsg.CfgReqReplyToShutdown), nil
	case ipcmsg.Cfg1xReqGetNodeAddrs:
		return setID(req, ipcmsg.CfgReqGetNodeAddrs), nil
	case ipcmsg.Cfg1xReqLocalGet:
		return setID(req, ipcmsg.CfgReqLocalGet), nil
	case ipcmsg.Cfg1xReqCryptoSet:
		// As 1.4 answers when totem does not say "crypto_accept: new".
		return nil, short(ipcmsg.Cfg1xResCryptoSet, cserr.InvalidParam)
	}
	return nil, unknown()
}

func (d *cfg1x) reply(msg []byte) []byte {
	switch {
	case d.asked == ipcmsg.Cfg1xReqKillNode && errorOf(msg) == cserr.NotExist:
		// 1.4 sends the message whoever it names, and says so.
		return setError(msg, cserr.OK)
	case idOf(msg) == ipcmsg.CfgResRingStatusGet:
		r, err := ipcmsg.ParseCfgRingStatusResponse(msg)
		if err != nil || r.Error != cserr.OK {
			return msg
		}
		for i := range r.Interfaces {
			r.Interfaces[i] = ring1x(i, r.Interfaces[i])
		}
		return r.Append(msg[:0])
	}
	return msg
}

// ring1x describes a link in the words of 1.4: the address alone, and one of two sentences.
func ring1x(i int, it ipcmsg.CfgInterface) ipcmsg.CfgInterface {
	number, addr, ok := strings.Cut(it.Name, " ")
	if n, err := strconv.Atoi(number); ok && err == nil {
		i = n
	} else {
		addr = it.Name
	}
	ring := strconv.Itoa(i)
	// A status is "OK", or one digit for each node, whose second bit says connected. "n" is the node itself.
	if it.Status == "OK" || strings.Trim(it.Status, "n2367") == "" {
		return ipcmsg.CfgInterface{Name: addr, Status: "ring " + ring + " active with no faults"}
	}
	return ipcmsg.CfgInterface{Name: addr, Status: "Marking ringid " + ring + " interface " + addr + " FAULTY"}
}

// votequorum1x is the vote quorum service. Its quorum disk is the quorum device of 3.x, whose votes and time limit stand in
// the configuration.
type votequorum1x struct {
	same1x `handover:"same1x"`
	server *Server `handover:"-"`
	asked  int32   `handover:"asked"`
	device bool    `handover:"device"` // GETINFO was about it
	out    []byte  `handover:"out"`
	name   string  `handover:"name"` // of the disk being registered
}

func (d *votequorum1x) request(req []byte) (engine, answer []byte) {
	d.asked, d.device = idOf(req), false
	status := func(e cserr.Error) []byte { return short(ipcmsg.Votequorum1xResStatus, e) }
	switch d.asked {
	case ipcmsg.Votequorum1xReqGetInfo:
		r, err := ipcmsg.ParseVotequorumGetInfoRequest(req)
		if err == nil && r.NodeID == ipcmsg.Votequorum1xQdevice {
			d.device = true
			return ipcmsg.VotequorumGetInfoRequest{}.Append(d.out[:0]), nil
		}
		return req, nil
	case ipcmsg.Votequorum1xReqSetExpected:
		return req, nil
	case ipcmsg.Votequorum1xReqSetVotes:
		r, err := ipcmsg.ParseVotequorumSetVotesRequest(req)
		if err != nil {
			return nil, status(cserr.InvalidParam)
		}
		switch r.NodeID {
		case 0:
			r.NodeID, _ = d.server.cfg.DB.GetUint32("runtime.votequorum.this_node_id")
		case ipcmsg.Votequorum1xQdevice:
			r.NodeID = 0
		}
		return r.Append(d.out[:0]), nil
	case ipcmsg.Votequorum1xReqQdiskRegister:
		r, err := ipcmsg.ParseVotequorum1xQdiskRegister(req)
		if err != nil {
			return nil, status(cserr.InvalidParam)
		}
		d.name = string(r.Name)
		return ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceRegister, Name: r.Name}.Append(d.out[:0]), nil
	case ipcmsg.Votequorum1xReqQdiskUnregister:
		return ipcmsg.VotequorumQdeviceRequest{
			ID: ipcmsg.VotequorumReqQdeviceUnregister, Name: []byte(d.server.legacy.diskName),
		}.Append(d.out[:0]), nil
	case ipcmsg.Votequorum1xReqQdiskPoll:
		r, err := ipcmsg.ParseVotequorum1xQdiskPoll(req)
		if err != nil {
			return nil, status(cserr.InvalidParam)
		}
		d.server.legacy.diskDown = r.State == 0 && d.server.legacy.diskName != ""
		ring := d.server.cfg.Router.Ring()
		return ipcmsg.VotequorumQdevicePollRequest{
			Name: []byte(d.server.legacy.diskName), CastVote: r.State != 0, RingID: ringID(ring),
		}.Append(d.out[:0]), nil
	case ipcmsg.Votequorum1xReqQdiskGetInfo:
		return ipcmsg.VotequorumGetInfoRequest{}.Append(d.out[:0]), nil
	case ipcmsg.Votequorum1xReqSetState:
		d.server.legacy.hasState = true
		return nil, status(cserr.OK)
	case ipcmsg.Votequorum1xReqLeaving:
		// 3.x says that it leaves when it does, with allow_downscale, and cannot take it back.
		return nil, status(cserr.NotSupported)
	case ipcmsg.Votequorum1xReqTrackStart:
		return setID(req, ipcmsg.VotequorumReqTrackStart), nil
	case ipcmsg.Votequorum1xReqTrackStop:
		return setID(req, ipcmsg.VotequorumReqTrackStop), nil
	}
	return nil, unknown()
}

func ringID(r totem.RingID) ipcmsg.RingID { return ipcmsg.RingID{NodeID: uint32(r.Rep), Seq: r.Seq} }

func (d *votequorum1x) reply(msg []byte) []byte {
	e := errorOf(msg)
	switch d.asked {
	case ipcmsg.Votequorum1xReqGetInfo:
		return d.info(msg)
	case ipcmsg.Votequorum1xReqQdiskGetInfo:
		return d.diskInfo(msg)
	case ipcmsg.Votequorum1xReqQdiskRegister:
		if e == cserr.OK {
			d.server.legacy.diskName, d.server.legacy.diskDown = d.name, true
		}
	case ipcmsg.Votequorum1xReqQdiskUnregister:
		if e == cserr.OK {
			d.server.legacy.diskName, d.server.legacy.diskDown = "", false
		}
	case ipcmsg.Votequorum1xReqTrackStart:
		if e == cserr.Exist {
			return setError(msg, cserr.OK)
		}
	}
	return msg
}

func (d *votequorum1x) info(msg []byte) []byte {
	v, err := ipcmsg.ParseVotequorumInfo(msg)
	if err != nil {
		v.Error = cserr.Library
	}
	r := ipcmsg.Votequorum1xInfo{
		Error: v.Error, NodeID: v.NodeID, Votes: v.Votes, ExpectedVotes: v.ExpectedVotes, HighestExpected: v.HighestExpected,
		TotalVotes: v.TotalVotes, Quorum: v.Quorum,
	}
	if v.Flags&ipcmsg.VotequorumInfoTwoNode != 0 {
		r.Flags |= ipcmsg.Votequorum1xInfoTwoNode
	}
	if v.Flags&ipcmsg.VotequorumInfoQuorate != 0 {
		r.Flags |= ipcmsg.Votequorum1xInfoQuorate
	}
	if d.server.legacy.hasState {
		r.Flags |= ipcmsg.Votequorum1xInfoHasState
	}
	if d.device {
		// 1.4 gives the votes of the local node whatever is asked for, and 0 for the number of the device.
		if r.NodeID = 0; v.Flags&ipcmsg.VotequorumInfoQdeviceRegistered == 0 && r.Error == cserr.OK {
			r = ipcmsg.Votequorum1xInfo{Error: cserr.NotExist}
		}
	}
	return r.Append(msg[:0])
}

func (d *votequorum1x) diskInfo(msg []byte) []byte {
	v, err := ipcmsg.ParseVotequorumInfo(msg)
	r := ipcmsg.Votequorum1xQdiskInfo{Error: v.Error, Votes: v.QdeviceVotes}
	r.Name = []byte(string(v.QdeviceName)) // msg is written over below
	switch {
	case err != nil:
		r = ipcmsg.Votequorum1xQdiskInfo{Error: cserr.Library}
	case v.Error == cserr.OK && v.Flags&ipcmsg.VotequorumInfoQdeviceRegistered == 0:
		r = ipcmsg.Votequorum1xQdiskInfo{Error: cserr.NotExist}
	case v.Flags&ipcmsg.VotequorumInfoQdeviceCastVote != 0:
		r.State = 1 // a boolean, unlike the state of a node
	}
	return r.Append(msg[:0])
}

// diskState is the state of the device in a notification, where 1.4 marks it with a bit.
func (d *votequorum1x) diskState() uint32 {
	const isDevice = 0x80
	if d.server.legacy.diskDown {
		return ipcmsg.Votequorum1xStateDead | isDevice
	}
	return ipcmsg.Votequorum1xStateMember | isDevice
}

func (d *votequorum1x) translates([]byte) bool { return true }

func (d *votequorum1x) event(msg []byte) []byte {
	switch idOf(msg) {
	case ipcmsg.VotequorumEventQuorum:
		e, err := ipcmsg.ParseVotequorumQuorumEvent(msg)
		if err != nil {
			return nil
		}
		for i := range e.Nodes {
			n := &e.Nodes[i]
			if n.NodeID == 0 {
				n.State = d.diskState() // the device is listed while it is registered
				continue
			}
			n.State++ // 1.4 has joining before the others
		}
		return setID(e.Append(msg[:0]), ipcmsg.Votequorum1xEventNotification)
	case ipcmsg.VotequorumEventExpectedVotes:
		return setID(msg, ipcmsg.Votequorum1xEventExpectedVotes)
	}
	return nil
}
