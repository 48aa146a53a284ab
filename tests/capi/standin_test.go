//go:build system

package capi

import (
	"bytes"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/qbipc"
	"github.com/corosync-go/corosync/tests/netns"
)

// ringsWithoutEnd is an answer whose texts have no NUL.
func ringsWithoutEnd(c *qbipc.ServerConn, _ []byte) bool {
	b := ipcmsg.CfgRingStatusResponse{Error: cserr.OK, Interfaces: make([]ipcmsg.CfgInterface, ipcmsg.CfgInterfacesMax)}.Append(nil)
	copy(b[32:], bytes.Repeat([]byte("n"), 16*128))
	copy(b[32+16*128:], bytes.Repeat([]byte("s"), 16*512))
	_ = c.Respond(b)
	return false
}

// stringWithoutEnd is a value of 3000 bytes, however often it is asked for.
func stringWithoutEnd(c *qbipc.ServerConn, _ []byte) bool {
	_ = c.Respond(ipcmsg.CmapGetResponse{Error: cserr.OK, ValueLen: 3000, Type: 11, Value: bytes.Repeat([]byte("x"), 3000)}.Append(nil, 3000))
	return false
}

func halfClosed(c *qbipc.ServerConn, _ []byte) bool {
	_ = c.Respond(ipcmsg.CPGLocalGetResponse{Error: cserr.OK, NodeID: 1}.Append(nil))
	_ = unix.Shutdown(c.Fd(), unix.SHUT_WR)
	return false
}

// numbers answers with 1, 2 and so on, the first too late.
func numbers() player {
	n := byte(0)
	return func(c *qbipc.ServerConn, _ []byte) bool {
		if n++; n == 1 {
			time.Sleep(300 * time.Millisecond)
		}
		_ = c.Respond(ipcmsg.CmapGetResponse{Error: cserr.OK, ValueLen: 4, Type: 6, Value: []byte{n, 0, 0, 0}}.Append(nil, 4))
		return false
	}
}

// aMomentLater hangs up when the client waits for its answer.
func aMomentLater(*qbipc.ServerConn, []byte) bool {
	time.Sleep(300 * time.Millisecond)
	return true
}

// TestStandIn: what a daemon may do to a program at worst is an error.
func TestStandIn(t *testing.T) {
	dir := needLibraries(t)
	prog := compile(t, dir, "standin")
	netns.Need(t, "true") // skips where there are no namespaces
	t.Setenv("MALLOC_PERTURB_", "165")
	for mode, s := range map[string]struct {
		service string
		play    player // does what no daemon should
	}{
		"ticking":     {ipcmsg.IPCNameCmap, aMomentLater},
		"clock":       {ipcmsg.IPCNameCmap, aMomentLater},
		"left":        {ipcmsg.IPCNameCmap, numbers()},
		"on-top":      {ipcmsg.IPCNameCmap, numbers()},
		"rings":       {ipcmsg.IPCNameCfg, ringsWithoutEnd},
		"string":      {ipcmsg.IPCNameCmap, stringWithoutEnd},
		"half-closed": {ipcmsg.IPCNameCpg, halfClosed},
	} {
		t.Run(mode, func(t *testing.T) {
			whileServed(t, s.service, false, s.play, func() { well(t, dir, over("qb", "timeout", "20", prog, mode)...) })
		})
	}
}
