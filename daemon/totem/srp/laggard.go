package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Laggard returns, from the token that this node passed on last, the member that holds back the aru, or 0, and the number of
// the newest message.
func (m *Machine) Laggard() (node totem.NodeID, newest seq.Num) {
	var t wire.Token
	if m.members.state != Operational || t.Parse(m.order.saved) != nil {
		return 0, m.order.lastSeq
	}
	return t.ARUAddr, t.Seq
}
