//go:build system

package capi

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
)

// turn is a request as the Go client makes it, and its answer.
type turn struct{ request, answer []byte }

// conversation is what testdata/hazards/messages.c says to a service, and what it prints of the answers.
type conversation struct {
	service string
	turns   []turn
	prints  string
}

const longBytes, atomicBytes = 1024*1024 - 1024 + 3, 1024*1024 - 1024

// ok is an answer that has only a header.
func ok() []byte { return ipcmsg.AppendResponse(nil, 0, cserr.OK) }

// simple is a request with an answer that has only a header.
func simple(request []byte) turn { return turn{request, ok()} }

func bare(id int32) []byte { return ipcmsg.AppendRequest(nil, id) }

var group, aKey, deviceName = []byte("group"), []byte("a.key"), []byte("device")

var conversations = map[string]conversation{
	"cpg": {ipcmsg.IPCNameCpg, []turn{
		{bare(ipcmsg.CPGReqLocalGet), ipcmsg.CPGLocalGetResponse{Error: cserr.OK, NodeID: 77}.Append(nil)},
		simple(ipcmsg.CPGJoinRequest{Group: group, Flags: 1}.Append(nil)),
		{ipcmsg.CPGMembershipRequest{Group: group}.Append(nil), ipcmsg.CPGMembershipResponse{Error: cserr.OK, Members: []ipcmsg.CPGAddress{
			{NodeID: 1, PID: 2, Reason: 3}, {NodeID: 4, PID: 5, Reason: 6}}}.Append(nil)},
		{ipcmsg.CPGMcastRequest{Guarantee: ipcmsg.CPGAgreed, Payload: []byte("hello world")}.Append(nil), nil},
		simple(ipcmsg.CPGPartialMcastRequest{Guarantee: ipcmsg.CPGAgreed, TotalLen: longBytes, Type: 1, Payload: make([]byte, atomicBytes)}.Append(nil)),
		simple(ipcmsg.CPGPartialMcastRequest{Guarantee: ipcmsg.CPGAgreed, TotalLen: longBytes, Type: 3, Payload: make([]byte, 3)}.Append(nil)),
		{ipcmsg.CPGIterInitRequest{Group: group, Type: ipcmsg.CPGIterOneGroup}.Append(nil), ipcmsg.CPGIterInitResponse{Error: cserr.OK, Handle: 1 << 40}.Append(nil)},
		{ipcmsg.CPGHandleRequest{ID: ipcmsg.CPGReqIterationNext, Handle: 1 << 40}.Append(nil),
			ipcmsg.CPGIterNextResponse{Error: cserr.OK, Group: group, NodeID: 8, PID: 9}.Append(nil)},
		simple(ipcmsg.CPGHandleRequest{ID: ipcmsg.CPGReqIterationFinalize, Handle: 1 << 40}.Append(nil)),
		simple(ipcmsg.CPGLeaveRequest{Group: group}.Append(nil)),
		simple(bare(ipcmsg.CPGReqFinalize)),
	}, `local_get 1 77
join 1
membership_get 1 [1 2 3 4 5 6]
mcast_joined 1
mcast_joined 1
iteration_initialize 1
iteration_next 1 .67726f7570 8 9
iteration_finalize 1
leave 1
finalize 1
`},
	"cmap": {ipcmsg.IPCNameCmap, []turn{
		simple(ipcmsg.CmapSetCurrentMapRequest{Map: ipcmsg.CmapMapStats}.Append(nil)),
		{ipcmsg.CmapTrackAddRequest{Key: aKey, TrackType: ipcmsg.CmapTrackModify}.Append(nil), ipcmsg.CmapHandleResponse{Error: cserr.OK, Handle: 1 << 33}.Append(nil)},
		{ipcmsg.CmapHandleRequest{ID: ipcmsg.CmapReqTrackDelete, Handle: 1 << 33}.Append(nil), ipcmsg.CmapHandleResponse{Error: cserr.OK}.Append(nil)},
		simple(ipcmsg.CmapSetRequest{Key: aKey, Type: ipcmsg.CmapBinary, Value: []byte("value")}.Append(nil)),
		{ipcmsg.CmapGetRequest{Key: aKey, ValueLen: 64}.Append(nil),
			ipcmsg.CmapGetResponse{Error: cserr.OK, ValueLen: 5, Type: ipcmsg.CmapBinary, Value: []byte("value")}.Append(nil, 64)},
		{ipcmsg.CmapGetRequest{Key: aKey}.Append(nil), ipcmsg.CmapGetResponse{Error: cserr.OK, ValueLen: 5, Type: ipcmsg.CmapBinary}.Append(nil, 0)},
		simple(ipcmsg.CmapAdjustRequest{Key: aKey, Step: 1}.Append(nil)),
		simple(ipcmsg.CmapAdjustRequest{Key: aKey, Step: -1}.Append(nil)),
		simple(ipcmsg.CmapKeyRequest{ID: ipcmsg.CmapReqDelete, Key: aKey}.Append(nil)),
		{ipcmsg.CmapKeyRequest{ID: ipcmsg.CmapReqIterInit}.Append(nil), ipcmsg.CmapHandleResponse{Error: cserr.OK, Handle: 1 << 34}.Append(nil)},
		{ipcmsg.CmapHandleRequest{ID: ipcmsg.CmapReqIterNext, Handle: 1 << 34}.Append(nil),
			ipcmsg.CmapIterNextResponse{Error: cserr.OK, Key: aKey, ValueLen: 8, Type: ipcmsg.CmapUint64}.Append(nil)},
		simple(ipcmsg.CmapHandleRequest{ID: ipcmsg.CmapReqIterFinalize, Handle: 1 << 34}.Append(nil)),
	}, `initialize_map 1
track_add 1
track_delete 1
set 1
get 1 12 .76616c7565ee
get 1 12 5
inc 1
dec 1
delete 1
iter_init 1
iter_next 1 a.key 8 8
iter_finalize 1
`},
	"quorum": {ipcmsg.IPCNameQuorum, []turn{
		{ipcmsg.QuorumModelGetTypeRequest{Model: ipcmsg.QuorumModelV1}.Append(nil), ipcmsg.QuorumValueResponse{Error: cserr.OK, Value: 1}.Append(nil)},
		simple(ipcmsg.QuorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil)),
		simple(bare(ipcmsg.QuorumReqTrackStop)),
		{bare(ipcmsg.QuorumReqGetQuorate), ipcmsg.QuorumValueResponse{Error: cserr.OK, Value: 1}.Append(nil)},
	}, `initialize 1 1
trackstart 1
trackstop 1
getquorate 1 1
`},
	"quorum0": {ipcmsg.IPCNameQuorum, []turn{
		{bare(ipcmsg.QuorumReqGetType), ipcmsg.QuorumValueResponse{Error: cserr.OK, Value: 1}.Append(nil)},
		simple(ipcmsg.QuorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil)),
		simple(bare(ipcmsg.QuorumReqTrackStop)),
		{bare(ipcmsg.QuorumReqGetQuorate), ipcmsg.QuorumValueResponse{Error: cserr.Access}.Append(nil)},
	}, `initialize 1 1
trackstart 1
trackstop 1
getquorate 11 0
`},
	"votequorum": {ipcmsg.IPCNameVotequorum, []turn{
		simple(ipcmsg.VotequorumTrackStartRequest{Context: 1 << 40, TrackFlags: ipcmsg.TrackChanges}.Append(nil)),
		simple(bare(ipcmsg.VotequorumReqTrackStop)),
		{ipcmsg.VotequorumGetInfoRequest{NodeID: 7}.Append(nil), ipcmsg.VotequorumInfo{Error: cserr.OK, NodeID: 1, State: 2, Votes: 3, ExpectedVotes: 4,
			HighestExpected: 5, TotalVotes: 6, Quorum: 7, Flags: 8, QdeviceVotes: 9, QdeviceName: deviceName}.Append(nil)},
		simple(ipcmsg.VotequorumSetExpectedRequest{ExpectedVotes: 5}.Append(nil)),
		simple(ipcmsg.VotequorumSetVotesRequest{NodeID: 7, Votes: 2}.Append(nil)),
		simple(ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceRegister, Name: deviceName}.Append(nil)),
		simple(ipcmsg.VotequorumQdeviceUpdateRequest{OldName: deviceName, NewName: []byte("other")}.Append(nil)),
		simple(ipcmsg.VotequorumQdevicePollRequest{Name: deviceName, CastVote: true, RingID: ipcmsg.RingID{NodeID: 3, Seq: 44}}.Append(nil)),
		simple(ipcmsg.VotequorumQdeviceMasterWinsRequest{Name: deviceName, Allow: true}.Append(nil)),
		simple(ipcmsg.VotequorumQdeviceRequest{ID: ipcmsg.VotequorumReqQdeviceUnregister, Name: deviceName}.Append(nil)),
		simple(ipcmsg.VotequorumSetExtraInfoRequest{Info: []byte("disk")}.Append(nil)),
		{ipcmsg.VotequorumGetExtraInfoRequest{NodeID: 7}.Append(nil), ipcmsg.VotequorumExtraInfo{Error: cserr.OK, Info: []byte("disk")}.Append(nil)},
	}, `trackstart 1
trackstop 1
getinfo 1 1 2 3 4 5 6 7 8 9 device
setexpected 1
setvotes 1
qdevice_register 1
qdevice_update 1
qdevice_poll 1
qdevice_master_wins 1
qdevice_unregister 1
set_extra_info 1
get_extra_info 1 .6469736b
`},
	"cfg": {ipcmsg.IPCNameCfg, []turn{
		simple(ipcmsg.CfgTrackStartRequest{TrackFlags: 9}.Append(nil)),
		simple(bare(ipcmsg.CfgReqTrackStop)),
		{bare(ipcmsg.CfgReqRingStatusGet), ipcmsg.CfgRingStatusResponse{Error: cserr.OK, Interfaces: []ipcmsg.CfgInterface{
			{Name: "one", Status: "OK"}, {Name: "two", Status: "bad"}}}.Append(nil)},
		{ipcmsg.CfgNodeStatusRequest{NodeID: 7, Version: 1}.Append(nil), ipcmsg.CfgNodeStatus{Error: cserr.OK, Version: 1, NodeID: 7, Reachable: true,
			Links: [8]ipcmsg.CfgLinkStatus{7: {MTU: 1500, Dst: "::7"}}}.Append(nil)},
		{ipcmsg.CfgWordRequest{ID: ipcmsg.CfgReqGetNodeAddrs, Value: 7}.Append(nil),
			ipcmsg.CfgNodeAddrsResponse{Error: cserr.OK, Addrs: []netip.Addr{netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2")}}.Append(nil)},
		{bare(ipcmsg.CfgReqLocalGet), ipcmsg.CfgLocalGetResponse{Error: cserr.OK, NodeID: 77}.Append(nil)},
		simple(ipcmsg.CfgKillNodeRequest{NodeID: 7, Reason: []byte("reason")}.Append(nil)),
		simple(ipcmsg.CfgWordRequest{ID: ipcmsg.CfgReqTryShutdown, Value: ipcmsg.CfgShutdownRegardless}.Append(nil)),
		simple(ipcmsg.CfgWordRequest{ID: ipcmsg.CfgReqReplyToShutdown, Value: 1}.Append(nil)),
		simple(bare(ipcmsg.CfgReqReloadConfig)),
		simple(bare(ipcmsg.CfgReqReopenLogFiles)),
	}, `trackstart 1
trackstop 1
ring_status_get 1 one=OK two=bad
node_status_get 1 7 1 1500 ::7
get_node_addrs 1 2 .0a000002
local_get 1 77
kill_node 1
try_shutdown 1
replyto_shutdown 1
reload_config 1
reopen_log_files 1
`},
}

// TestMessages: the libraries write requests as the Go client does, and read the answers; over rings by themselves, over sockets with
// the core. What a process says of itself is left out.
func TestMessages(t *testing.T) {
	prog := compile(t, needLibraries(t), "messages")
	for mode, talk := range conversations {
		for _, sockets := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/sockets=%v", mode, sockets), func(t *testing.T) {
				asked := 0
				var mark []byte // of the client's tracker
				play := func(c *qbipc.ServerConn, request []byte) bool {
					if asked == len(talk.turns) {
						t.Errorf("one more request: %x", request)
						return true
					}
					turn, got := talk.turns[asked], slices.Clone(request)
					asked++
					answer := slices.Clone(turn.answer)
					switch id := int32(binary.NativeEndian.Uint32(request)); {
					case talk.service == ipcmsg.IPCNameCpg && (id == ipcmsg.CPGReqJoin || id == ipcmsg.CPGReqLeave):
						clear(got[152:156]) // the process
					case talk.service == ipcmsg.IPCNameCmap && id == ipcmsg.CmapReqTrackAdd:
						mark = slices.Clone(got[288:296])
						clear(got[288:296])
					case talk.service == ipcmsg.IPCNameCmap && id == ipcmsg.CmapReqTrackDelete:
						copy(answer[24:], mark)
					}
					if !bytes.Equal(got, turn.request) {
						t.Errorf("request %d: %.600x\nwant: %.600x", asked, got, turn.request)
					}
					return answer != nil && c.Respond(answer) != nil
				}
				whileServed(t, talk.service, sockets, play, func() {
					if out, err := host(t, needLibraries(t), over("qb", prog, mode)...); err != nil || out != talk.prints {
						t.Errorf("%v\n%s\nwant:\n%s", err, out, talk.prints)
					}
				})
				if asked != len(talk.turns) {
					t.Errorf("%d of %d requests", asked, len(talk.turns))
				}
			})
		}
	}
}

