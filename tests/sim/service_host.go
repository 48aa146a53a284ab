package sim

import (
	"fmt"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/clock"
	servicecore "github.com/corosync-go/corosync/libcorosync-go/component/hostio/member"
	"github.com/corosync-go/corosync/libcorosync-go/replica"
)

var _ servicecore.Host = (*process)(nil)

func (p *process) Now() time.Duration           { return p.node.now() }
func (p *process) Wall() time.Time              { return p.s.wall().Add(p.node.wallOffset) }
func (p *process) Random() uint64               { return p.s.rnd.Uint64() }
func (p *process) Schedule(at time.Duration)    { p.alarm.Set(p.node.instant(at)) }
func (p *process) Connected(client uint64) bool { return client == p.client }

func (p *process) newClient() {
	p.client, p.changes, p.pending = max(p.Random(), 1), 0, map[uint64]clock.Instant{}
}

// mayPropose reports whether the client may add a change to those that are unanswered.
func (p *process) mayPropose(window int) bool {
	return !p.s.quiet && len(p.pending) < window && p.core.Rejection() == nil
}

func (p *process) propose(change []byte) {
	p.changes++
	p.pending[p.changes] = p.s.world.Now()
	p.machine.Propose(p.client, p.changes, change)
}

func (p *process) Answer(c replica.Client, number uint64, answer []byte) {
	if c.Number != p.client {
		return
	}
	if number == 0 {
		p.s.reach(p.node.host, "owner adopted")
		p.adopted()
		return
	}
	proposed, ok := p.pending[number]
	if delete(p.pending, number); !ok {
		p.s.violate("exact", "%v: change %d is answered twice", p.node, number)
	}
	if p.confirmed = proposed; p.state != nil {
		p.node.answeredAt = p.s.world.Now()
	}
	p.app.answer(answer)
}

func (p *process) Lost() {
	p.log("lost", "its clients count as gone")
	if _, leased := p.app.(*lockClient); !leased && p.changes > 0 {
		p.machine.Leave(p.client)
	}
	p.dropClient()
}

func (p *process) dropClient() {
	p.newClient()
	p.app.disconnected()
}

func (p *process) Changed() {
	if f, ok := p.app.(*fencer); ok {
		f.wake()
	}
}

func (p *process) Renewed() { p.app.(*lockClient).notify() }

func (p *process) Revoked() {
	p.log("revoked", "")
	if p.node.lostLeases++; p.app.(*lockClient).notified {
		p.dropClient()
	}
}

// Survey responds for the daemons of the ring.
func (p *process) Survey(ring uint64) {
	p.loop.After(10*time.Millisecond, func() {
		var vacant []uint32
		for _, id := range p.node.ringNodes {
			if n := p.s.nodes[id-1]; n.up() && n.ring == ring && n.data.unloaded && n.dir.blank() {
				vacant = append(vacant, id)
			}
		}
		p.log("survey", "vacant %v", vacant)
		p.core.Surveyed(ring, vacant)
	})
}

func (p *process) Warningf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	p.s.reach(p.node.host, "warning: "+text)
	p.s.ledger.warned = p.s.ledger.warned || strings.Contains(text, "continuing with")
}

func (p *process) Noticef(format string, args ...any) { p.log("notice", format, args...) }
