package votequorum

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
)

func TestWitnessOnStandbyHasNoEffect(t *testing.T) {
	c := newCluster(t, 3, keys{"quorum.device.model": "net", "quorum.device.votes": 0, "quorum.device.witness": "w"})
	c.Form(1, 2, 3)
	conn := c.connect(1)
	c.check("register", c.register(conn, qdeviceName), cserr.OK)
	c.check("master_wins", c.status(conn, masterWins(qdeviceName, true)), cserr.OK)
	c.check("poll", c.status(conn, c.poll(1, qdeviceName, true)), cserr.OK)
	c.Form(1, 2)
	c.want("a majority", 1, numbers{3, 3, 2, 2, fQ})
	if !c.engines[1].Yields() {
		t.Error("the node counts on the device")
	}
	c.Form(1)
	c.want("alone", 1, numbers{3, 3, 1, 2, 0})

	keys{"quorum.device.votes": 1}.put(t, c.Node(1).DB)
	c.check("poll of the same process after the standby", c.status(conn, c.poll(1, qdeviceName, true)), cserr.NotExist)
}

func TestNodeThatCatchesUpEndsTheExpectationOfItsDevice(t *testing.T) {
	for _, stale := range []totem.NodeID{1, 3} { // it announces its votes first or last
		t.Run(fmt.Sprint("node ", stale), func(t *testing.T) {
			c := newClusterOf(t, 3, 4, withWitness(nil))
			reload := func(id totem.NodeID) {
				db := c.Node(id).DB
				keys{keyReloading: uint8(1)}.put(t, db)
				for _, key := range slices.Collect(maps.Keys(maps.Collect(db.All("nodelist.node.3.")))) {
					if err := db.Delete(key); err != nil {
						t.Fatal(err)
					}
				}
				keys{"quorum.device.votes": 0}.put(t, db)
				keys{keyReloading: uint8(0)}.put(t, db)
			}
			others := []totem.NodeID{2, 4 - stale}
			slices.Sort(others)
			c.Form(1, 2, 3)
			c.Form(stale)
			c.Form(others...)
			reload(others[0])
			reload(others[1])
			c.Run()
			c.Form(1, 2, 3)
			reload(stale)
			c.Run()
			for id, e := range c.engines {
				if got, want := e.Tally(), (Tally{Expected: 3, Quorum: 2, Present: 3, Quorate: true}); got != want {
					t.Errorf("node %d: got %+v, want %+v", id, got, want)
				}
			}
		})
	}
}
