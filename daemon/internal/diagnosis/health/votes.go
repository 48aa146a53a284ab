package health

import (
	"fmt"
	"strings"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// examineVotes checks that a split leaves exactly one partition running.
func examineVotes(cfg *config.Config, db *icmap.Map, s *stack) (list []finding) {
	votes, gap := votesOf(cfg), s.fencingGap(db.Has(ipcmsg.FenceKey))
	if cfg.Quorum.Provider == "" && len(cfg.Nodes) > 1 {
		return []finding{{"no-provider", "the cluster has no quorum provider", "Every partition has quorum, even a single node.",
			"Set quorum.provider to corosync_votequorum on all nodes, and restart each."}}
	}
	if cfg.Quorum.Device != "" {
		return append(examineDevice(cfg, db, s), examineWitnessTimeouts(cfg, db)...)
	}
	if votes < 2 {
		return nil
	}
	if options := optionsThatNeedFencing(db, votes); options != "" && gap != "" {
		list = append(list, finding{"unsafe-quorum", options + " is set, but " + gap,
			"Both sides of a partition can keep quorum, run the same resources and corrupt their data.", s.removalAdvice(options, len(cfg.Nodes), votes)})
	}
	if votes%2 == 0 && !anyOn(db, "quorum.two_node") && !hasTieBreaker(db) && !db.Has(api.WitnessKey) {
		advice := s.tieBreakerAdvice(len(cfg.Nodes))
		switch {
		case votes == 2 && gap == "":
			advice += " Or test fencing, give one node a fencing delay, and set two_node."
		case votes == 2:
			advice += " Avoid two_node: " + gap + "."
		}
		list = append(list, finding{"even-votes", fmt.Sprintf("the cluster has an even number of votes (%d) and no tie-breaker", votes),
			"After an even split, neither partition is quorate.", advice})
	}
	return list
}

// examineDevice reports a device that can give quorum to one minority after another. pmxcfs needs successive quorums to overlap.
func examineDevice(cfg *config.Config, db *icmap.Map, s *stack) []finding {
	if algorithm, _ := db.GetString("quorum.device.net.algorithm"); !s.proxmox || algorithm != "lms" || len(cfg.Nodes) < 3 {
		return nil
	}
	advice := "While all nodes are up, run pvecm qdevice remove."
	if len(cfg.Nodes)%2 == 0 {
		advice += " Then run pvecm qdevice setup, which selects ffsplit."
	}
	return []finding{{"unsafe-quorum", "the quorum device uses the lms algorithm on Proxmox VE",
		"Its vote can move between partitions that share no node. One of them then loses its changes to /etc/pve.", advice}}
}

// hasTieBreaker prefers the running daemon's setting, because a reload does not change it.
func hasTieBreaker(db *icmap.Map) bool {
	if mode, err := db.GetUint32("runtime.votequorum.atb_type"); err == nil {
		return mode != 0
	}
	return anyOn(db, "quorum.auto_tie_breaker") && !db.Has("runtime.votequorum.this_node_id")
}

// optionsThatNeedFencing lists the options in effect with which two partitions can be quorate.
func optionsThatNeedFencing(db *icmap.Map, votes uint32) string {
	var options []string
	tieBreaker := hasTieBreaker(db)
	if anyOn(db, "quorum.two_node") && !tieBreaker {
		options = append(options, "two_node")
	}
	if anyOn(db, "quorum.last_man_standing") && (votes > 2 || tieBreaker) {
		options = append(options, "last_man_standing")
	}
	if anyOn(db, "quorum.allow_downscale") {
		options = append(options, "allow_downscale")
	}
	return strings.Join(options, " with ")
}

// removalAdvice says how to give up options that need fencing, or how to get it.
func (s *stack) removalAdvice(options string, nodes int, votes uint32) string {
	advice := "While all nodes are up, remove " + options + "."
	if s.proxmox {
		advice = "While all nodes are up, remove " + options + " from /etc/pve/corosync.conf, and raise config_version."
	}
	if options != "two_node" {
		advice += " That takes effect when you restart each node."
	}
	if votes%2 == 0 {
		advice += " " + s.tieBreakerAdvice(nodes)
	}
	switch {
	case s.proxmox && votes == 2:
		return "Disarm HA first. " + advice + " Keep HA disarmed until then, because the failure of one node would reset the other."
	case s.proxmox:
		return advice
	case s.sbdTimeout != 0:
		return advice + " To keep the setting, give sbd a shared disk, or replace sbd with a power switch." + s.unusedSBDAdvice()
	}
	return advice + " To keep the setting, configure and enable a fence device: a power switch, or sbd with a shared disk."
}

func (s *stack) tieBreakerAdvice(nodes int) string {
	const generic = "Add a node, or a quorum device with corosyncctl invite --witness, or set auto_tie_breaker and restart each node."
	switch {
	case s.proxmox && nodes%2 == 1:
		return "Add a node. Do not force pvecm qdevice setup: with an odd number of nodes it selects lms, which can lose changes to /etc/pve."
	case s.proxmox:
		return "Add a node, or a quorum device with pvecm qdevice setup."
	case s.sbdTimeout != 0:
		return generic + " With the tie breaker, sbd resets the other half if the preferred half fails." +
			" A node or a device may need a longer sbd timeout, so first check the new file with corosync -t -c FILE."
	}
	return generic
}
