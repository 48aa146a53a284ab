package votequorum

import (
	"context"
	"fmt"

	"github.com/corosync-go/corosync/libcorosync-go/conn"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// ErrNotRunning says that no daemon serves this node: none was there to connect
// to, or it ended.
var ErrNotRunning = conn.ErrNotRunning

// Flags of TrackStart.
const (
	TrackCurrent     = 1 // the present state, once
	TrackChanges     = 2 // the present state and every change
	TrackChangesOnly = 4 // every change from now on
)

// Flags of [Info].
const (
	TwoNode           = 1 << iota // one of two nodes is enough
	Quorate                       // this partition has quorum
	WaitForAll                    // no quorum before all nodes were seen once
	LastManStanding               // expected votes follow the members down
	AutoTieBreaker                // of two equal halves one goes on
	AllowDownscale                // expected votes fall when a node leaves in order
	QdeviceRegistered             // there is a quorum device
	QdeviceAlive                  // it gives signs of life
	QdeviceCastVote               // it votes for this partition
	QdeviceMasterWins             // its partition is quorate whatever the votes
	HasExtraInfo                  // it gave extra information
)

// ExtraInfoMax is the longest extra information of a quorum device in bytes.
const ExtraInfoMax = ipcmsg.VotequorumExtraInfoMax

// States of a [Node].
const (
	Member  = 1 + iota // in this partition
	Dead               // not there
	Leaving            // it said that it goes
)

// QdeviceNode is the node id under which the quorum device is addressed.
const QdeviceNode = 0

// RingID names a configuration of the cluster.
// Its fields are NodeID, the representative, and Seq. Packages cpg, quorum and votequorum share this type.
type RingID = ipcmsg.RingID

// Node is a node with its state.
// Its fields are NodeID and State: [Member], [Dead] or [Leaving]. Both are 0 for the quorum device.
type Node = ipcmsg.VotequorumNode

// Info is what the service knows of a node and of the cluster.
type Info struct {
	NodeID          uint32
	State           uint32 // Member, Dead or Leaving
	Votes           uint32
	ExpectedVotes   uint32 // as this node sees it
	HighestExpected uint32 // of all members
	TotalVotes      uint32
	Quorum          uint32 // votes needed
	Flags           uint32 // TwoNode...
	QdeviceVotes    uint32 // configured
	QdeviceName     string
}

// Callbacks of Run and Dispatch; those that are nil are skipped. Slices belong to
// the callback; track is the number given to TrackStart.
type Callbacks struct {
	// Quorum gets quorum and the states of all nodes ever seen.
	Quorum func(track uint64, quorate bool, nodes []Node)
	// ExpectedVotes gets a changed number of expected votes.
	ExpectedVotes func(track uint64, votes uint32)
	// NodeList gets the members of a new configuration, before Quorum.
	NodeList func(track uint64, ring RingID, members []uint32)
	// ExtraInfo gets the extra information of a node's quorum device; none means that it was cleared.
	ExtraInfo func(track uint64, node uint32, info []byte)
}

// Options of Dial. The zero value is good for a client that only asks.
type Options struct {
	Callbacks Callbacks
	Conn      *conn.Options // nil is right nearly always
}

// Client is a connection to the daemon of this node.
//
// Methods may be called from any goroutine, also from a callback.
type Client struct {
	tracking call.Sequence

	conn  *conn.Conn
	calls Callbacks
}

// Dial connects to the daemon of this node. [ErrNotRunning]: there is none, or
// it counts no votes; [cserr.TryAgain]: it is starting; [cserr.Access]: it does
// not serve this user.
func Dial(ctx context.Context, o Options) (*Client, error) {
	c, err := call.Dial(ctx, ipcmsg.IPCNameVotequorum, o.Conn, call.Reasons{
		call.NotRunning: "the daemon is not running, or corosync_votequorum is not its quorum provider",
	})
	if err != nil {
		return nil, err
	}
	return New(c, o), nil
}

// New is Dial for a connection that exists already.
func New(c *conn.Conn, o Options) *Client { return &Client{conn: c, calls: o.Callbacks} }

// noNode is what result codes mean for requests about a node.
var noNode = call.Reasons{cserr.NotExist: "no such node", cserr.NameNotFound: "no such node"}

// Info asks for a node, 0 being the local one. An unknown node is
// [cserr.NotExist].
func (v *Client) Info(ctx context.Context, node uint32) (Info, error) {
	r, err := call.Do(ctx, v.conn, ipcmsg.VotequorumGetInfoRequest{NodeID: node}.Append(nil), ipcmsg.ParseVotequorumInfo)
	if err == nil {
		err = r.Error.Err()
	}
	if err != nil {
		return Info{}, call.Failed(err, noNode, "votequorum: get votes of node %d", node)
	}
	return Info{
		NodeID:          r.NodeID,
		State:           r.State,
		Votes:           r.Votes,
		ExpectedVotes:   r.ExpectedVotes,
		HighestExpected: r.HighestExpected,
		TotalVotes:      r.TotalVotes,
		Quorum:          r.Quorum,
		Flags:           r.Flags,
		QdeviceVotes:    r.QdeviceVotes,
		QdeviceName:     string(r.QdeviceName),
	}, nil
}

// SetExpected changes the expected votes of the cluster. A number that would
// make or keep the cluster inquorate is [cserr.InvalidParam].
func (v *Client) SetExpected(ctx context.Context, votes uint32) error {
	err := call.Status(ctx, v.conn, ipcmsg.VotequorumSetExpectedRequest{ExpectedVotes: votes}.Append(nil))
	return call.Failed(err, call.Reasons{cserr.InvalidParam: "the cluster would not be quorate"}, "votequorum: set expected votes to %d", votes)
}

// SetVotes changes the votes of a node; node 0 is the quorum device. An unknown
// node is [cserr.NameNotFound].
func (v *Client) SetVotes(ctx context.Context, node, votes uint32) error {
	err := call.Status(ctx, v.conn, ipcmsg.VotequorumSetVotesRequest{NodeID: node, Votes: votes}.Append(nil))
	return call.Failed(err, noNode, "votequorum: set votes of node %d to %d", node, votes)
}

// TrackStart asks for events, which Run and Dispatch hand to the callbacks with
// the number track. The flags say which: [TrackChanges] is the usual one.
// [cserr.Exist]: it was called before.
func (v *Client) TrackStart(ctx context.Context, track uint64, flags uint32) error {
	request := ipcmsg.VotequorumTrackStartRequest{Context: track, TrackFlags: flags}.Append(nil)
	err := v.tracking.Acquire(ctx, call.Sender(v.conn, request), v.stopTracking)
	return call.Failed(err, call.Reasons{cserr.Exist: "already tracking"}, "votequorum: start tracking")
}

// TrackStop ends the events, even if ctx has ended; when not tracking the error is [cserr.NotExist].
func (v *Client) TrackStop(ctx context.Context) error {
	err := v.tracking.Release(ctx, v.stopTracking)
	return call.Failed(err, call.Reasons{cserr.NotExist: "not tracking"}, "votequorum: stop tracking")
}

func (v *Client) stopTracking(ctx context.Context) error {
	return call.Status(ctx, v.conn, ipcmsg.AppendRequest(nil, ipcmsg.VotequorumReqTrackStop))
}

// checkName applies the library's own limit: 1 to 254 bytes.
func checkName(name string) error {
	if name == "" || len(name) >= ipcmsg.VotequorumQdeviceNameMax {
		return cserr.InvalidParam
	}
	return nil
}

// QdeviceRegister makes this client the quorum device under a name of 1 to 254
// bytes. It returns when the cluster knows.
func (v *Client) QdeviceRegister(ctx context.Context, name string) error {
	return v.device(ctx, "register", name, ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceRegister, Name: []byte(name)})
}

