package incident

import (
	"testing"

	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

func TestQuorumLossFollowsItsMembershipChange(t *testing.T) {
	for _, early := range []bool{false, true} {
		s := (&scripted{loss: 1}).start()
		s.Quorum(false)
		s.Quorum(true)
		s.forming = true
		s.Quorum(!early)
		s.forming = false
		s.form([]totem.NodeID{1, 2}, nil, []totem.NodeID{3})
		s.Quorum(false)
		s.runFor(20)
		s.only(t, ipcmsg.IncidentQuorumLoss, "n1 lost quorum when n3 left: cause unknown")
		s.form([]totem.NodeID{1, 2, 3}, []totem.NodeID{3}, nil)
		s.Quorum(true)
		s.runFor(5)
		s.Receive(3, []byte(`{"from":4,"to":5,"final":true,"facts":[{"kind":"rebooted","node":3}]}`))
		if rec := s.only(t, ipcmsg.IncidentQuorumLoss, "n1 lost quorum when n3 left: host reboot"); rec.Outage != 20_000 || rec.Pending {
			t.Errorf("%+v", rec.Incident)
		}
	}
}

func TestQuorumLossWithoutMembershipChange(t *testing.T) {
	s := new(scripted).start()
	s.form([]totem.NodeID{1, 2}, nil, []totem.NodeID{3})
	s.Quorum(true)
	s.Quorum(false)
	s.only(t, ipcmsg.IncidentQuorumLoss, "n1 lost quorum: the votes, the expected votes or the quorum device changed")
}
