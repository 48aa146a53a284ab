package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/daemon/internal/conf/api"
)

const (
	certificateNotice = 90 * 24 * time.Hour
	repeatInvitation  = "While all nodes are up, run corosyncctl invite --witness, and the command that it prints on the witness."
)

// examineWitness reports a witness that cannot vote, now or soon.
func examineWitness(cfg *config.Config, db *icmap.Map, report *api.WitnessReport, now time.Time) (list []finding) {
	managed, voting := db.Has(api.WitnessKey), cfg.Quorum.Device != ""
	if report == nil || !managed && !voting {
		return nil
	}
	if left := report.Expires.Sub(now); !report.Expires.IsZero() && left < certificateNotice {
		verb, advice := "expires", repeatInvitation
		if left < 0 {
			verb = "expired"
		}
		if !managed {
			advice = "Renew it with the tool that has set the device up. Or run corosyncctl witness remove, and then corosyncctl invite --witness."
		}
		list = append(list, finding{"certificate-expires", fmt.Sprintf("the certificate for the witness %s on %s", verb, report.Expires.Format(time.DateOnly)),
			"The witness refuses a node that connects with an expired certificate, and the cluster then lacks its vote.", advice})
	}
	const id = "witness-incomplete"
	former, _ := db.GetString(api.FormerNodesKey)
	even := len(cfg.Nodes)%2 == 0 && !slices.ContainsFunc(cfg.Nodes, func(n config.Node) bool { return n.Votes != 1 })
	switch {
	case !managed:
	case report.Error != "":
		what := strings.NewReplacer("\n", "; ", "|", "/").Replace(report.Error)
		list = append(list, finding{id, what, "The node cannot get the vote of the witness.", repeatInvitation})
	case former != "":
		list = append(list, finding{id, former + ": removed while absent",
			"If such a node starts with its old file, the witness gives the members no vote at the next failure.",
			"Delete corosync.conf there, and run corosyncctl config unset " + api.FormerNodesKey + " --accept overlap. Or let it join again."})
	case even && !voting:
		list = append(list, finding{id, "the witness has no vote, although the number of nodes is even",
			"After an even split, neither partition is quorate.", repeatInvitation})
	case !db.Has(api.DeviceModelKey):
		list = append(list, finding{id, "the nodes do not connect to the witness", "It would vote for nodes that have an old nodelist.", repeatInvitation})
	case len(cfg.Nodes)%2 == 1 && voting:
		list = append(list, finding{id, "the witness has a vote, although the number of nodes is odd",
			"That raises the quorum, so a failure of the witness counts like that of a node.", repeatInvitation})
	}
	return list
}

// examineWitnessTimeouts reports timeouts with which one failure can take quorum from both sides for a moment.
func examineWitnessTimeouts(cfg *config.Config, db *icmap.Map) []finding {
	if !db.Has(api.WitnessKey) {
		return nil
	}
	timeout := api.MostWitnessTimeout // also the default
	if ms, err := db.GetUint32("quorum.device.timeout"); err == nil {
		timeout = max(time.Duration(ms)*time.Millisecond, api.LeastWitnessTimeout)
	}
	var what string
	// A node that no longer receives must give up its connection, after two heartbeats, before the witness chooses a side.
	switch detection, least := cfg.Totem.Token()+cfg.Totem.Consensus(), api.WitnessSyncTimeout(timeout); {
	case deviceWait(cfg, db) < least:
		what = fmt.Sprintf("quorum.device.sync_timeout is below %v, which the witness may need to decide", least)
	case timeout > api.LeastWitnessTimeout && timeout*8/5 >= detection:
		what = fmt.Sprintf("quorum.device.timeout is too long for a failure detection of %v", detection)
	default:
		return nil
	}
	return []finding{{"witness-timeouts", what, "The surviving nodes can lose quorum for a moment, which stops their resources.",
		repeatInvitation + " That derives the timeouts again."}}
}
