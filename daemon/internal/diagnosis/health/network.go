package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/internal/conf/assess"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/srp"
	"github.com/corosync-go/corosync/daemon/totem/transport"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// examineAddresses checks the local end of each link.
func examineAddresses(cfg *config.Config, interfaces []transport.Interface) (list []finding) {
	var loopback, missing, unplugged []string
	for _, i := range interfaces {
		text := fmt.Sprintf("%v (link %d)", i.Configured, i.Link)
		remote := slices.ContainsFunc(cfg.Links[i.Link].Members, func(m config.Member) bool { return !m.Addr.IsLoopback() })
		switch {
		case i.Configured.IsLoopback() && remote:
			loopback = append(loopback, text)
		case !i.Usable():
			missing = append(missing, text)
		case i.NoCarrier || i.Routed && i.Index != 0:
			unplugged = append(unplugged, text)
		}
	}
	if len(loopback) > 0 {
		list = append(list, finding{"loopback-address", "the node's own address is the loopback address " + strings.Join(loopback, ", "),
			"It cannot send to other hosts from there. Usually /etc/hosts maps the node's name to 127.0.1.1.",
			"Correct /etc/hosts or put the network address into the nodelist, then restart corosync on that node."})
	}
	if len(missing) > 0 {
		list = append(list, finding{"address-missing", "no active interface has the node's own address " + strings.Join(missing, ", "),
			"The link carries no traffic until the address appears.",
			"Bring the address up; no restart is needed. Behind 1:1 NAT, put the private address into this node's own nodelist entry, and restart."})
	}
	if len(unplugged) > 0 {
		list = append(list, finding{"interface-down", "the interface is down or has no carrier: " + strings.Join(unplugged, ", "),
			"The link carries no traffic, unless another interface has a route to the peers.",
			"Bring the interface up, or check its cable and switch port."})
	}
	return list
}

// examineRejected reports nodes whose packets arrive, but are invalid.
func examineRejected(cfg *config.Config, rejected map[uint32]string) []finding {
	if len(rejected) == 0 {
		return nil
	}
	ids := slices.Sorted(maps.Keys(rejected))
	var names []string
	for _, id := range ids {
		names = append(names, nodeName(cfg, id))
	}
	return []finding{{"config-mismatch", fmt.Sprintf("packets from %s are rejected: %s", strings.Join(names, ", "), rejected[ids[0]]),
		"The network works, but these nodes cannot form a ring together.",
		"Run corosyncctl invite on a member of the cluster, then the corosyncctl join command that it prints on the excluded node. " +
			"Or copy the key (/etc/corosync/authkey) and corosync.conf from a member to that node, and restart corosync there."}}
}

func nodeName(cfg *config.Config, id uint32) string {
	return strings.ReplaceAll(assess.Name(cfg, id), "|", "?")
}

// examineRelays reports the nodes that are reached only through another one, unless a quarantine separates them from this node.
func examineRelays(cfg *config.Config, relayed map[uint32]uint32, d srp.Detection) []finding {
	var paths []string
	for _, id := range slices.Sorted(maps.Keys(relayed)) {
		if _, quarantined := d.Quarantined[totem.NodeID(id)]; !quarantined {
			paths = append(paths, nodeName(cfg, id)+" through "+nodeName(cfg, relayed[id]))
		}
	}
	if len(paths) == 0 || d.Isolated {
		return nil
	}
	return []finding{{"relayed", "no direct link works; relaying to " + strings.Join(paths, ", "),
		"The membership is intact, but only Corosync's traffic is relayed. Other traffic between these nodes, such as storage replication, may be cut.",
		"Check the switches and firewalls between these nodes."}}
}

const (
	lossAdvice = "Look for packet loss: check the error counters of the interfaces (ip -s link) and of the switch."
	mtuAdvice  = "Configure the same MTU on the whole path, or lower totem.netmtu."
)

// stallAdvice is what to do about a stall, by its cause.
var stallAdvice = map[string]string{
	ipcmsg.CausePacketLoss:   lossAdvice,
	ipcmsg.CauseMTUBlackHole: mtuAdvice,
	ipcmsg.CauseHighLatency:  "Look for a saturated link, and give cluster traffic priority or its own network.",
	ipcmsg.CauseSlowSync:     "Check the quorum device or quorum provider of that node, and its log.",
}

func examineDelivery(stall *ipcmsg.Incident) []finding {
	if stall == nil {
		return nil
	}
	return []finding{{"delivery-stuck", "the token circulates, but " + strings.ReplaceAll(stall.Summary, "|", "?"),
		"One node that falls behind soon holds up the whole ring.",
		cmp.Or(stallAdvice[stall.Cause], lossAdvice+" "+mtuAdvice+" With the udp transport, check multicast forwarding.")}}
}
