package votequorum

import (
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestWitnessOnStandbyHasNoEffect(t *testing.T) {
	c := newCluster(t, 3, keys{"quorum.device.model": "net", "quorum.device.votes": 0, "quorum.device.witness": "w"})
	c.Form(1, 2, 3)
	conn := c.connect(1)
	c.check("register", c.register(conn, "dev"), cserr.OK)
	c.check("master_wins", c.status(conn, masterWins("dev", true)), cserr.OK)
	c.check("poll", c.status(conn, c.poll(1, "dev", true)), cserr.OK)
	c.Form(1, 2)
	c.want("a majority", 1, numbers{3, 3, 2, 2, fQ})
	if !c.engines[1].Yields() {
		t.Error("the node counts on the device")
	}
	c.Form(1)
	c.want("alone", 1, numbers{3, 3, 1, 2, 0})

	keys{"quorum.device.votes": 1}.put(t, c.Node(1).DB)
	c.check("poll of the same process after the standby", c.status(conn, c.poll(1, "dev", true)), cserr.NotExist)
}
