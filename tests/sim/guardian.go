package sim

import (
	"bytes"
	"net/netip"
	"slices"
	"time"

	"github.com/corosync-go/corosync/daemon/net"
)

// guardian outlives a daemon, and says its last word: what package guardian does with processes.
type guardian struct {
	h         *host
	datagrams [][]byte
	ways      []net.Way
}

// Keep implements net.Guardian.
func (g *guardian) Keep(datagrams [][]byte, ways []net.Way) {
	g.datagrams, g.ways = nil, slices.Clone(ways)
	for _, d := range datagrams {
		g.datagrams = append(g.datagrams, bytes.Clone(d))
	}
}

// follow is called when the daemon has died. Some guardians die with it, and some have to wait for a busy machine.
func (g *guardian) follow() {
	c := g.h.c
	if len(g.datagrams) == 0 || c.rnd.IntN(5) == 0 {
		return
	}
	after := 3 * time.Millisecond
	if c.rnd.IntN(5) == 0 {
		after = time.Second
	}
	c.world.Do(time.Duration(c.rnd.Int64N(int64(after))), func() {
		if g.h.up() {
			return // the next daemon has locked the pid file
		}
		c.log(g.h, "guardian", "speaks")
		c.faults["guardian spoke"]++
		g.speak()
	})
}

func (g *guardian) speak() {
	loop := g.h.c.world.NewNode()
	defer loop.Kill()
	p := g.h.card.Process(loop)
	defer p.Close()
	for range 2 {
		for i, w := range g.ways {
			// Each socket has a port of its own.
			s, err := p.Listen(netip.AddrPortFrom(w.From, uint16(40000+i)), net.Options{ReuseAddr: true})
			if err != nil {
				continue
			}
			var b net.Batch
			b.NewRun()
			for _, d := range g.datagrams {
				b.Frame(d)
			}
			b.To(net.NewAddr(w.To, w.Scope))
			s.Send(&b)
			s.Close()
		}
	}
}
