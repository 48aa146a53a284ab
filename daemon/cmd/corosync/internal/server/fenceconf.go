package server

import (
	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/lcr/fenceconf"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// checkFenceConf validates fence.conf if the fencing service is configured.
func checkFenceConf(cfg *config.Config, m *icmap.Map) (warnings []string, err error) {
	if !m.Has(ipcmsg.FenceKey) {
		return nil, nil
	}
	var nodes []ipcmsg.NamedNode
	for i := range cfg.Nodes {
		nodes = append(nodes, ipcmsg.NamedNode{ID: cfg.Nodes[i].NodeID, Name: cfg.Nodes[i].Name})
	}
	return fenceconf.Check(nodes)
}
