package incident

import (
	"maps"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

const (
	// gapSettle is the wait for further accounts of a gap, and gapMemory how long it counts as recent.
	gapSettle = time.Second
	gapMemory = 10 * time.Minute
	maxGaps   = 1000
)

// StallCount sums up the gaps that one node has caused. Cause is that of the latest.
type StallCount struct {
	Total, Recent uint64
	Cause         string
}

// tally attributes gaps to nodes. All members receive the same accounts, and so name the same node.
type tally struct {
	gaps   []*reportedGap // oldest first
	counts map[uint32]*StallCount
}

type reportedGap struct {
	account
	at     clock.Instant
	blamed []uint32 // nil until it is counted
}

func (r *Recorder) receiveGap(a *account) {
	t, facts := &r.tally, a.Facts
	i := slices.IndexFunc(t.gaps, func(g *reportedGap) bool {
		return g.From == a.From && int64(min(g.TokenSeq-a.TokenSeq, a.TokenSeq-g.TokenSeq)) < int64(len(r.members))
	})
	if i < 0 {
		if i = len(t.gaps); i == maxGaps {
			return
		}
		t.gaps = append(t.gaps, &reportedGap{account: account{From: a.From, TokenSeq: a.TokenSeq}})
	}
	facts = slices.DeleteFunc(facts, func(f fact) bool { return !has(r.members, f.Node) || f.Peer != 0 && !has(r.members, f.Peer) })
	t.gaps[i].at, t.gaps[i].Facts = r.env.Turns.Now(), addFacts(t.gaps[i].Facts, facts...)
}

// settle counts the gaps whose accounts are complete, and forgets old ones. Only a circulating token delivers accounts.
func (t *tally) settle(tokenAt clock.Instant) {
	for _, g := range t.gaps {
		if g.blamed != nil || tokenAt.Sub(g.at) < gapSettle {
			continue
		}
		var cause string
		g.blamed, cause = blame(g.Facts)
		for _, id := range g.blamed {
			if t.counts[id] == nil {
				t.counts[id] = &StallCount{}
			}
			c := t.counts[id]
			c.Total, c.Recent, c.Cause = c.Total+1, c.Recent+1, cause
		}
	}
	for len(t.gaps) > 0 && tokenAt.Sub(t.gaps[0].at) > gapMemory {
		for _, id := range t.gaps[0].blamed {
			t.counts[id].Recent--
		}
		t.gaps = slices.Delete(t.gaps, 0, 1)
	}
}

// blame returns the nodes that caused a gap, or node 0 if the facts single out none.
func blame(facts []fact) (nodes []uint32, cause string) {
	subjects := func(kind factKind) []uint32 {
		return verdict{facts: slices.DeleteFunc(slices.Clone(facts), func(f fact) bool { return f.Kind != kind })}.subjects()
	}
	switch paused, down, silent := subjects(factPaused), subjects(factInterface), subjects(factSilent); {
	case len(paused) > 0:
		return paused, ipcmsg.CausePause
	case len(down) == 1: // several share a switch or a cable
		return down, ipcmsg.CauseInterfaceDown
	case len(silent) == 1 && len(subjects(factReachable)) > 0: // both its paths failed, and another worked
		return silent, ipcmsg.CausePartition
	}
	return []uint32{0}, ipcmsg.CauseUnknown
}

// Stalls calls each for the nodes that have stalled the ring without leaving it. Node 0 stands for the network.
func (r *Recorder) Stalls(each func(node uint32, count StallCount)) {
	for _, id := range slices.Sorted(maps.Keys(r.tally.counts)) {
		each(id, *r.tally.counts[id])
	}
}