// QdeviceUnregister removes the quorum device, even if ctx has ended; the name must be its name.
func (v *Client) QdeviceUnregister(ctx context.Context, name string) error {
	err := checkName(name)
	if err == nil {
		request := ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceUnregister, Name: []byte(name)}
		err = call.Release(ctx, call.Sender(v.conn, request.Append(nil)))
	}
	return call.Failed(err, devices, "votequorum: remove quorum device %q", name)
}

// device sends a request about the quorum device.
func (v *Client) device(ctx context.Context, verb, name string, request interface{ Append([]byte) []byte }) error {
	err := checkName(name)
	if err == nil {
		err = call.Status(ctx, v.conn, request.Append(nil))
	}
	return call.Failed(err, devices, "votequorum: %s quorum device %q", verb, name)
}

// devices is what result codes mean for the quorum device.
var devices = call.Reasons{
	cserr.NotExist:     "no quorum device is registered",
	cserr.Exist:        "another quorum device is registered",
	cserr.InvalidParam: "the name does not match the quorum device or is not 1 to 254 bytes long",
	cserr.MessageError: "the vote is for a different ring",
}

// QdeviceUpdate renames the quorum device.
func (v *Client) QdeviceUpdate(ctx context.Context, oldName, newName string) error {
	if err := checkName(newName); err != nil {
		return call.Failed(err, devices, "votequorum: rename quorum device to %q", newName)
	}
	return v.device(ctx, "rename", oldName, ipcmsg.VotequorumQdeviceUpdateRequest{OldName: []byte(oldName), NewName: []byte(newName)})
}

