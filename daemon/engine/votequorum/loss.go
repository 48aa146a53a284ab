package votequorum

import (
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/service"
	"github.com/corosync-go/corosync/daemon/totem"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// Lost votes count at once. Gained votes count after a synchronisation.
//
// 3.1 decides in the synchronisation only. A node between two parts of a cluster may never come to the end of one, for the
// other part begins the next ring before. Such a node would stay quorate for ever.
//
// A node can lose one member and gain another in one step. The votes of both may be needed. Then the decision stands until the
// newcomer has told its votes, but no longer than a token may be away. Otherwise resource managers would stop everything for the
// few milliseconds of a synchronisation.

// defaultAgreement is how long newcomers that have not told their votes can uphold a decision, where the token timeout is unknown.
const defaultAgreement = time.Second

func (e *Engine) tokenTimeout() time.Duration {
	return e.readMillis("runtime.config.totem.token", defaultAgreement)
}

// Remaining takes word that the node has no ring, and that the next one will have no others than nodes. Without any, the node
// withdraws in favour of a majority. It cannot wait for a quorum device to confirm that, which waits for the majority's new ring.
func (e *Engine) Remaining(nodes []totem.NodeID) {
	if len(nodes) == 0 {
		e.us.set(ipcmsg.VotequorumNodeQdeviceCastVote, false)
	}
	e.tellDue()
	e.weigh(nodes)
}

// weigh takes the quorum away if these nodes cannot have it: the members of the ring, or those that the next one may have.
func (e *Engine) weigh(nodes []totem.NodeID) {
	if e.CRules {
		return
	}
	e.around = append(e.around[:0], nodes...)
	switch {
	case !e.told:
	case !e.enough(true):
		e.lose()
	case !e.agreement.running() && !e.enough(false):
		e.agreement.start(e.api, e.tokenTimeout(), e.agreementExpired)
	}
}

// agreementExpired ends the time in which newcomers uphold a decision.
func (e *Engine) agreementExpired() {
	if e.told && !e.enough(false) {
		e.lose()
	}
}

// enough reports whether the nodes around can be quorate, with or without newcomers, which need not have told their votes.
func (e *Engine) enough(newcomers bool) bool { return e.enoughAmong(e.around, newcomers) }

func (e *Engine) enoughAmong(nodes []totem.NodeID, newcomers bool) bool {
	var total, count uint32
	counts := func(id totem.NodeID) bool { return slices.Contains(nodes, id) && (newcomers || e.memberWith(id)) }
	for _, id := range nodes {
		if !counts(id) {
			continue
		}
		votes := uint32(1) // the default of a node
		if n := e.find(id); n != nil {
			votes = n.votes
		}
		total += votes
		count++
	}
	tie := e.tie != atbNone && total == e.us.expected/2 && len(e.previous)-int(count) < int(e.quorum) &&
		e.breakTie(counts, counts, e.previous)
	if e.us.has(ipcmsg.VotequorumNodeQdeviceCastVote) {
		total += e.qdevice.votes
		count++
	}
	return tie || total >= e.quorum || e.twoNode && count <= 2 || e.qdeviceMasterWins && e.masterAmong(counts)
}

// noticeDelay is how long clients are not told of a loss by themselves. Who asks learns it at once, and requests are refused. Mostly
// the next ring comes within milliseconds, and they are told of both in one event, as by 3.1. Programs take a second event for a second
// loss: libsam kills its child then, instead of giving it time to end.
const noticeDelay = 50 * time.Millisecond

// lose says that there is no quorum. The decision itself, and what this node tells others of it, waits for the next synchronisation, as
// in 3.1.
func (e *Engine) lose() {
	e.log.Debugf("quorum lost, blocking activity")
	e.lost, e.told = true, false
	e.api.PublishQuorum(service.QuorumState{Ring: e.ring, Members: e.members, Quiet: true})
	e.notice.start(e.api, noticeDelay, e.noticeExpired)
}

// noticeExpired tells clients of a loss. During a synchronisation that can bring the quorum back it waits: the decision at the end is
// told anyway. If it cannot, the end has nothing new, see announce. It waits for one token timeout at most, because the end may never come.
func (e *Engine) noticeExpired() {
	e.noticeDue = !e.noticeDue && e.syncing && !e.tooFew && e.enough(true)
	if e.noticeDue {
		e.notice.start(e.api, e.tokenTimeout(), e.noticeExpired)
		return
	}
	e.announce()
	e.noticed = e.syncing
}

// Confchg takes word of a new ring.
func (e *Engine) Confchg(c *totem.Configuration) {
	if c.Type == totem.TransitionalConfiguration {
		e.tellDue()
		e.reportEviction(&c.Absence)
	}
}

// tellDue tells clients of a loss that waited for the end of a synchronisation. That end will not come: the ring is gone.
func (e *Engine) tellDue() {
	if e.noticeDue {
		e.announce()
	}
}

// concludeLoss takes the quorum away if the members of a synchronisation were too few, and it was cut short before it could
// decide.
func (e *Engine) concludeLoss() {
	e.quorate = false
	e.us.set(ipcmsg.VotequorumNodeQuorate, false)
	if e.waitForAll {
		e.setWaitForAllStatus(true)
	}
}
