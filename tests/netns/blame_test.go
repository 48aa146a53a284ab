//go:build system

package netns

import (
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestStoppedRelayIsNamed(t *testing.T) {
	t.Parallel()
	l := newIncidentLab(t, Options{Transport: Knet})
	n1, relay, n3 := l.Node(1), l.Node(2), l.Node(3)
	n1.DropInbound(DropRule{From: n3.IP(0), Percent: 100})
	n3.DropInbound(DropRule{From: n1.IP(0), Percent: 100})
	l.Eventually(patience, func() error {
		_, err := n1.Try("corosync-cmapctl", "-g", "runtime.totem.relay.3")
		return err
	})
	l.WaitRing(patience)
	l.endRound(ipcmsg.CausePartialPartition, ipcmsg.CausePartition) // the token was late until the relay took over
	relay.Stop()
	n1.WaitLog("n1 lost quorum when .*n3 left: loss of the relay n2", 0, patience)
	relay.Start()
	l.WaitRing(patience)
	n3.WaitLog("n1 left: loss of the relay n2", 0, patience)
	l.endRound(ipcmsg.CauseCleanStop, ipcmsg.CauseRelayLost, ipcmsg.CausePartialPartition)
}

// Two nodes need each other for quorum, so no eviction ends the stall.
func TestStallIsAnIncident(t *testing.T) {
	t.Parallel()
	l := newIncidentLab(t, Options{Transport: UDPU, Totem: []KV{{Key: "fail_recv_const", Value: "1000000"}}})
	n1, n3 := l.Node(1), l.Node(3)
	l.Node(2).Stop()
	l.waitGone(l.Node(2))
	n1.Record(Load{Rate: 2, Size: "3000"}).WaitDelivered(1, patience)
	l.blackHole(n3)
	n1.WaitLog(`Incident \d+.*delivery stalled: MTU black hole at .*n3 lacked a message`, 0, patience)
	l.finds(n1, "delivery-stuck", "the same MTU")
	n3.DropInbound()
	l.clears(n1, "delivery-stuck")
}
