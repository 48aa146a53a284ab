package votequorum

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// corosync-qnetd gives the vote to the other half as soon as the poll has returned.
func TestClientsLearnOfAWithdrawnVoteBeforeThePollReturns(t *testing.T) {
	for name, tc := range map[string]struct{ syncing, previousRing bool }{
		"in a working ring":        {},
		"during a synchronization": {syncing: true},
		"for the previous ring":    {syncing: true, previousRing: true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 2, net)
			c.Form(1)
			e, device, client := c.engines[1], c.connect(1), c.connect(1)
			c.register(device, "dev")
			c.status(device, c.poll(1, "dev", true))
			c.status(client, ipcmsg.VotequorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil))
			if c.Run(); !e.told {
				t.Fatal("no quorum at first")
			}
			refusal := c.poll(1, "dev", false)
			if tc.syncing {
				e.SyncInit(nil, []totem.NodeID{1}, totem.RingID{Rep: 1, Seq: e.ring.Seq + 4})
			}
			if !tc.previousRing {
				refusal = c.poll(1, "dev", false)
			}
			client.Events = nil
			if c.status(device, refusal); len(client.Events) != 1 {
				t.Fatalf("%d events", len(client.Events))
			}
			if event, err := ipcmsg.ParseVotequorumQuorumEvent(client.Events[0]); err != nil || event.Quorate {
				t.Errorf("got %+v, %v", event, err)
			}
		})
	}
}
