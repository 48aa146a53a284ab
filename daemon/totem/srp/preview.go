package srp

import (
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/seq"
	"github.com/corosync-go/corosync/daemon/totem/wire"
)

// Preview shows the frames that this node withholds, but that a member without the extensions may have delivered. Each is shown
// once, and delivered before the next regular configuration. show must not keep the frame or give the machine an input.
func (m *Machine) Preview(show func(from totem.NodeID, frame []byte, foreign bool)) {
	if m.short == nil {
		return
	}
	s := seq.Max(m.short.previewed, m.order.delivered)
	if m.short.previewed = m.order.aru; s == m.order.aru || m.short.capable || !m.besideC() {
		return
	}
	for s = s.Next(); s.LTE(m.order.aru); s = s.Next() {
		it := m.order.message(Operational, s)
		show(it.source, it.frame[wire.McastHeaderLen:], it.foreign)
	}
}
