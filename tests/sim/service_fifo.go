package sim

import (
	"hash/crc32"
	"slices"

	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

// memberPair is a receiver and a sender.
type memberPair [2]replica.Member

// fifoChecker finds messages that a service's process misses from a member of its view. C's rules can lose them, and no
// service survives that. It runs only in plans with such nodes.
type fifoChecker struct {
	sent map[replica.Member][]uint32 // checksums
	next map[memberPair]int          // position in sent, once it is known
	due  map[memberPair]int          // position at which the sender has seen the receiver join
	lost bool
}

func (k *fifoChecker) send(p *process, msg []byte) {
	if len(p.s.Plan.CRules) > 0 {
		k.sent[p.self] = append(k.sent[p.self], crc32.ChecksumIEEE(msg))
	}
}

func (k *fifoChecker) deliver(p *process, from replica.Member, msg []byte) {
	sent, pair := k.sent[from], memberPair{p.self, from}
	if len(sent) == 0 || k.lost {
		return
	}
	sum := crc32.ChecksumIEEE(msg)
	if at, joined := k.due[pair]; joined && (p.node.cRules || p.s.nodes[from.Node-1].cRules) {
		k.next[pair] = at
	}
	delete(k.due, pair)
	switch at, known := k.next[pair]; {
	case !known:
		if at = slices.Index(sent, sum); !slices.Contains(sent[at+1:], sum) {
			k.next[pair] = at + 1
		}
	case at < len(sent) && sent[at] == sum:
		k.next[pair]++
	default:
		p.s.blame([]uint32{p.self.Node, from.Node}, "fifo", "%v misses message %d of %v", p.self, at+1, from)
		k.lost = true
	}
}

func (k *fifoChecker) view(p *process, left, joined []replica.Member) {
	for _, m := range left {
		delete(k.next, memberPair{p.self, m})
		delete(k.due, memberPair{m, p.self})
	}
	own, known := k.next[memberPair{p.self, p.self}]
	for _, m := range joined {
		if _, ahead := k.next[memberPair{m, p.self}]; known && !ahead {
			k.due[memberPair{m, p.self}] = own
		}
	}
}

// excuse drops the violations that may follow from a lost message. Only the sender's next message reveals the loss.
func (k *fifoChecker) excuse(s *services) {
	if len(s.Plan.CRules) > 0 && len(s.violations) > 0 {
		s.Cluster.run(lastingWait)
	}
	if k.lost && s.excused["fifo"] > 0 {
		s.violations = nil
	}
}
