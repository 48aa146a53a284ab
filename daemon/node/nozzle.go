package node

import (
	"path/filepath"

	"github.com/corosync-go/corosync/daemon/internal/network/nozzle"
	knetlib "github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
	"github.com/corosync-go/corosync/lcr/handover"
)

func (n *Node) newNozzle() {
	t, ok := n.transport.(*knet.Transport)
	if !ok || !n.env.Nozzle {
		return
	}
	n.nozzle = nozzle.New(nozzle.Env{
		Loop: n.env.Loop, Tunnel: t.Tunnel(), Log: n.env.Logs.Logger("TOTEM"), Offload: n.env.Offload,
		Scripts: filepath.Join(filepath.Dir(n.config.Path), "updown.d"),
	})
	n.stats.Register("stats.nozzle.", n.nozzle.ReadStats)
	n.stats.OnClear("knet", func() { t.Tunnel().Stats = knetlib.TunnelStats{} })
}

// configureNozzle applies the nozzle section.
func (n *Node) configureNozzle() {
	if n.nozzle == nil {
		return
	}
	n.nozzle.Configure(func(key string) string {
		value, _ := n.db.GetString(key)
		return value
	}, uint16(n.config.NodeID))
}

// HasNozzle reports whether the node has a nozzle device.
func (n *Node) HasNozzle() bool { return n.nozzle != nil && n.nozzle.Exists() }

// HandNozzle saves or restores the nozzle device. It must not be saved for a release before 0.4.0, which would keep the
// descriptor open without reading it.
func (n *Node) HandNozzle(s *handover.State) {
	if n.nozzle == nil {
		return
	}
	s.In("nozzle", func(s *handover.State) {
		if !n.nozzle.Hand(s) && s.Restored() {
			n.env.Turns.Next(n.configureNozzle) // the loop runs only once the upgrade is committed
		}
	})
}
