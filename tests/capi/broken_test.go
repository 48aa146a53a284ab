//go:build system

package capi

import (
	"bytes"
	"encoding/binary"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
	"github.com/corosync-go/corosync/tests/netns"
)

// TestBrokenAnswers: a daemon whose answers say more than they have, or nothing at all, misleads nobody: what a program is
// told of is there, and texts have an end. Over shared memory C reads the answers, over sockets the core does.
func TestBrokenAnswers(t *testing.T) {
	dir := needLibraries(t)
	prog := compile(t, dir, "broken")
	netns.Need(t, "true") // skips where there are no namespaces
	for _, sockets := range []bool{false, true} {
		for _, service := range []string{"cfg", "cmap", "cpg"} {
			whileServed(t, service, sockets, brokenAnswers(), func() {
				if out, err := host(t, dir, over("qb", prog, service)...); err != nil || out != "" {
					t.Errorf("%s, over sockets: %v: %v\n%s", service, sockets, err, out)
				}
			})
		}
	}
}

func brokenAnswers() player {
	asked := 0
	return func(c *qbipc.ServerConn, req []byte) bool {
		answer := ipcmsg.AppendResponse(nil, 0, cserr.OK)
		id := int32(binary.NativeEndian.Uint32(req))
		switch c.Service() {
		case "cfg":
			answer = brokenCfg(id, asked)
		case "cmap":
			answer = brokenCmap(id, req)
		}
		asked++
		return c.Respond(answer) != nil
	}
}

func brokenCfg(id int32, asked int) []byte {
	full := func(msg []byte, from int) []byte {
		copy(msg[from:], bytes.Repeat([]byte("x"), len(msg)))
		return msg
	}
	switch id {
	case ipcmsg.CfgReqRingStatusGet:
		if asked == 0 {
			return ipcmsg.AppendResponse(nil, 0, cserr.TryAgain)
		}
		msg := full(ipcmsg.CfgRingStatusResponse{Error: cserr.OK}.Append(nil), 32)
		setWord(msg, 24, uint32(18-asked))
		return msg
	case ipcmsg.CfgReqGetNodeAddrs:
		msg := append(ipcmsg.CfgNodeAddrsResponse{Error: cserr.OK}.Append(nil), bytes.Repeat([]byte{10}, 20*16)...)
		setWord(msg, 8, uint32(len(msg)))
		setWord(msg, 24, unix.AF_INET)
		setWord(msg, 28, 20)
		return msg
	case ipcmsg.CfgReqNodeStatusGet:
		return full(ipcmsg.CfgNodeStatus{Error: cserr.OK, Version: 1}.Append(nil), 28)
	}
	return ipcmsg.AppendResponse(nil, 0, cserr.OK)
}

func brokenCmap(id int32, req []byte) []byte {
	if id != ipcmsg.CmapReqGet {
		return ipcmsg.AppendResponse(nil, 0, cserr.OK)
	}
	r, err := ipcmsg.ParseCmapGetRequest(req)
	if err != nil || r.ValueLen > ipcmsg.MaxMessageSize-ipcmsg.CmapGetResponseFixed { // the C daemon would never answer this
		return ipcmsg.AppendResponse(nil, 0, cserr.InvalidParam)
	}
	long := bytes.Repeat([]byte("x"), 100)
	answer := ipcmsg.CmapGetResponse{Error: cserr.OK, ValueLen: 100, Type: 11, Value: long} // a string
	room := 100
	switch string(r.Key) {
	case "value.missing":
		room = 0
	case "value.endless":
		room = int(min(r.ValueLen, 100))
	case "value.immense":
		answer.ValueLen = 1<<64 - 1
		room = int(min(r.ValueLen, 100))
	}
	return answer.Append(nil, room)
}