// QdevicePoll is the device's sign of life with its vote for the configuration
// ring, as the last NodeList event named it; another one is
// [cserr.MessageError].
func (v *Client) QdevicePoll(ctx context.Context, name string, castVote bool, ring RingID) error {
	return v.device(ctx, "poll", name, ipcmsg.VotequorumQdevicePollRequest{Name: []byte(name), CastVote: castVote, RingID: ring})
}

// QdeviceMasterWins lets the partition with the voting device be quorate
// whatever its votes.
func (v *Client) QdeviceMasterWins(ctx context.Context, name string, allow bool) error {
	return v.device(ctx, "set master_wins of", name, ipcmsg.VotequorumQdeviceMasterWinsRequest{Name: []byte(name), Allow: allow})
}

// SetExtraInfo gives all nodes the extra information of the quorum device that is registered here; none
// clears it. Without a device the error is [cserr.NotExist]. Daemons before 3.2 refuse the request.
//
// The C daemon tells all that track votequorum. Client libraries before 3.2 end their dispatch with an
// error then; ours does not tell them.
func (v *Client) SetExtraInfo(ctx context.Context, info []byte) error {
	var err error = cserr.InvalidParam
	if len(info) <= ExtraInfoMax {
		err = call.Status(ctx, v.conn, ipcmsg.VotequorumSetExtraInfoRequest{Info: info}.Append(nil))
	}
	return call.Failed(err, call.Reasons{
		cserr.NotExist: devices[cserr.NotExist], cserr.InvalidParam: fmt.Sprintf("too long; the limit is %d bytes", ExtraInfoMax),
	}, "votequorum: set extra information")
}

// ExtraInfo returns the extra information of a node's quorum device, empty if there is none.
func (v *Client) ExtraInfo(ctx context.Context, node uint32) ([]byte, error) {
	r, err := call.Do(ctx, v.conn, ipcmsg.VotequorumGetExtraInfoRequest{NodeID: node}.Append(nil), ipcmsg.ParseVotequorumExtraInfo)
	if err == nil {
		err = r.Error.Err()
	}
	return r.Info, call.Failed(err, noNode, "votequorum: get extra information of node %d", node)
}

// Run calls back for events until ctx ends, whose error it then returns, or until
// Close, when it returns nil. [ErrNotRunning]: the daemon ended. One goroutine at
// a time may run or dispatch.
func (v *Client) Run(ctx context.Context) error { return call.Run(ctx, v.Dispatch) }

// Dispatch is Run for programs with a loop of their own: the mode says how many
// events it handles and whether it waits (votequorum_dispatch).
func (v *Client) Dispatch(ctx context.Context, mode conn.Mode) error {
	return call.Failed(v.conn.Dispatch(ctx, mode, v.handle), call.Dispatching, "votequorum: wait for events")
}

func (v *Client) handle(b []byte) error {
	h, err := ipcmsg.ParseResponseHeader(b)
	if err != nil {
		return call.Malformed(err)
	}
	switch h.ID {
	case ipcmsg.VotequorumEventQuorum:
		e, err := ipcmsg.ParseVotequorumQuorumEvent(b)
		if err != nil {
			return call.Malformed(err)
		}
		if v.calls.Quorum != nil {
			v.calls.Quorum(e.Context, e.Quorate, e.Nodes)
		}
	case ipcmsg.VotequorumEventExpectedVotes:
		e, err := ipcmsg.ParseVotequorumExpectedVotesEvent(b)
		if err != nil {
			return call.Malformed(err)
		}
		if v.calls.ExpectedVotes != nil {
			v.calls.ExpectedVotes(e.Context, e.ExpectedVotes)
		}
	case ipcmsg.VotequorumEventNodeList:
		e, err := ipcmsg.ParseVotequorumNodeListEvent(b)
		if err != nil {
			return call.Malformed(err)
		}
		if v.calls.NodeList != nil {
			v.calls.NodeList(e.Context, e.RingID, e.Members)
		}
	case ipcmsg.VotequorumEventExtraInfo:
		e, err := ipcmsg.ParseVotequorumExtraInfoEvent(b)
		if err != nil {
			return call.Malformed(err)
		}
		if v.calls.ExtraInfo != nil {
			v.calls.ExtraInfo(e.Context, e.NodeID, e.Info)
		}
	default:
		return call.UnknownEvent("votequorum", h.ID)
	}
	return nil
}

// Fd returns the descriptor that polls readable when Dispatch has work.
func (v *Client) Fd() int { return v.conn.Fd() }

// Close ends the connection; a registered quorum device stays registered.
func (v *Client) Close() error { return call.Failed(v.conn.Close(), nil, "votequorum: close") }
