package votequorum

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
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
			c.check("register", c.register(device, "dev"), cserr.OK)
			c.check("vote", c.status(device, c.poll(1, "dev", true)), cserr.OK)
			c.check("track", c.status(client, ipcmsg.VotequorumTrackStartRequest{TrackFlags: ipcmsg.TrackChanges}.Append(nil)), cserr.OK)
			if c.Run(); !e.told {
				t.Fatal("no quorum at first")
			}
			refusal, result := c.poll(1, "dev", false), cserr.MessageError
			if tc.syncing {
				e.SyncInit(nil, []totem.NodeID{1}, totem.RingID{Rep: 1, Seq: e.ring.Seq + 4})
			}
			if !tc.previousRing {
				refusal, result = c.poll(1, "dev", false), cserr.OK
			}
			client.Events = nil
			if c.check("refusal", c.status(device, refusal), result); len(client.Events) != 1 {
				t.Fatalf("%d events", len(client.Events))
			}
			if event, err := ipcmsg.ParseVotequorumQuorumEvent(client.Events[0]); err != nil || event.Quorate {
				t.Errorf("got %+v, %v", event, err)
			}
		})
	}
}
