package incident

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// phrases complete "n3 left: ". %s stands for the nodes at which the cause lies.
var phrases = map[string]string{
	ipcmsg.CauseCleanStop:        "clean stop",
	ipcmsg.CauseDaemonExit:       "the daemon exited",
	ipcmsg.CauseAdminRemoval:     "removal of %s by an administrator",
	ipcmsg.CauseDaemonCrash:      "daemon crash",
	ipcmsg.CauseHostReboot:       "host reboot",
	ipcmsg.CausePause:            "host pause or CPU starvation on %s",
	ipcmsg.CauseInterfaceDown:    "interface down on %s",
	ipcmsg.CausePacketLoss:       "packet loss at %s",
	ipcmsg.CausePartialPartition: "partial partition at %s",
	ipcmsg.CausePartition:        "network partition",
	ipcmsg.CauseMTUBlackHole:     "MTU black hole at %s",
	ipcmsg.CauseConfigMismatch:   "key or configuration mismatch at %s",
	ipcmsg.CauseHighLatency:      "high latency at %s",
	ipcmsg.CauseUnreliable:       "repeated stalls caused by %s",
	ipcmsg.CauseRelayLost:        "loss of the relay %s",
	ipcmsg.CauseSlowSync:         "slow service synchronization on %s",
	ipcmsg.CauseUnknown:          "cause unknown",
}

type namer func(node uint32) string

func (name namer) list(nodes []uint32) string {
	const shown = 6
	var names []string
	for _, id := range nodes[:min(len(nodes), shown)] {
		names = append(names, name(id))
	}
	if len(nodes) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(nodes)-shown)
	}
	return strings.Join(names, ", ")
}

func (v verdict) phrase(name namer) string {
	return strings.Replace(phrases[v.cause], "%s", name.list(v.subjects()), 1)
}

// revise derives the cause, the summary and the evidence from the facts.
func (r *record) revise(self uint32, name namer) {
	d := &diagnosis{r, self, r.facts(), map[bool]verdict{}}
	r.encoded = nil
	var verdicts []verdict
	switch {
	case len(r.Left) > 0:
		verdicts = d.describeDepartures(name)
	case r.Cause == ipcmsg.CauseJoin, r.Kind == ipcmsg.IncidentFencing, r.Kind == ipcmsg.IncidentQuorumLoss:
		return
	case r.Kind == ipcmsg.IncidentStall:
		v, event := d.whyStalled(), "delivery stalled"
		if v.cause == ipcmsg.CauseUnknown && len(v.facts) > 0 {
			event += ", waiting for " + name.list(v.subjects())
		}
		verdicts, r.Cause, r.Summary = []verdict{v}, v.cause, event+": "+v.phrase(name)
	default:
		v := d.whyInterrupted()
		verdicts, r.Cause, r.Summary = []verdict{v}, v.cause, r.event(name)+": "+v.phrase(name)
	}
	r.Nodes = []uint32{}
	var deciding []fact
	for _, v := range verdicts {
		r.Nodes, deciding = append(r.Nodes, v.subjects()...), append(deciding, v.facts...)
	}
	slices.Sort(r.Nodes)
	r.Nodes = slices.Compact(r.Nodes)
	others := slices.DeleteFunc(d.all, func(f fact) bool {
		return f.Kind == factFrozen || f.Kind == factReachable && r.Cause != ipcmsg.CausePartialPartition
	})
	r.Evidence = evidence(append(deciding, others...), name)
	if r.Basis.Trigger != "" {
		r.Evidence = append(r.Evidence, r.Basis.Trigger)
	}
	if awaited := d.awaited(); len(awaited) > 0 {
		r.Evidence = append(r.Evidence, "No account from "+name.list(awaited)+"; a node that runs corosync-go delivers it when it returns.")
	}
}

// event describes an incident in which no node left.
func (r *record) event(name namer) string {
	switch {
	case r.Kind == ipcmsg.IncidentRejected:
		return name(r.Basis.Own[0].Peer) + " cannot join"
	case r.Kind == ipcmsg.IncidentNearMiss && r.Outage == 0:
		return "large packets stopped arriving"
	case r.Kind == ipcmsg.IncidentNearMiss:
		return fmt.Sprintf("the token took %d%% of its timeout", 100*r.Outage/max(r.Basis.Token, 1))
	case len(r.Joined) > 0:
		return "the ring was formed again, with " + name.list(r.Joined)
	}
	return "the ring was formed again"
}

func (d *diagnosis) describeDepartures(name namer) (verdicts []verdict) {
	var order []string
	nodes := map[string][]uint32{}
	d.Cause = ""
	for i := range d.Left {
		v := d.whyLeft(d.Left[i].Node)
		if d.Left[i].Cause, d.Cause = v.cause, cmp.Or(d.Cause, v.cause); d.Cause != v.cause {
			d.Cause = ipcmsg.CauseMultiple
		}
		phrase := v.phrase(name)
		if nodes[phrase] == nil {
			order = append(order, phrase)
		}
		nodes[phrase], verdicts = append(nodes[phrase], d.Left[i].Node), append(verdicts, v)
	}
	var parts []string
	for _, phrase := range order {
		parts = append(parts, name.list(nodes[phrase])+" left: "+phrase)
	}
	if d.Summary = strings.Join(parts, "; "); d.Kind == ipcmsg.IncidentStart {
		d.Summary = name(d.self) + " restarted; it had left: " + order[0]
	}
	return verdicts
}

// awaited returns the departed nodes whose account could still decide the cause.
func (d *diagnosis) awaited() (nodes []uint32) {
	for _, left := range d.Left {
		if left.Cause == ipcmsg.CauseUnknown && left.Node != d.self && !slices.Contains(d.Basis.Reported, left.Node) {
			nodes = append(nodes, left.Node)
		}
	}
	return nodes
}
