package quorumring

import (
	"fmt"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/engine/votequorum"
	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/service/servicetest"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	client "github.com/corosync-go/corosync/libcorosync-go/votequorum"
)

// Ring has the nodes 1 to n.
type Ring struct {
	cluster *servicetest.Cluster
	members []totem.NodeID
	ring    ipcmsg.RingID
	devices map[uint32]*servicetest.Conn
}

var deviceName = []byte("Qdevice")

// New starts a node for each number of votes. The values of keys are of type string, uint8 or uint32.
func New(t testing.TB, votes []uint32, keys map[string]any) *Ring {
	t.Helper()
	setup := func(n *servicetest.Node) {
		set := func(key string, value any) {
			err := fmt.Errorf("type %T", value)
			switch v := value.(type) {
			case string:
				err = n.DB.SetString(key, v)
			case uint8:
				err = n.DB.SetUint8(key, v)
			case uint32:
				err = n.DB.SetUint32(key, v)
			}
			if err != nil {
				t.Fatalf("%s: %v", key, err)
			}
		}
		set("nodelist.local_node_pos", uint32(n.ID)-1)
		for i, v := range votes {
			set(fmt.Sprintf("nodelist.node.%d.nodeid", i), uint32(i+1))
			set(fmt.Sprintf("nodelist.node.%d.quorum_votes", i), v)
		}
		for key, value := range keys {
			set(key, value)
		}
		n.Load(votequorum.New(nil))
	}
	provider := func(cfg *service.Config) { cfg.QuorumProvider = true }
	return &Ring{cluster: servicetest.New(t, len(votes), setup, provider), devices: map[uint32]*servicetest.Conn{}}
}

// Form makes these nodes the members. Each registered device then casts its vote, or not.
func (r *Ring) Form(ids []uint32, cast func(node uint32) bool) {
	r.members = nil
	for _, id := range ids {
		r.members = append(r.members, totem.NodeID(id))
	}
	r.cluster.FormQuiet(r.members...)
	r.ring = ipcmsg.RingID{NodeID: uint32(r.members[0]), Seq: r.ring.Seq + 4}
	for range 20 { // the synchronization waits for the devices, so the ring does not come to rest
		r.cluster.Rotate()
	}
	r.Poll(cast)
}

// Register gives a member a quorum device.
func (r *Ring) Register(node uint32, masterWins bool) {
	conn := r.cluster.Node(totem.NodeID(node)).Connect(service.Votequorum)
	conn.Request(ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceRegister, Name: deviceName}.Append(nil))
	r.cluster.Run()
	conn.Replies, r.devices[node] = nil, conn
	r.call(conn, ipcmsg.VotequorumQdeviceMasterWinsRequest{Name: deviceName, Allow: masterWins}.Append(nil))
}

// Poll lets the device of each member cast its vote, or withdraw it.
func (r *Ring) Poll(cast func(node uint32) bool) {
	for _, id := range r.members {
		if conn := r.devices[uint32(id)]; conn != nil {
			r.call(conn, ipcmsg.VotequorumQdevicePollRequest{Name: deviceName, CastVote: cast(uint32(id)), RingID: r.ring}.Append(nil))
		}
	}
	r.cluster.Run()
}

func (r *Ring) call(conn *servicetest.Conn, request []byte) {
	if h, err := ipcmsg.ParseResponseHeader(conn.Call(request)); err != nil || h.Error != cserr.OK {
		r.cluster.T.Fatalf("a request of the device has failed: %v, %v", h.Error, err)
	}
}

// Advance lets time pass.
func (r *Ring) Advance(d time.Duration) { r.cluster.Advance(d) }

// Info asks one node for the votes of another.
func (r *Ring) Info(at, of uint32) (client.Info, error) {
	conn := r.cluster.Node(totem.NodeID(at)).Connect(service.Votequorum)
	defer conn.Disconnect()
	v, err := ipcmsg.ParseVotequorumInfo(conn.Call(ipcmsg.VotequorumGetInfoRequest{NodeID: of}.Append(nil)))
	if err != nil {
		return client.Info{}, err
	}
	return client.Info{NodeID: v.NodeID, State: v.State, Votes: v.Votes, ExpectedVotes: v.ExpectedVotes, HighestExpected: v.HighestExpected,
		TotalVotes: v.TotalVotes, Quorum: v.Quorum, Flags: v.Flags, QdeviceVotes: v.QdeviceVotes}, v.Error.Err()
}

// Keys returns the map of a node as text.
func (r *Ring) Keys(node uint32) map[string]string {
	keys, db := map[string]string{}, r.cluster.Node(totem.NodeID(node)).DB
	for key := range db.All("") {
		if v, err := db.GetUint32(key); err == nil {
			keys[key] = fmt.Sprint(v)
		} else if v, err := db.GetUint8(key); err == nil {
			keys[key] = fmt.Sprint(v)
		} else if v, err := db.GetString(key); err == nil {
			keys[key] = v
		}
	}
	return keys
}
