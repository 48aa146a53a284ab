//go:build system

package capi

import (
	"bytes"
	"fmt"
	"math/rand"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// heard is what testdata/hazards/messages.c prints of an event, as the Go client understands it. It is not well if that finds an error.
func heard(mode string, mark uint64, msg []byte) (says string, well bool) {
	h, err := ipcmsg.ParseResponseHeader(msg)
	if err != nil {
		return "", false
	}
	switch mode {
	case "cpg":
		says, err = heardCPG(h.ID, msg)
	case "cmap":
		says, err = heardCmap(h.ID, mark, msg)
	case "quorum", "quorum0":
		says, err = heardQuorum(mode, h.ID, msg)
	case "votequorum":
		says, err = heardVotequorum(h.ID, msg)
	case "cfg":
		if err = errUnknown; h.ID == ipcmsg.CfgEventTestShutdown {
			var e ipcmsg.CfgTestShutdownEvent
			e, err = ipcmsg.ParseCfgTestShutdownEvent(msg)
			says = fmt.Sprintf("shutdown %d\n", e.Flags)
		}
	}
	return says, err == nil
}

var errUnknown = fmt.Errorf("unknown event")

func flat(list []ipcmsg.CPGAddress) (out []uint32) {
	for _, a := range list {
		out = append(out, a.NodeID, a.PID, a.Reason)
	}
	return out
}

func truth(b bool) int {
	if b {
		return 1
	}
	return 0
}

func heardCPG(id int32, msg []byte) (string, error) {
	switch id {
	case ipcmsg.CPGEventDeliver:
		e, err := ipcmsg.ParseCPGDeliverEvent(msg)
		return fmt.Sprintf("deliver %d %d .%x .%x\n", e.NodeID, e.PID, e.Group, e.Payload), err
	case ipcmsg.CPGEventPartialDeliver: // a piece without a first one says nothing
		_, err := ipcmsg.ParseCPGPartialDeliverEvent(msg)
		return "", err
	case ipcmsg.CPGEventConfchg:
		e, err := ipcmsg.ParseCPGConfchgEvent(msg)
		return fmt.Sprintf("confchg .%x %d %d %d\n", e.Group, flat(e.Members), flat(e.Left), flat(e.Joined)), err
	case ipcmsg.CPGEventTotemConfchg:
		e, err := ipcmsg.ParseCPGTotemConfchgEvent(msg)
		return fmt.Sprintf("totem %d.%d %d\n", e.RingID.NodeID, e.RingID.Seq, e.Members), err
	}
	return "", errUnknown
}

func heardCmap(id int32, mark uint64, msg []byte) (string, error) {
	if id != ipcmsg.CmapEventNotify {
		return "", errUnknown
	}
	e, err := ipcmsg.ParseCmapNotifyEvent(msg)
	if e.Instance != mark {
		return "", err
	}
	return fmt.Sprintf("notify %d .%x %d .%x %d .%x\n", e.Event, e.Key, e.New.Type, e.New.Data, e.Old.Type, e.Old.Data), err
}

func heardQuorum(mode string, id int32, msg []byte) (string, error) {
	switch {
	case mode == "quorum0" && id == ipcmsg.QuorumEventNotification:
		e, err := ipcmsg.ParseQuorumNotification(msg)
		return fmt.Sprintf("v0 %d %d %d\n", truth(e.Quorate), e.RingSeq, e.View), err
	case mode == "quorum" && id == ipcmsg.QuorumEventV1Quorum:
		e, err := ipcmsg.ParseQuorumV1QuorumEvent(msg)
		return fmt.Sprintf("v1 %d %d.%d %d\n", truth(e.Quorate), e.RingID.NodeID, e.RingID.Seq, e.View), err
	case mode == "quorum" && id == ipcmsg.QuorumEventV1NodeList:
		e, err := ipcmsg.ParseQuorumV1NodeListEvent(msg)
		return fmt.Sprintf("nodelist %d.%d %d %d %d\n", e.RingID.NodeID, e.RingID.Seq, e.Members, e.Joined, e.Left), err
	}
	return "", errUnknown
}

func heardVotequorum(id int32, msg []byte) (string, error) {
	switch id {
	case ipcmsg.VotequorumEventQuorum:
		e, err := ipcmsg.ParseVotequorumQuorumEvent(msg)
		var list []uint32
		for _, n := range e.Nodes {
			list = append(list, n.NodeID, n.State)
		}
		return fmt.Sprintf("quorum %d %d %d\n", e.Context, truth(e.Quorate), list), err
	case ipcmsg.VotequorumEventExpectedVotes:
		e, err := ipcmsg.ParseVotequorumExpectedVotesEvent(msg)
		return fmt.Sprintf("expected %d %d\n", e.Context, e.ExpectedVotes), err
	case ipcmsg.VotequorumEventNodeList:
		e, err := ipcmsg.ParseVotequorumNodeListEvent(msg)
		return fmt.Sprintf("nodelist %d %d.%d %d\n", e.Context, e.RingID.NodeID, e.RingID.Seq, e.Members), err
	case ipcmsg.VotequorumEventExtraInfo:
		e, err := ipcmsg.ParseVotequorumExtraInfoEvent(msg)
		return fmt.Sprintf("extra %d %d .%x\n", e.Context, e.NodeID, e.Info), err
	}
	return "", errUnknown
}

// anyEvent is an event as daemons send it, or with something wrong.
func anyEvent(mode string, mark uint64, rnd *rand.Rand) []byte {
	msg, counts := goodEvent(mode, mark, rnd)
	switch rnd.Intn(12) {
	case 0:
		msg = msg[:1+rnd.Intn(len(msg)-1)]
	case 1:
		if mode == "cpg" {
			setWord(msg, 24, 129+rnd.Uint32()%1000) // length of the name
		}
	case 2:
		if at := counts[rnd.Intn(len(counts))]; len(msg) >= at+4 {
			setWord(msg, at, []uint32{1 << 31, 1<<32 - 1, uint32(len(msg)), uint32(len(msg) - 184), 30, 2, 0}[rnd.Intn(7)])
		}
	case 3:
		setWord(msg, 0, rnd.Uint32()%20) // another event
	}
	return msg
}

// goodEvent also says where an event has its counts.
func goodEvent(mode string, mark uint64, rnd *rand.Rand) (msg []byte, counts []int) {
	numbers := func() []uint32 {
		list := make([]uint32, rnd.Intn(8))
		for i := range list {
			list[i] = rnd.Uint32()
		}
		return list
	}
	id := ipcmsg.RingID{NodeID: rnd.Uint32(), Seq: rnd.Uint64()}
	switch mode {
	case "cpg":
		return anyCPGEvent(rnd), []int{160, 168, 176}
	case "cmap":
		value := func() ipcmsg.CmapValue {
			return ipcmsg.CmapValue{Type: uint8(rnd.Intn(13)), Data: pattern(rnd.Intn(256), rnd.Intn(200))}
		}
		if rnd.Intn(8) == 0 {
			mark = rnd.Uint64()
		}
		key := bytes.Repeat([]byte("k"), rnd.Intn(256))
		return ipcmsg.CmapNotifyEvent{Instance: mark, Key: key, Event: int32(rnd.Intn(9)), New: value(), Old: value()}.Append(nil), []int{320, 324, 328, 332, 32}
	case "quorum0":
		return ipcmsg.QuorumNotification{Quorate: rnd.Intn(2) == 0, RingSeq: id.Seq, View: numbers()}.Append(nil), []int{24, 40}
	case "quorum":
		if rnd.Intn(2) == 0 {
			return ipcmsg.QuorumV1QuorumEvent{Quorate: rnd.Intn(2) == 0, RingID: id, View: numbers()}.Append(nil), []int{24, 48}
		}
		return ipcmsg.QuorumV1NodeListEvent{RingID: id, Members: numbers(), Joined: numbers(), Left: numbers()}.Append(nil), []int{40, 48, 56}
	case "votequorum":
		counts = []int{24, 40, 48}
		switch rnd.Intn(4) {
		case 0:
			e := ipcmsg.VotequorumQuorumEvent{Quorate: rnd.Intn(2) == 0, Context: rnd.Uint64()}
			for _, n := range numbers() {
				e.Nodes = append(e.Nodes, ipcmsg.VotequorumNode{NodeID: n, State: 1})
			}
			return e.Append(nil), counts
		case 1:
			return ipcmsg.VotequorumExpectedVotesEvent{Context: rnd.Uint64(), ExpectedVotes: rnd.Uint32()}.Append(nil), counts
		case 2:
			return ipcmsg.VotequorumNodeListEvent{Context: rnd.Uint64(), RingID: id, Members: numbers()}.Append(nil), counts
		}
		return ipcmsg.VotequorumExtraInfoEvent{Context: rnd.Uint64(), NodeID: id.NodeID, Info: pattern(1, rnd.Intn(99))}.Append(nil), counts
	}
	return ipcmsg.CfgTestShutdownEvent{Error: cserr.OK, Flags: rnd.Uint32()}.Append(nil), []int{0}
}

func anyCPGEvent(rnd *rand.Rand) []byte {
	group := pattern(rnd.Intn(256), rnd.Intn(129))
	addresses := func() []ipcmsg.CPGAddress {
		list := make([]ipcmsg.CPGAddress, rnd.Intn(8))
		for i := range list {
			list[i] = ipcmsg.CPGAddress{NodeID: rnd.Uint32(), PID: rnd.Uint32(), Reason: uint32(rnd.Intn(6))}
		}
		return list
	}
	switch rnd.Intn(12) {
	case 0, 1, 2:
		return ipcmsg.CPGConfchgEvent{Group: group, Members: addresses(), Left: addresses(), Joined: addresses()}.Append(nil)
	case 3:
		return ipcmsg.CPGTotemConfchgEvent{RingID: ipcmsg.RingID{NodeID: 1, Seq: 2}, Members: []uint32{1, 2}}.Append(nil)
	case 4:
		return ipcmsg.CPGPartialDeliverEvent{Group: group, TotalLen: 9000, NodeID: 3, PID: 4, Type: 2, Payload: pattern(1, 100)}.Append(nil)
	}
	return ipcmsg.CPGDeliverEvent{Group: group, NodeID: rnd.Uint32(), PID: rnd.Uint32(), Payload: pattern(rnd.Intn(256), rnd.Intn(700))}.Append(nil)
}
