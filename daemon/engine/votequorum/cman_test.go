package votequorum

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// A membership change neither waits for libcman's device nor extends the life of its vote.
func TestCmanDeviceIsNotAwaited(t *testing.T) {
	c := newCluster(t, 2, keys{"quorum.device.model": "qdisk"})
	c.Form(1, 2)
	conn := c.connect(1)
	c.check("register", c.register(conn, cmanDeviceName), cserr.OK)
	c.check("poll", c.status(conn, c.poll(1, cmanDeviceName, true)), cserr.OK)
	c.Run()
	c.check("track", c.status(conn, ipcmsg.VotequorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil)), cserr.OK)
	conn.TakeEvents()
	c.Advance(defaultQdeviceTimeout / 2)

	c.FormQuiet(1)
	for range 20 {
		c.Rotate()
	}
	if got := eventIDs(conn); !slices.Equal(got, []int32{ipcmsg.VotequorumEventNodeList, ipcmsg.VotequorumEventQuorum}) {
		t.Fatalf("events without a poll: %v", got)
	}
	c.want("alone with the device", 1, numbers{3, 3, 2, 2, fQ | fReg | fAlive | fCast})
	c.Advance(defaultQdeviceTimeout / 2)
	c.Run()
	c.want("after the timeout", 1, numbers{3, 3, 1, 2, fReg})
}
