package srp

import (
	"bytes"
	"math/rand"
	"testing"
	"time"

	"github.com/corosync-go/corosync/daemon/totem/wire"
	"github.com/corosync-go/corosync/tests/seed"
)

func (a *attacker) shortcutFrame(m *Machine) []byte {
	appointment := wire.Appointment{Term: a.number(m), Moves: uint32(a.byte()), Node: a.nodeID(), Seq: a.number(m)}
	grant := wire.Grant{Node: a.nodeID(), First: a.number(m), Count: pick[uint32](a, 0, 1, maxGrant, 1<<31)}
	head := wire.NoRing(a.nodeID())
	switch a.byte() % 3 {
	case 0:
		s := wire.Sequencing{Ring: a.ring(m), Request: a.byte()%2 == 0, Appointment: appointment, Grant: grant}
		return s.Append(head.Append(nil))
	case 1:
		r := wire.RoundTrip{Reply: a.byte()%2 == 0, Sent: pick(a, 0, uint64(m.now), 1<<63)}
		return r.Append(head.Append(nil))
	}
	t := wire.Token{Header: head.Header, Seq: a.number(m), TokenSeq: m.order.tokenSeq.Next(), ARU: m.order.aru, Ring: a.ring(m)}
	s := wire.Shortcuts{Capable: a.number(m).Uint32(), Light: a.number(m).Uint32(), Appointment: appointment,
		Route: wire.RouteFlags(a.byte()), Grants: []wire.Grant{grant}, Visited: [64]byte{byte(a.byte())}}
	return s.Append(t.Append(nil))
}

// Arbitrary values in the trailers break no invariant, and the next ring works.
func TestHostileShortcuts(t *testing.T) {
	seed.Each(t, 0, 100, func(t *testing.T, s uint64) {
		script := make([]byte, 1500)
		rand.New(rand.NewSource(int64(s))).Read(script)
		w := uniform(4, time.Millisecond).form(t, func(c *Config) { c.NoQuarantine = true })
		w.converse(1, 3, 5, 0)
		w.liar = true
		for a := (&attacker{bytes.NewReader(script), w}); a.b.Len() > 0; w.runFor(time.Duration(a.byte()) * 10 * time.Microsecond) {
			n := pick(a, w.nodes...)
			n.send(100)
			n.m.Step(w.now, [][]byte{a.shortcutFrame(n.m)})
			n.execute()
		}
		for _, n := range w.nodes {
			n.m.ForceGather(w.now)
			n.execute()
		}
		w.runUntilFormed(time.Minute)
		w.transfer(2, 4)
	})
}