// TestEvents: the libraries read events as the Go client does, and end the dispatch with an error where that finds one.
func TestEvents(t *testing.T) {
	prog := compile(t, needLibraries(t), "messages")
	for mode, talk := range conversations {
		for _, sockets := range []bool{false, true} {
			events := 250
			if sockets {
				events = 8 // a queue of datagrams is short
			}
			t.Run(fmt.Sprintf("%s/sockets=%v", mode, sockets), func(t *testing.T) {
				rnd := rand.New(rand.NewSource(3))
				var want strings.Builder
				good, bad := 0, 0
				play := func(c *qbipc.ServerConn, request []byte) bool {
					id := int32(binary.NativeEndian.Uint32(request))
					if c.Respond(append(ok(), make([]byte, 64)...)) != nil {
						return true
					}
					var mark uint64
					switch {
					case mode == "quorum" && id != ipcmsg.QuorumReqTrackStart, mode == "quorum0" && id != ipcmsg.QuorumReqTrackStart:
						return false
					case mode == "cmap" && id != ipcmsg.CmapReqTrackAdd:
						return false
					case mode == "cmap":
						mark = binary.NativeEndian.Uint64(request[288:])
					}
					for range events {
						msg := anyEvent(mode, mark, rnd)
						if err := c.Event(msg); err != nil {
							t.Errorf("event: %v", err)
							return true
						}
						if says, well := heard(mode, mark, msg); well {
							want.WriteString(says + "= 1\n")
							good++
						} else {
							want.WriteString("= 2\n")
							bad++
						}
					}
					return c.Flush() != nil
				}
				var out string
				var err error
				whileServed(t, talk.service, sockets, play, func() {
					out, err = host(t, needLibraries(t), over("qb", prog, mode, strconv.Itoa(events))...)
				})
				// want is complete only when the server has finished.
				lines, wanted := strings.Split(out, "\n"), strings.Split(want.String(), "\n")
				if len(lines) < len(wanted) || err != nil {
					t.Errorf("%v\n%s", err, out)
					return
				}
				lines = lines[len(lines)-len(wanted):] // what it has said of its first requests comes before
				for i, line := range lines {
					if line != wanted[i] {
						t.Errorf("line %d of %d: %.300s\nwant: %.300s", i, len(lines), line, wanted[i])
						return
					}
				}
				if good == 0 || bad == 0 && !sockets {
					t.Error("not covered: good", good, "bad", bad)
				}
			})
		}
	}
}
