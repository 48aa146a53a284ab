package node

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/daemon/ipcserver"
	knetlib "github.com/corosync-go/corosync/daemon/knet"
	"github.com/corosync-go/corosync/daemon/stats"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/daemon/totem/transport/knet"
)

// newStats registers the readers of the statistics map.
func (n *Node) newStats() *stats.Registry {
	r := stats.New()
	r.Register(stats.PrefixPG, func(o *stats.Out) {
		free, reserved := n.driver.Queue()
		stats.PG(o, uint32(free), uint32(reserved))
	})
	r.Register(stats.PrefixSRP, func(o *stats.Out) {
		s := n.driver.Stats()
		stats.SRP(o, &s.SRP, uint32(s.Transport.MulticastErrors))
	})
	r.Register(stats.PrefixWindows, func(o *stats.Out) {
		s := n.driver.Stats()
		stats.Windows(o, &s.SRP)
	})
	r.Register(stats.PrefixShortcuts, func(o *stats.Out) {
		s := n.driver.Stats()
		stats.Shortcuts(o, &s.SRP)
	})
	r.Register(stats.PrefixFormation, func(o *stats.Out) {
		s := n.driver.Stats()
		stats.Formation(o, &s.SRP)
	})
	n.registerDiagnosis(r)
	r.OnClear("totem", n.driver.ClearStats)
	if t, ok := n.transport.(*knet.Transport); ok {
		r.Register(stats.PrefixKnet, func(o *stats.Out) { knetStats(o, t) })
		r.OnClear("knet", t.ClearKnetStats)
	}
	if n.ipc != nil {
		r.Register(stats.PrefixIPC, func(o *stats.Out) { ipcStats(o, n.ipc) })
		r.OnClear("ipc", n.ipc.ClearStats)
	}
	return r
}

// watchSchedule looks, three times per token timeout, whether the loop came round in time. A turn that is late by more than
// 0.8 of the timeout is logged and recorded: other nodes may have declared this one failed.
func (n *Node) watchSchedule() {
	const late = 0.8
	last := n.env.Turns.Now()
	token := n.config.Totem.Token() // when the alarm was set: a reload changes it
	var alarm clock.Alarm
	alarm = n.env.Turns.NewAlarm(func() {
		now := n.env.Turns.Now()
		if limit := time.Duration(late * float64(token)); now.Sub(last) > limit {
			delay := now.Sub(last)
			n.log.Warningf("Corosync main process was not scheduled (@%d) for %.4f ms (threshold is %.4f ms). Consider token timeout increase.",
				n.wall().UnixMilli(), millis(delay), millis(limit))
			n.stats.ScheduleMiss(n.wall(), delay)
		}
		last, token = now, n.config.Totem.Token()
		alarm.Set(now.Add(token / 3))
	})
	alarm.Set(last.Add(token / 3))
}

// 3.1 recognises a fault of the network by these values.
const (
	// maxSendFailures is the number of multicasts refused in a row after which the operator is told (MAX_NO_CONT_SENDMSG_FAILURES).
	maxSendFailures   = 30
	formationInterval = 1500 * time.Millisecond
)

// watchFormation tells the operator while no ring forms. Either only some packets arrive, or none can be sent.
func (n *Node) watchFormation() {
	var alarm clock.Alarm
	alarm = n.env.Turns.NewAlarm(func() {
		s := n.driver.Stats()
		if why := formationFault(s.SRP.FirewallEnabledOrNICFailure, s.Transport.MulticastErrors); why != "" {
			n.log.Warningf("Totem is unable to form a cluster because of an operating system or network fault (reason: %s). "+
				"The most common cause of this message is that the local firewall is configured improperly.", why)
		}
		n.inspect()
		alarm.Set(n.env.Turns.Now().Add(formationInterval))
	})
	alarm.Set(n.env.Turns.Now().Add(formationInterval))
}

// formationFault says why no ring can form, or nothing.
func formationFault(gathering bool, sendFailures uint64) string {
	switch {
	case gathering:
		return "totem is continuously in gather state"
	case sendFailures > maxSendFailures:
		return "number of multicast sendmsg failures is above threshold"
	}
	return ""
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// ipcStats emits the statistics of the server and of each connection.
func ipcStats(o *stats.Out, s *ipcserver.Server) {
	if o.Under("global.") {
		t := s.Totals()
		o.Uint64("active", t.Active)
		o.Uint64("closed", t.Closed)
	}
	for c := range s.ConnsOf(o.Wanted()) {
		if !o.Under(strings.TrimPrefix(c.Prefix, stats.PrefixIPC)) {
			continue
		}
		o.Int32("queueing", c.Queueing)
		o.Uint32("queued", c.Queued)
		o.Uint64("invalid_request", c.InvalidRequest)
		o.Uint64("overload", c.Overload)
		o.Uint32("sent", c.Sent)
		o.String("procname", c.Procname)
		o.Uint64("requests", c.Requests)
		o.Uint64("responses", c.Responses)
		o.Uint64("dispatched", c.Dispatched)
		o.Uint64("send_retries", c.SendRetries)
		o.Uint64("recv_retries", c.RecvRetries)
		o.Uint32("flow_control", c.FlowControl)
		o.Uint64("flow_control_count", c.FlowChanges)
	}
}

// knetStats emits the statistics of the knet transport.
func knetStats(o *stats.Out, t *knet.Transport) {
	if o.Under("handle.") {
		o.Fields(t.KnetStats())
	}
	linkStats(o, stats.PrefixKnet, t, func(l knetlib.LinkStats) { o.Fields(l) })
}

// linkStats calls emit below nodeN.linkM. for each link that is wanted. Clients read keys one by one, so a key that names
// a node must not cost a pass over the others.
func linkStats(o *stats.Out, prefix string, t *knet.Transport, emit func(knetlib.LinkStats)) {
	each := func(id totem.NodeID, link int, l knetlib.LinkStats) {
		if o.Under(fmt.Sprintf("node%d.link%d.", id, link)) {
			emit(l)
		}
	}
	below, inside := strings.CutPrefix(o.Wanted(), prefix)
	node, _, complete := strings.Cut(below, ".")
	if !inside || !complete {
		t.KnetLinks(each)
	} else if id, err := strconv.ParseUint(strings.TrimPrefix(node, "node"), 10, 16); err == nil {
		t.KnetLinksTo(totem.NodeID(id), each)
	}
}

// Stats returns the statistics map, to which the process adds its own keys.
func (n *Node) Stats() *stats.Registry { return n.stats }
