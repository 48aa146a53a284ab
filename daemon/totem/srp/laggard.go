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
	if m.state != Operational || t.Parse(m.saved) != nil {
		return 0, m.lastSeq
	}
	return t.ARUAddr, t.Seq
}
